package braid.daemon.cluster;

import braid.daemon.runtime.NodeThreads;
import braid.port.Clock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Moves the bonds of other nodes off NICs that are about to go. The NICs work meanwhile, so frames
/// that the LAN still sends to them arrive.
///
/// **Thread**: the control thread.
final class BorrowerDrain {
  /// A borrower that hangs, or has no other NIC, delays the end by this time.
  private static final Duration LIMIT = Duration.ofSeconds(1);

  /// After this time without a frame, the switches have followed the borrowers.
  private static final Duration QUIET = Duration.ofMillis(50);

  private BorrowerDrain() {}

  /// Returns when all borrowers have answered and their traffic has ceased, or after [#LIMIT].
  static void run(NodeThreads threads, List<NicExport> nics) {
    long until = Clock.SYSTEM.nanos() + LIMIT.toNanos();
    List<CompletableFuture<Long>> answers =
        threads.call(() -> nics.stream().flatMap(nic -> nic.leave().stream()).toList());
    long before = -1;
    while (!answers.isEmpty() && Clock.SYSTEM.nanos() - until < 0) {
      if (answers.stream().allMatch(CompletableFuture::isDone)) {
        long carried = threads.call(() -> nics.stream().mapToLong(NicExport::carried).sum());
        if (carried == before) {
          return;
        }
        before = carried;
      }
      try {
        Thread.sleep(QUIET);
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
        return;
      }
    }
  }
}
