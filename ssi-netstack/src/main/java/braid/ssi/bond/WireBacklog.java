package braid.ssi.bond;

import braid.port.Port;

/// Estimates how long a probe waits for the wire behind our own data: the kernel or a shaper may
/// still hold what a port has completed. Bytes enter as the port counts them, and leave at its
/// speed; without a known speed nothing waits. Time is an argument; one thread.
final class WireBacklog {
  /// Nanoseconds that a byte takes at 1 Mbit/s, and a tenth for what the port does not count: the
  /// headers of segments, preambles and gaps. Without it a full wire would seem to run empty.
  private static final long BYTE_NANOS = 8800;

  private final Port port;
  private final long most;
  private long bytes;
  private long emptyAt = Long.MIN_VALUE;

  /// @param most the longest wait that is believed: a full queue drops, and a speed may be wrong
  WireBacklog(Port port, long most) {
    this.port = port;
    this.most = most;
    this.bytes = port.counters().txBytes.get();
  }

  /// Takes note of what was sent since the last call; each turn.
  void look(long now) {
    long more = port.counters().txBytes.get() - bytes;
    bytes += more;
    int speed = port.link().speedMbps();
    if (more > 0 && speed > 0) {
      emptyAt = now + Math.min(most, nanos(now) + more * BYTE_NANOS / speed);
    }
  }

  /// How long a frame waits that is sent now.
  long nanos(long now) {
    return Math.max(emptyAt, now) - now;
  }
}
