package braid.daemon.bridge;

import braid.kernel.link.NicBacklog;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Decides from the counters of one NIC when to reset it: when it has held frames and sent none for
/// 2 s, and the pause after its last reset is over. The pause doubles with each reset, and starts
/// anew when the NIC has needed none for ten minutes after a pause.
///
/// One thread. Times are nanoseconds.
final class NicHangDetector {
  static final long HANG_NANOS = 2_000_000_000L;

  /// Longer than a NIC needs to negotiate its link.
  static final long FIRST_PAUSE_NANOS = 10_000_000_000L;

  static final long LONGEST_PAUSE_NANOS = 600_000_000_000L;

  private long packets = -1;
  private @Nullable NicBacklog held;
  private long heldSince;
  private long pause = FIRST_PAUSE_NANOS;
  private long pausedUntil = Long.MIN_VALUE;

  /// Takes a sample.
  ///
  /// @param packetsSent the NIC's counter
  /// @param queue       is asked only while that counter stands still
  /// @return whether to reset the NIC now
  boolean hangs(long packetsSent, Supplier<NicBacklog> queue, long now) {
    boolean sent = packets >= 0 && packetsSent != packets;
    packets = packetsSent;
    NicBacklog before = held;
    NicBacklog present = sent || now + HANG_NANOS < pausedUntil ? null : queue.get();
    if (present == null || !present.holdsFrames()) {
      held = null;
      return false;
    }
    held = present;
    if (before == null || advanced(before, present)) {
      heldSince = now;
    }
    return now - heldSince >= HANG_NANOS;
  }

  /// Some drivers update their packet counter only every few seconds, so the queue counts too.
  private static boolean advanced(NicBacklog before, NicBacklog after) {
    return after.inFlight() < before.inFlight()
        || (after.inFlight() == 0 && after.qdisc().sent() != before.qdisc().sent());
  }

  /// The NIC is being reset.
  ///
  /// @return how long its bridge is to stay away. A hung NIC often sends a few frames after a
  /// reset, and a hang within the pause would hold the host's connections until the pause is over
  long pause(long now) {
    held = null;
    if (now - LONGEST_PAUSE_NANOS >= pausedUntil) {
      pause = FIRST_PAUSE_NANOS;
    }
    pausedUntil = now + pause;
    pause = Math.min(2 * pause, LONGEST_PAUSE_NANOS);
    return pausedUntil - now + HANG_NANOS;
  }
}
