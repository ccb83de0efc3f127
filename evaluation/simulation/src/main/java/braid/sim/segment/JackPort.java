package braid.sim.segment;

import braid.port.Frame;
import braid.port.FramePool;
import braid.port.LinkState;
import braid.port.Port;
import braid.port.PortCounters;
import braid.sim.segment.SwitchedLans.Jack;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import java.util.function.Consumer;

/// A port with the carrier of a switch port, whose frames are byte arrays on its far side.
final class JackPort implements Port {
  final Queue<byte[]> arrived = new ArrayDeque<>();

  private final String name;
  private final Jack jack;
  private final FramePool pool;
  private final Consumer<Frame> sent;
  private final PortCounters counters = new PortCounters();

  /// @param sent sees each frame before it is released
  JackPort(String name, Jack jack, FramePool pool, Consumer<Frame> sent) {
    this.name = name;
    this.jack = jack;
    this.pool = pool;
    this.sent = sent;
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public int receive(Frame[] into, int max) {
    int count = 0;
    for (; count < max && !arrived.isEmpty(); count++) {
      into[count] = Objects.requireNonNull(pool.take());
      into[count].write(arrived.remove());
    }
    return count;
  }

  @Override
  public void send(Frame[] frames, int count) {
    for (int i = 0; i < count; i++) {
      sent.accept(frames[i]);
      frames[i].release();
    }
  }

  @Override
  public int room() {
    return 64;
  }

  @Override
  public void flush() {}

  @Override
  public LinkState link() {
    return jack.carrier ? LinkState.UP : LinkState.DOWN;
  }

  @Override
  public boolean arm() {
    return !arrived.isEmpty();
  }

  @Override
  public PortCounters counters() {
    return counters;
  }
}
