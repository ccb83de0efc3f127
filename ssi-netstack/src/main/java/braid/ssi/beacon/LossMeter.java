package braid.ssi.beacon;

import static braid.ssi.beacon.Schedule.MS;
import static braid.ssi.beacon.Schedule.NEVER;
import static braid.ssi.beacon.Schedule.SECOND;

import braid.ssi.plan.Loss;

/// Counts the probes to one witness that got no reply, in a sliding window of whole seconds.
///
/// **Thread**: the worker. Nothing is allocated.
final class LossMeter {
  /// A reply that is only late has arrived after this time.
  private static final long LATE_NANOS = 200 * MS;

  /// Less than one probe in so many is the ordinary loss of a LAN.
  private static final int CLEAN_RATIO = 200;

  private static final int LASTING_RATIO = 50;

  /// So many replies without a loss end a lasting loss. Time alone does not, because late replies
  /// are not measured.
  private static final int CLEAN_REPLIES = 60;

  private final int lastingSeconds;
  private final int[] sent;
  private final int[] lost;
  private long second = NEVER / SECOND;
  private int sentTotal;
  private int lostTotal;
  private int lossySeconds;
  private int unsettled;
  private long settlesAt;
  private long provenAt;
  private boolean proven;
  private int repliesNeeded;
  private int lastingPercent;

  /// @param windowSeconds  how long a lost probe is remembered
  /// @param lastingSeconds in how many different seconds probes must be lost for the loss to last
  LossMeter(int windowSeconds, int lastingSeconds) {
    this.lastingSeconds = lastingSeconds;
    this.sent = new int[windowSeconds];
    this.lost = new int[windowSeconds];
  }

  /// The witness is new, or has been away. It is not called clean for a third of the window.
  void restart(long now) {
    provenAt = now + sent.length * SECOND / 3;
    proven = false;
    repliesNeeded = 0;
  }

  /// Counts a reply, and the probes before it that have had none.
  void answered(int missed, long now) {
    advance(now);
    sent[slot()] += missed + 1;
    sentTotal += missed + 1;
    repliesNeeded = Math.max(0, repliesNeeded - 1);
    if (missed > 0) {
      settlesAt = unsettled == 0 ? now + LATE_NANOS : settlesAt;
      unsettled += missed;
    }
  }

  /// Counts a reply to a probe that was just taken for lost.
  void late() {
    unsettled = Math.max(0, unsettled - 1);
  }

  /// Moves the window.
  ///
  /// @return whether it has its first lost probe now
  boolean advance(long now) {
    proven = now >= provenAt;
    long present = Math.floorDiv(now, SECOND);
    second = Math.max(second, present - sent.length);
    while (second < present) {
      second++;
      int slot = slot();
      sentTotal -= sent[slot];
      lostTotal -= lost[slot];
      lossySeconds -= lost[slot] > 0 ? 1 : 0;
      sent[slot] = 0;
      lost[slot] = 0;
    }
    if (unsettled == 0 || now < settlesAt) {
      return false;
    }
    boolean first = lostTotal == 0;
    lossySeconds += lost[slot()] == 0 ? 1 : 0;
    lost[slot()] += unsettled;
    lostTotal += unsettled;
    unsettled = 0;
    if (level() == Loss.LASTING) {
      repliesNeeded = CLEAN_REPLIES;
      lastingPercent = percent();
    }
    return first;
  }

  private int slot() {
    return Math.floorMod(second, sent.length);
  }

  /// The loss in the window, as of the last [#advance].
  Loss level() {
    if (lostTotal == 0 || lostTotal * CLEAN_RATIO < sentTotal) {
      return repliesNeeded > 0 ? Loss.SOME : proven ? Loss.NONE : Loss.UNKNOWN;
    }
    boolean lasting = lossySeconds >= lastingSeconds && lostTotal * LASTING_RATIO >= sentTotal;
    return lasting ? Loss.LASTING : Loss.SOME;
  }

  /// The share of lost probes in the window, 0 to 100. While a lasting loss has left the window
  /// but not ended, it is the last share of that loss.
  int percent() {
    if (lostTotal == 0 && repliesNeeded > 0) {
      return lastingPercent;
    }
    return level().seen() ? Math.ceilDiv(100 * lostTotal, Math.max(lostTotal, sentTotal)) : 0;
  }
}
