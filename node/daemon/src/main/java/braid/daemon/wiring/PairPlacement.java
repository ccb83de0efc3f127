package braid.daemon.wiring;

import braid.daemon.guest.GuestUnit;
import braid.daemon.guest.PairBalance;
import braid.daemon.guest.VhostAttachment;
import braid.daemon.runtime.NodeThreads;
import braid.host.SpreadDevice;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Places the queue pairs of vhost-user guests on the node's workers.
///
/// **Thread**: the control thread.
final class PairPlacement {
  private static final Logger LOG = LoggerFactory.getLogger("braid.node");

  private final NodeThreads threads;
  private final Map<String, GuestUnit> guests;
  private final PairBalance balance = new PairBalance();

  /// @param guests the node's guests by name, which the caller keeps up to date
  PairPlacement(NodeThreads threads, Map<String, GuestUnit> guests) {
    this.threads = threads;
    this.guests = guests;
  }

  /// Returns the index of the worker with the fewest queue pairs.
  int workerForNewGuest() {
    int[] count = new int[threads.guestWorkers().size()];
    pairs().forEach(pair -> count[pair.worker()]++);
    int fewest = 0;
    for (int i = 1; i < count.length; i++) {
      fewest = count[i] < count[fewest] ? i : fewest;
    }
    return fewest;
  }

  /// Moves at most one pair from a busy worker to another. It is called once a second.
  void balance() {
    balance
        .next(pairs(), threads.guestWorkers().size())
        .ifPresent(move -> {
          VhostAttachment vhost =
              Objects.requireNonNull(guests.get(move.guest())).vhost().orElseThrow();
          boolean moved = vhost.server().move(move.index(), move.to());
          LOG.debug("{}: {}", move, moved ? "done" : "its session is busy");
        });
  }

  /// Returns the pairs that can move, so none unless guests have several workers.
  private List<PairBalance.Pair> pairs() {
    if (threads.guestWorkers().size() == 1) {
      return List.of();
    }
    List<PairBalance.Pair> all = new ArrayList<>();
    guests.forEach(
        (name, guest) -> guest.vhost().ifPresent(vhost -> addPairs(all, name, vhost.device())));
    return List.copyOf(all);
  }

  private static void addPairs(List<PairBalance.Pair> all, String guest, SpreadDevice device) {
    long[] work = device.work();
    for (int i = 0; i < work.length; i++) {
      all.add(new PairBalance.Pair(guest, i, device.owner(i), work[i]));
    }
  }
}
