package braid.sim;

import braid.directory.AddressRegistry;
import braid.directory.ClusterTimings;
import braid.directory.DirectoryException;
import braid.directory.Ownership;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// One process of a node in an [OwnershipRun]: the real [AddressRegistry], used as the daemon uses
/// it.
final class OwnerNode implements AddressRegistry.Environment {
  private static final Duration TICK = Duration.ofSeconds(1);

  /// An attached guest.
  static final class Guest {
    /// No other guest has had its address since shortly before it started.
    boolean alone;

    boolean refused;
    @Nullable Ownership granted;
    @Nullable CompletableFuture<Ownership> pending;
  }

  final int index;
  final AddressRegistry registry;
  final Map<Long, Guest> guests = new TreeMap<>();

  /// How many commands of the log it has applied.
  int applied;

  private final OwnerGroup group;

  /// The nodes of its last view; a number changes when messages may have been lost.
  private Map<String, Long> view = Map.of();

  OwnerNode(OwnerGroup group, int index) {
    this.group = group;
    this.index = index;
    this.registry = new AddressRegistry(name(), ClusterTimings.DEFAULT, group.time::now, this);
    after(Duration.ZERO, this::tick);
  }

  String name() {
    return OwnerGroup.name(index);
  }

  void view(Map<String, Long> next, boolean majority) {
    List<String> strangers =
        next.entrySet().stream()
            .filter(one -> !one.getValue().equals(view.get(one.getKey())))
            .map(Map.Entry::getKey)
            .filter(other -> !other.equals(name()))
            .toList();
    view = next;
    registry.members(next.keySet(), strangers, majority ? null : "no majority");
  }

  void attach(long mac, boolean alone) {
    Guest guest = new Guest();
    guest.alone = alone;
    guests.put(mac, guest);
    after(Duration.ZERO, this::reconcile);
  }

  void detach(long mac) {
    Guest guest = guests.remove(mac);
    if (guest != null && guest.pending != null) {
      guest.pending.cancel(false);
    }
    reconcile();
  }

  private void tick() {
    reconcile();
    after(TICK, this::tick);
  }

  private void reconcile() {
    registry.attached(guests.keySet());
    guests.forEach((mac, guest) -> {
      if (guest.granted != null && registry.revoked(guest.granted)) {
        guest.granted = null;
      }
      if (guest.granted == null && guest.pending == null) {
        CompletableFuture<Ownership> result = new CompletableFuture<>();
        guest.pending = result;
        var _ = result.whenComplete((granted, failure) -> answer(mac, guest, granted, failure));
        registry.claim(mac, result);
      }
    });
  }

  private void answer(
      long mac, Guest guest, @Nullable Ownership granted, @Nullable Throwable failure) {
    guest.pending = null;
    guest.granted = granted;
    guest.refused =
        failure instanceof DirectoryException e && e.reason() == DirectoryException.Reason.HELD;
    if (guest.refused && guest.alone) {
      // Not from here: a future swallows what its listeners throw.
      group.time.after(
          0,
          () -> {
            throw new Violation(name() + " refuses the only guest with address " + mac);
          });
    }
  }

  @Override
  public void report(String node, byte[] message) {
    group.send(this, node, message);
  }

  @Override
  public CompletableFuture<byte[]> append(byte[] command) {
    return group.append(this, command);
  }

  @Override
  public void after(Duration delay, Runnable task) {
    group.time.after(
        delay.toNanos(),
        () -> {
          if (group.runs(this)) {
            task.run();
          }
        });
  }

  @Override
  public void ownersChanged() {
    // The next tick will do.
  }
}
