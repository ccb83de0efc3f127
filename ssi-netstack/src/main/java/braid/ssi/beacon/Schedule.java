package braid.ssi.beacon;

/// Collects the timers of one turn of a monitor, and so finds when the next turn is due.
final class Schedule {
  /// A time before all others, which durations can be added to.
  static final long NEVER = Long.MIN_VALUE / 2;

  static final long MS = 1_000_000;
  static final long SECOND = 1_000 * MS;

  private long now;
  private long next = NEVER;

  /// A turn begins.
  void begin(long time) {
    now = time;
    next = Long.MAX_VALUE;
  }

  long now() {
    return now;
  }

  /// Whether `at` has come. What the caller then does sets new timers, so a turn follows soon.
  boolean due(long at) {
    next = Math.min(next, at > now ? at : now + Witness.RETRY_NANOS);
    return at <= now;
  }

  /// Whether `at` has come. Unlike [#due], it asks for no further turn after that.
  boolean passed(long at) {
    if (at > now) {
      next = Math.min(next, at);
    }
    return at <= now;
  }

  /// Something has changed: the next turn is due at once.
  void wake() {
    next = NEVER;
  }

  long next() {
    return next;
  }
}
