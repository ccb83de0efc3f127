package braid.vm.demo;

import java.time.Duration;
import java.util.Collections;

/// What one window of the pooled uploads shows.
enum PoolingVerdict {
  /// Each port has carried its share, and the rate has at least doubled.
  DOUBLED,
  /// Each port has carried its share, but the machine has had no processor time for more.
  PROCESSORS_FULL,
  /// Neither, so the demo goes on waiting.
  OPEN;

  static final double LEAST_SHARE = 0.1;

  /// The probes alone give a port about half of this, which must not count as its share.
  private static final double USED_MEGABITS = 0.2;

  /// New nodes and the guest's compiler fill the processors for a while on any small machine.
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  private static final double FULL_LOAD = 0.9;

  /// @param onePort       the Mbit/s that one port carries
  /// @param waited        since the bond began to pool
  /// @param processorLoad from 0 to 1; negative if it is not known
  static PoolingVerdict of(
      PortMeter.Rates pooled, double onePort, Duration waited, double processorLoad) {
    if (!spread(pooled)) {
      return OPEN;
    }
    if (pooled.total() >= 2 * onePort) {
      return DOUBLED;
    }
    return waited.compareTo(PATIENCE) >= 0 && processorLoad >= FULL_LOAD ? PROCESSORS_FULL : OPEN;
  }

  /// Whether each port has its share.
  static boolean spread(PortMeter.Rates rates) {
    return Collections.min(rates.megabits()) >= USED_MEGABITS && rates.leastShare() >= LEAST_SHARE;
  }
}
