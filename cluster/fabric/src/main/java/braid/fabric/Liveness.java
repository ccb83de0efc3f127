package braid.fabric;

import braid.port.time.StallMeter;

/// Watches an open connection for a silent peer and for a socket that takes nothing.
///
/// A busy connection, or one whose socket takes nothing, is checked often; a quiet one only as
/// often as a silent peer is pinged. All connections of a worker are checked together, so that it
/// wakes once for all.
///
/// Time in which our own thread stood still does not count as silence: when a turn comes much too
/// late, the time of the last byte is moved by as much. The worker's.
final class Liveness {
  /// How often a busy connection is checked.
  private static final long TICK_NANOS = 100_000_000;

  /// A connection with fewer bytes since the last check is quiet: it has only pings and continuity
  /// checks.
  private static final long QUIET_BYTES = 2048;

  private final Timing timing;
  private final StallMeter stalls;
  private long period = TICK_NANOS;
  private long heardAt;
  private long tickAt;
  private long progress;
  private boolean waiting;
  private boolean blocked;

  Liveness(Timing timing, long now) {
    this.timing = timing;
    this.stalls = new StallMeter(now);
  }

  /// A session is up on a new connection.
  void begin(long now) {
    heardAt = now;
    progress = 0;
    waiting = false;
    blocked = false;
    next(TICK_NANOS, now);
  }

  private void next(long nanos, long now) {
    period = Math.min(nanos, timing.ping());
    tickAt = (Math.floorDiv(now, period) + 1) * period;
  }

  /// A turn of the worker.
  void turn(long now) {
    stalls.turn(now);
    if (stalls.beyond(period) > TICK_NANOS) {
      heardAt += stalls.beyond(period);
    }
  }

  /// Bytes came.
  void heard(long now) {
    heardAt = now;
  }

  /// A check is due.
  boolean due(long now) {
    return now >= tickAt;
  }

  /// When the next check is due.
  long deadline() {
    return tickAt;
  }

  /// Checks, and returns how long the peer has been silent.
  ///
  /// @param outgoing to the peer
  long tick(ByteRing outgoing, long now) {
    boolean busy = outgoing.unread() > 0 || outgoing.taken() - progress > QUIET_BYTES;
    next(busy ? TICK_NANOS : timing.ping(), now);
    return now - heardAt;
  }

  /// A ping is due after such a silence.
  boolean pingDue(long silence) {
    return silence >= timing.ping() / 2;
  }

  /// Checks whether the I/O thread took bytes since the last check. Only bytes that were waiting
  /// then count: it cannot have taken newer ones yet.
  ///
  /// @return 1 when it has stopped, -1 when it has resumed, 0 for no change
  int blockedChange(ByteRing outgoing) {
    boolean some = outgoing.unread() > 0;
    boolean stuck = waiting && some && outgoing.taken() == progress;
    waiting = some;
    progress = outgoing.taken();
    if (stuck == blocked) {
      return 0;
    }
    blocked = stuck;
    return stuck ? 1 : -1;
  }
}
