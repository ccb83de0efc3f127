package braid.ssi.placement;

import static braid.ssi.placement.Placement.LINGER;
import static braid.ssi.placement.Placement.PERIOD_NANOS;

/// Notices that the senders or the bond's worker stand still, as on a machine that is short of
/// processor time.
final class Stalls {
  /// A period that is longer by this fraction, or has only this fraction of the usual rate.
  private static final int FRACTION = 4;

  private long mean;
  private int periodsSince = LINGER;

  /// Ends a period.
  ///
  /// @param rate    the bond's whole rate in it
  /// @param wasBusy it had long and large flows before, so a gap is not one between requests
  void measure(long rate, boolean wasBusy, long periodNanos) {
    boolean stalled =
        periodNanos > PERIOD_NANOS + PERIOD_NANOS / FRACTION || (wasBusy && rate < mean / FRACTION);
    periodsSince = stalled ? 0 : Math.min(periodsSince + 1, LINGER);
    mean = PooledPort.smooth(mean, rate);
  }

  /// Whether there was a stall in about the time that a trial takes.
  boolean recent() {
    return periodsSince < LINGER;
  }
}
