package braid.ssi.placement;

/// The wait after a port has failed, which doubles with each further failure.
final class Backoff {
  private static final long FIRST_NANOS = 2_000_000_000L;
  private static final int DOUBLINGS_MAX = 7;

  /// Failures no longer count this long after their wait has ended.
  private static final long FORGET_NANOS = 600_000_000_000L;

  /// A load that has grown by this factor since the failure ends the wait.
  private static final double NEW_LOAD = 1.5;

  /// A failure during which the sender or the worker has stalled says little about the port. It
  /// counts as this much of one, so the wait stays near a fifth of the time that the stalls last.
  private static final double STALLED = 0.25;

  private double failures;
  private long retryAt = Long.MIN_VALUE / 2;
  private long failedLoad;

  /// Begins a wait, unless one is running.
  ///
  /// @param load    the bond's whole rate in this direction
  /// @param stalled the sender or the worker has just stalled
  void fail(long load, boolean stalled, long now) {
    if (!waits(load, now)) {
      failures = now - retryAt >= FORGET_NANOS ? 0 : failures;
      retryAt = now + (long) (FIRST_NANOS * Math.pow(2, Math.min(failures, DOUBLINGS_MAX)));
      failures += stalled ? STALLED : 1;
      failedLoad = load;
    }
  }

  boolean waits(long load, long now) {
    return now < retryAt && load < failedLoad * NEW_LOAD;
  }

  /// Makes the next wait the shortest one.
  void reset() {
    failures = 0;
  }

  /// Ends the wait, too.
  void clear() {
    failures = 0;
    failedLoad = 0;
  }
}
