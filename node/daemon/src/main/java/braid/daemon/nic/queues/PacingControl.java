package braid.daemon.nic.queues;

import braid.daemon.datapath.Pacer;
import braid.daemon.runtime.NodeThreads;
import braid.kernel.net.Netlink;
import braid.kernel.net.QdiscCounts;
import braid.port.Clock;
import java.util.Set;

/// Reads the queue of a bridge's uplinks while a NIC in that bridge is busy, and gives the NIC its
/// [PacingRate].
///
/// **Thread**: the control thread.
final class PacingControl {
  private static final int ACTIVE_MILLIS = 20;
  private static final int BUSY_MILLIS = 100;

  /// A NIC is busy for 10 s after it has written so much between two updates.
  private static final int BUSY_BYTES = 256 << 10;

  private static final long BUSY_NANOS = 10_000_000_000L;

  private final NodeThreads threads;
  private final Pacer pacer;
  private PacingRate rate = new PacingRate();
  private Set<Integer> uplinks = Set.of();
  private long writtenAtUpdate;
  private long busyUntil = Long.MIN_VALUE;
  private boolean scheduled;

  PacingControl(NodeThreads threads, Pacer pacer) {
    this.threads = threads;
    this.pacer = pacer;
  }

  /// About once a second.
  ///
  /// @param links indexes of the interfaces whose queues count; none ends the pacing
  void update(Set<Integer> links) {
    uplinks = links;
    long written = written();
    if (written - writtenAtUpdate >= BUSY_BYTES) {
      busyUntil = Clock.SYSTEM.nanos() + BUSY_NANOS;
    }
    writtenAtUpdate = written;
    if (!scheduled) {
      rate = new PacingRate();
      sample();
    }
  }

  private long written() {
    return pacer.counters().txBytes.get();
  }

  private void sample() {
    scheduled = false;
    if (uplinks.isEmpty() || Clock.SYSTEM.nanos() >= busyUntil) {
      return;
    }
    try (Netlink netlink = new Netlink()) {
      QdiscCounts queue = QdiscCounts.of(netlink, uplinks);
      double next =
          rate.next(
              new PacingRate.Sample(
                  Clock.SYSTEM.nanos() / 1e9, written(), queue.sent(), queue.backlog()));
      threads.worker().submit(() -> pacer.rate(next));
    }
    scheduled = true;
    threads.after(rate.active() ? ACTIVE_MILLIS : BUSY_MILLIS, this::sample);
  }
}
