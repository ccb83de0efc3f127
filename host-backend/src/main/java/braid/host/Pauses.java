package braid.host;

import braid.port.Clock;
import java.util.List;

/// Queues that stand still while their memory or settings change: their guest's link stays up and
/// frames wait, at most [#NANOS_MAX]. **Thread**: the worker's.
final class Pauses {
  /// How long frames wait for a queue that is paused.
  static final long NANOS_MAX = 1_000_000_000;

  private final Clock clock;
  private final List<QueueState> queues;

  /// When to look whether one has lasted too long.
  private long next = Long.MAX_VALUE;

  Pauses(Clock clock, List<QueueState> queues) {
    this.clock = clock;
    this.queues = queues;
  }

  /// A queue stands still from now on.
  void begin(QueueState queue) {
    queue.paused = true;
    queue.pausedSince = clock.nanos();
    next = Math.min(next, queue.pausedSince + NANOS_MAX);
  }

  /// When to call [#end].
  long deadline() {
    return next;
  }

  /// Ends the pauses that have lasted too long.
  void end() {
    long now = clock.nanos();
    next = Long.MAX_VALUE;
    for (QueueState queue : queues) {
      long end = queue.pausedSince + NANOS_MAX;
      if (queue.paused && end <= now) {
        queue.paused = false;
        queue.path.giveUp();
      }
      next = queue.paused ? Math.min(next, end) : next;
    }
  }
}
