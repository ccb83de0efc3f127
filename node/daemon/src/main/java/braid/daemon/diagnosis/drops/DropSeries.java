package braid.daemon.diagnosis.drops;

/// Decides from one sample a second whether drops are lasting.
///
/// They are once three samples had drops, and until there were none for 30 s. A sender that retries
/// more seldom extends that time to twice its last gap, so that its warning does not come and go.
///
/// **Thread**: one at a time.
final class DropSeries {
  private static final int SAMPLES_MIN = 3;
  private static final int HOLD_SECONDS = 30;

  private final int gapMax;
  private int samples;
  private int quiet;
  private int lastGap;

  /// @param gapSeconds the longest time between two drops of one series
  DropSeries(int gapSeconds) {
    this.gapMax = gapSeconds;
  }

  void sample(boolean dropped) {
    quiet++;
    if (dropped) {
      lastGap = Math.min(quiet, gapMax);
      samples = Math.min(samples + 1, SAMPLES_MIN);
      quiet = 0;
    } else if (quiet >= gapMax && !lasting()) {
      end();
    }
  }

  /// The cause is gone.
  void end() {
    samples = 0;
    quiet = 0;
  }

  boolean ended() {
    return samples == 0;
  }

  boolean lasting() {
    return samples == SAMPLES_MIN && quiet < holdSeconds();
  }

  /// The seconds since the last drop.
  int quietSeconds() {
    return quiet;
  }

  /// For how long after the last drop the series is lasting.
  int holdSeconds() {
    return Math.max(HOLD_SECONDS, 2 * lastGap);
  }
}
