package braid.sim;

import braid.port.Clock;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.LinkState;
import braid.port.Port;
import braid.port.PortCounters;
import java.lang.foreign.Arena;

/// A guest that sends a frame at a steady rate, or never.
final class SteadyGuest implements Port {
  private static final int FRAMES = 64;
  private static final int FRAME_BYTES = 128;

  private final long mac;
  private final long gap;
  private final Clock clock;
  private final FramePool pool;
  private final PortCounters counters = new PortCounters();
  private long next;
  private long sent;

  /// @param gapNanos between two frames; [Long#MAX_VALUE]: it sends none
  SteadyGuest(long mac, long gapNanos, Clock clock, Arena arena) {
    this.mac = mac;
    this.gap = gapNanos;
    this.clock = clock;
    this.next = gapNanos == Long.MAX_VALUE ? gapNanos : clock.nanos() + gapNanos;
    this.pool =
        new FramePool(arena.allocate(FramePool.bytesFor(FRAMES, FRAME_BYTES), 64), FRAME_BYTES, 0);
  }

  /// Sends nothing for a while, or goes on.
  void pause(boolean on) {
    next = on || gap == Long.MAX_VALUE ? Long.MAX_VALUE : clock.nanos() + gap;
  }

  /// Frames sent so far.
  long sent() {
    return sent;
  }

  /// Every frame is back.
  boolean balanced() {
    return pool.balanced();
  }

  @Override
  public String name() {
    return "guest";
  }

  @Override
  public int receive(Frame[] into, int max) {
    if (max == 0 || clock.nanos() < next) {
      return 0;
    }
    next = clock.nanos() + gap;
    Frame frame = pool.take();
    if (frame == null) {
      return 0;
    }
    Ethernet.write(frame, Ethernet.SHORTEST_BYTES, 0x0200_0000_0001L, mac, NicWire.GUEST_TYPE);
    into[0] = frame;
    sent++;
    return 1;
  }

  @Override
  public void send(Frame[] frames, int count) {
    for (int i = 0; i < count; i++) {
      frames[i].release();
    }
  }

  @Override
  public int room() {
    return FRAMES;
  }

  @Override
  public void flush() {}

  @Override
  public LinkState link() {
    return LinkState.UP;
  }

  @Override
  public boolean arm() {
    return clock.nanos() >= next;
  }

  @Override
  public long deadline() {
    return next;
  }

  @Override
  public PortCounters counters() {
    return counters;
  }
}
