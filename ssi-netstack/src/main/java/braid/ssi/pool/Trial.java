package braid.ssi.pool;

import java.util.List;

/// Measures for a second whether demands that have just moved gain by it.
///
/// A lane fails if its new demands are slower than they were. If they are not, but the bond's whole
/// rate has not risen, no port was the limit, and the next trial of any lane must wait. Rates are
/// bits per second.
final class Trial {
  /// The first period after a move is not measured.
  private static final int MEASURED_PERIODS = 3;

  /// Moved demands must keep this share of their rate.
  private static final double KEPT = 0.85;

  /// The least gain, as a share of the active member's rate. Where nothing shows that the port was
  /// full, a small gain is more likely to be noise.
  private static final double GAIN_TRUSTED = 0.05;

  private static final double GAIN_UNKNOWN = 0.1;

  /// Busy demands that return this soon after a trial has begun show that it passed by chance.
  private static final long SOON_NANOS = 5_000_000_000L;

  private final Backoff backoff = new Backoff();
  private long beganAt = Long.MIN_VALUE / 2;
  private int periodsLeft;
  private long loadBefore;
  private long required;
  private long loadSum;

  boolean running() {
    return periodsLeft > 0;
  }

  /// Whether it is too early for another one.
  boolean waits(long load, long now) {
    return backoff.waits(load, now);
  }

  /// Notes that all busy demands of a lane have returned by the bond's own choice.
  void returned(long load, long now) {
    if (now - beganAt >= SOON_NANOS) {
      backoff.reset();
    } else if (!backoff.waits(load, now)) {
      backoff.fail(load, now);
    }
  }

  /// Notes that a borrowed lane has served a demand to its end.
  void served() {
    backoff.reset();
  }

  /// Begins, after the lanes have got their [MemberLane#trialBefore].
  ///
  /// @param load the bond's whole rate before the moves
  void begin(MemberLane home, long load, long now) {
    beganAt = now;
    periodsLeft = MEASURED_PERIODS + 1;
    loadBefore = load;
    boolean lone = home.steady == 0;
    required = (long) (home.rate * (home.trusted() && !lone ? GAIN_TRUSTED : GAIN_UNKNOWN));
    loadSum = 0;
  }

  /// Adds a period, and returns whether the verdict is due.
  boolean measure(List<MemberLane> lanes) {
    if (periodsLeft-- <= MEASURED_PERIODS) {
      for (int i = 0; i < lanes.size(); i++) {
        MemberLane lane = lanes.get(i);
        lane.trialSum += lane.latest;
        loadSum += lane.latest;
      }
    }
    return periodsLeft == 0;
  }

  /// Marks the lanes that have failed, and leaves only those with a [MemberLane#trialBefore].
  void judge(List<MemberLane> lanes, long now) {
    long gain = loadSum / MEASURED_PERIODS - loadBefore;
    for (int i = 0; i < lanes.size(); i++) {
      MemberLane lane = lanes.get(i);
      gain += slower(lane) ? lane.trialBefore - lane.trialSum / MEASURED_PERIODS : 0;
    }
    long load = Math.max(loadBefore, loadSum / MEASURED_PERIODS);
    if (gain < required) {
      backoff.fail(load, now);
    }
    for (int i = 0; i < lanes.size(); i++) {
      MemberLane lane = lanes.get(i);
      if (slower(lane)) {
        lane.fail(Usage.NO_GAIN, load, now);
      } else if (gain >= required) {
        lane.trialBefore = 0;
      }
    }
  }

  private static boolean slower(MemberLane lane) {
    return lane.trialSum < KEPT * lane.trialBefore * MEASURED_PERIODS;
  }

  /// Ends it, with or without a verdict.
  void end(List<MemberLane> lanes) {
    periodsLeft = 0;
    for (int i = 0; i < lanes.size(); i++) {
      lanes.get(i).trialBefore = 0;
      lanes.get(i).trialSum = 0;
    }
  }
}
