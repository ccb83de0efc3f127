package braid.ssi.monitor;

import java.util.Arrays;

/// Counts probes in a sliding window, so that no second has more than [#MOST]: switches with ARP
/// inspection shut a port down at 15. Time is an argument, in nanoseconds.
public final class ProbeBudget {
  static final int MOST = 10;

  /// A probe that only raises a suspicion may fill the window so far; the rest is kept for retries.
  public static final int SUSPICION = 5;

  /// More than a second, because queues on the way to the switch bring probes closer together.
  private static final long WINDOW_NANOS = 1_100_000_000;

  private final long[] sentAt = new long[MOST];
  private int next;

  /// Without probes so far.
  public ProbeBudget() {
    Arrays.fill(sentAt, Long.MIN_VALUE / 2);
  }

  /// From when on one more probe leaves at most `most` in the window; `most` is 1 to [#MOST].
  public long freeAt(int most) {
    return sentAt[(next + MOST - most) % MOST] + WINDOW_NANOS;
  }

  /// A probe has gone on the wire.
  public void sent(long now) {
    sentAt[next] = now;
    next = (next + 1) % MOST;
  }
}
