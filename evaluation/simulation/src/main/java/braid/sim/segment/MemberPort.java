package braid.sim.segment;

import braid.port.Frame;
import braid.port.LinkState;
import braid.port.Port;
import braid.port.PortCounters;
import java.util.function.BooleanSupplier;

/// A member of a simulated bond: it has a link, and discards what is sent.
final class MemberPort implements Port {
  private final String name;
  private final BooleanSupplier up;
  private final PortCounters counters = new PortCounters();

  MemberPort(String name, BooleanSupplier up) {
    this.name = name;
    this.up = up;
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public int receive(Frame[] into, int max) {
    return 0;
  }

  @Override
  public void send(Frame[] frames, int count) {
    Frame.release(frames, 0, count);
  }

  @Override
  public int room() {
    return 64;
  }

  @Override
  public void flush() {}

  @Override
  public LinkState link() {
    return up.getAsBoolean() ? LinkState.UP : LinkState.DOWN;
  }

  @Override
  public boolean arm() {
    return false;
  }

  @Override
  public PortCounters counters() {
    return counters;
  }
}
