package braid.ssi.clients;

/// Limits how often something happens, and allows a burst. Times are nanoseconds.
public final class Pace {
  private final long eachNanos;
  private final long burstNanos;
  private long usedUntil = Long.MIN_VALUE / 2;

  /// Makes a limit of `perSecond` events, after `burst` at once.
  public Pace(int perSecond, int burst) {
    this.eachNanos = 1_000_000_000L / perSecond;
    this.burstNanos = (burst - 1) * eachNanos;
  }

  /// Counts an event if one is allowed now, and returns whether it is.
  public boolean take(long now) {
    if (now < usedUntil - burstNanos) {
      return false;
    }
    usedUntil = Math.max(usedUntil, now) + eachNanos;
    return true;
  }
}
