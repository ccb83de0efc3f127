package braid.ssi.vswitch;

/// Controlled delay (RFC 8289) for one queue: drops ever more often while its frames have waited
/// for more than 5 ms throughout 100 ms. A sender that does not slow down then loses every frame
/// that has waited for 100 ms.
///
/// One thread; times are nanoseconds.
final class CoDel {
  static final long INTERVAL_NANOS = 100_000_000;
  private static final long TARGET_NANOS = 5_000_000;
  private static final long NONE = Long.MAX_VALUE;

  private long dropAt = NONE;
  private long droppedAt = Long.MIN_VALUE / 2;
  private boolean dropping;
  private int count;
  private int countBefore;

  /// The queue has no backlog.
  void reset() {
    dropAt = NONE;
    dropping = false;
  }

  /// Judges the frame that leaves.
  ///
  /// @param waited 0 for one that must not be dropped
  boolean drops(long waited, long now) {
    if (waited < TARGET_NANOS) {
      reset();
      return false;
    }
    if (dropAt == NONE) {
      dropAt = now + INTERVAL_NANOS;
    }
    if (now < dropAt) {
      return dropping && waited > INTERVAL_NANOS;
    }
    if (dropping) {
      count++;
    } else {
      dropping = true;
      count = now - droppedAt < 16 * INTERVAL_NANOS ? Math.max(1, count - countBefore) : 1;
      countBefore = count;
    }
    droppedAt = now;
    dropAt = now + (long) (INTERVAL_NANOS / Math.sqrt(count));
    return true;
  }
}
