package braid.daemon.nic.uplink;

import braid.nic.UplinkPort;
import braid.port.Counter;
import braid.port.Frame;
import braid.port.LinkState;
import braid.port.PortCounters;

/// The port of a NIC that waits for its interface: its link is down, and it drops what is sent.
public final class AbsentPort implements UplinkPort {
  private final String name;
  private final PortCounters counters = new PortCounters();
  private final Counter dropDown = counters.counter("tx_drop_interface_down");

  public AbsentPort(String name) {
    this.name = name;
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
    for (int i = 0; i < count; i++) {
      frames[i].release();
    }
    dropDown.add(count);
  }

  @Override
  public int room() {
    return Integer.MAX_VALUE;
  }

  @Override
  public void flush() {}

  @Override
  public LinkState link() {
    return LinkState.DOWN;
  }

  @Override
  public boolean arm() {
    return false;
  }

  @Override
  public PortCounters counters() {
    return counters;
  }

  @Override
  public void setLink(LinkState state) {}

  @Override
  public boolean gone() {
    return true;
  }

  @Override
  public int outstanding() {
    return 0;
  }

  @Override
  public void close() {}
}
