package braid.daemon.bond.offload;

import braid.daemon.nic.uplink.NicLoads;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/// Decides whether a guest's uplink is saturated while others use it too. The kernel's queue knows
/// no guests, so the frames have to pass the node's fair queue then.
///
/// **Thread**: one at a time. Times are nanoseconds.
final class Contention {
  /// Shorter periods give no useful rate.
  private static final long PERIOD = Duration.ofMillis(400).toNanos();

  /// How long each finding holds, so that a pause in the traffic does not change the path.
  static final long HOLD = Duration.ofSeconds(5).toNanos();

  private static final int SATURATED_PERCENT = 80;

  /// Below this rate in Mbit/s, a frame in the queue is chance.
  private static final int LEAST_MBPS = 1;

  /// The uplink at one moment.
  ///
  /// @param sentBytes  by all users so far
  /// @param othersSent frames of the other users so far
  /// @param speedMbps  its line rate, 0 if that is unknown
  /// @param queued     frames wait in the node for it
  record Sample(long time, long sentBytes, long othersSent, int speedMbps, boolean queued) {}

  private Sample last;
  private long sharedUntil;
  private long saturatedUntil;

  Contention(Sample first) {
    this.last = first;
    this.sharedUntil = first.time;
    this.saturatedUntil = first.time;
  }

  /// Whether the uplink is contended now.
  ///
  /// @param backlog whether frames wait in its qdisc; asked only when that matters. The line rate
  ///     alone would miss a link that is shaped, or slower than its driver says
  boolean contended(Sample now, BooleanSupplier backlog) {
    long nanos = now.time - last.time;
    if (nanos >= PERIOD) {
      long bytes = now.sentBytes - last.sentBytes;
      if (now.othersSent > last.othersSent) {
        sharedUntil = now.time + HOLD;
      }
      boolean busy = now.time < sharedUntil && NicLoads.percent(bytes, nanos, LEAST_MBPS) == 100;
      if (NicLoads.percent(bytes, nanos, now.speedMbps) >= SATURATED_PERCENT
          || (busy && ((now.queued && now.time < saturatedUntil) || backlog.getAsBoolean()))) {
        saturatedUntil = now.time + HOLD;
      }
      last = now;
    }
    return now.time < sharedUntil && now.time < saturatedUntil;
  }
}
