package braid.ssi.pool;

import org.jspecify.annotations.Nullable;

/// Traffic that moves between members as a whole: what one client sends to a host, or one flow of
/// a host. Rates are bits per second, and times are nanoseconds. Objects are reused.
///
/// It is *busy* if it has lately reached a twentieth of the largest demand's rate, and *steady* if
/// it has done so for three periods until now. Only a steady demand leaves the active member.
public class Demand {
  private static final int BUSY = 2;
  private static final int STEADY = 3;
  private static final int STREAK_MAX = 4;

  /// A moved demand stays this long after the need has ended, and twice as long after each move.
  private static final long STAY_NANOS = 2_000_000_000L;

  private static final int DOUBLINGS_MAX = 2;

  /// Its moves are forgotten after this time on the active member.
  private static final long FORGET_NANOS = 30_000_000_000L;

  /// Null while it uses the active member.
  @Nullable MemberLane lane;

  /// Its mean rate in the last two periods.
  long rate;

  /// Its rate before its last move; 0 if it has been idle since.
  long rateBefore;

  /// It has moved for the running trial.
  boolean onTrial;

  private long bytes;
  private long latest;
  private int streak;
  private boolean active;
  private int moves;
  private long movedAt;
  private long activeAt;
  private long pinnedUntil = Long.MIN_VALUE;

  /// Makes a demand without traffic, on the active member.
  public Demand() {}

  /// Makes it as it was at first.
  protected final void clear() {
    lane = null;
    onTrial = false;
    active = false;
    bytes = 0;
    latest = 0;
    rate = 0;
    streak = 0;
    moves = 0;
    pinnedUntil = Long.MIN_VALUE;
  }

  /// Counts its traffic.
  public final void count(long moreBytes) {
    bytes += moreBytes;
  }

  /// Returns the lane that it is to use; null for the active member.
  public final @Nullable MemberLane lane() {
    return lane;
  }

  /// Whether it is on the active member, and has no traffic that matters.
  public final boolean idle() {
    return lane == null && bytes == 0 && !busy();
  }

  /// Returns it to the active member, and keeps it there until the given time.
  public final void pin(long until) {
    lane = null;
    onTrial = false;
    pinnedUntil = Math.max(pinnedUntil, until);
  }

  /// Whether it is busy.
  public final boolean busy() {
    return streak >= BUSY;
  }

  final boolean steady() {
    return active && streak >= STEADY;
  }

  /// Ends a period, and returns the rate in it.
  ///
  /// @param rateOfByte the rate that one byte in this period stands for
  final long measure(double rateOfByte) {
    long before = latest;
    latest = (long) (bytes * rateOfByte);
    rate = (before + latest) / 2;
    bytes = 0;
    return latest;
  }

  /// Judges the period that has ended.
  ///
  /// @param least the lowest rate that counts
  final void classify(long least, long now) {
    active = latest >= least;
    streak = active ? Math.min(STREAK_MAX, streak + 1) : Math.max(0, streak - 2);
    activeAt = active ? now : activeAt;
    rateBefore = streak == 0 ? 0 : rateBefore;
  }

  final boolean mayMove(long now) {
    return steady() && now >= pinnedUntil && (lane == null || hasStayed(now));
  }

  final boolean hasStayed(long now) {
    return now - movedAt >= stayNanos() / 2;
  }

  final boolean hasEnded(long now) {
    return now - activeAt >= stayNanos();
  }

  private long stayNanos() {
    return STAY_NANOS << Math.clamp(moves - 1, 0, DOUBLINGS_MAX);
  }

  /// Whether its move has left its rate as it was, which shows that no port limits it.
  final boolean limitsItself() {
    return Math.abs(rate - rateBefore) < rateBefore / 8;
  }

  final void moveTo(@Nullable MemberLane next, long now) {
    if (next != null) {
      moves = lane == null && now - movedAt >= FORGET_NANOS ? 1 : moves + 1;
      rateBefore = rate;
    }
    lane = next;
    onTrial = next != null;
    movedAt = now;
  }
}
