package braid.ssi.silence;

/// The largest of recent values. Each counts for at least one period, and for less than two.
public final class RecentMaximum {
  private final long periodNanos;
  private long beganAt = Long.MIN_VALUE / 2;
  private long present;
  private long previous;

  public RecentMaximum(long periodNanos) {
    this.periodNanos = periodNanos;
  }

  public void add(long value, long now) {
    advance(now);
    present = Math.max(present, value);
  }

  /// The maximum, or 0 if there is no recent value.
  public long get(long now) {
    advance(now);
    return Math.max(present, previous);
  }

  private void advance(long now) {
    long periods = (now - beganAt) / periodNanos;
    if (periods > 0) {
      previous = periods == 1 ? present : 0;
      present = 0;
      beganAt += periods * periodNanos;
    }
  }
}
