package braid.directory;

import braid.port.Clock;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// One node's part in the ownership of guests' addresses, without threads or a network of its own,
/// so that the simulation runs it too. It keeps the replicated log of owners ([OwnershipTable],
/// [Claims]) in line with the guests that are really attached ([Holders]).
///
/// Nothing depends on seeing an event: each call of [#attached] compares the two, so restarts,
/// elections and partitions need no handling of their own.
///
/// **Thread**: one, except [#owner], [#revoked] and [#apply].
public final class AddressRegistry {
  /// The cluster around the node.
  public interface Environment {
    /// Sends a message to another node's [#heard]; those to one node arrive in order or not at all.
    void report(String node, byte[] message);

    /// Appends a command to the log, which gives it to [#apply] of all nodes.
    ///
    /// @return the leader's result; completed on any thread, or never
    /// @throws Exception when there is no leader
    CompletableFuture<byte[]> append(byte[] command) throws Exception;

    /// Runs a task on the registry's thread; called on any.
    void after(Duration delay, Runnable task);

    /// [#owners] may have changed.
    void ownersChanged();
  }

  private final String node;
  private final Environment environment;
  private final SharedOwners owners;
  private final Holders holders;
  private final Claims claims;

  /// Ownerships whose release is under way, or not in this node's copy of the log yet.
  private final Set<Ownership> releasing = new HashSet<>();

  private volatile Set<Long> outranked = Set.of();

  /// A registry with an empty log, which has no majority until [#members] says so.
  ///
  /// @param clock its reading now must differ from that in earlier processes of this node
  public AddressRegistry(
      String node, ClusterTimings timings, Clock clock, Environment environment) {
    this.node = node;
    this.environment = environment;
    this.owners =
        new SharedOwners(() -> environment.after(Duration.ZERO, environment::ownersChanged));
    this.holders = new Holders(node, clock, timings.grace(), owners, environment::report);
    this.claims = new Claims(node, timings, clock, owners, holders, environment);
  }

  /// The membership changed.
  ///
  /// @param seen       all present nodes, this one included
  /// @param arrivals  the others that are new, restarted, or back after a partition
  /// @param noMajority why there is none; null when there is one
  public void members(
      Collection<String> seen, Collection<String> arrivals, @Nullable String noMajority) {
    holders.members(seen, arrivals);
    claims.members(seen, noMajority);
    environment.ownersChanged();
  }

  /// Another node's message arrived.
  ///
  /// @throws IllegalArgumentException when it is malformed
  public void heard(String sender, byte[] message) {
    holders.heard(sender, message);
    outranked = holders.outranked();
    environment.ownersChanged();
  }

  /// As [Directory#attached].
  public void attached(Set<Long> macs) {
    if (holders.attached(macs)) {
      environment.ownersChanged();
    }
    outranked = holders.outranked();
    List<Ownership> unused =
        owners.owners().stream()
            .filter(owner -> owner.node().equals(node) && !macs.contains(owner.mac()))
            .toList();
    releasing.retainAll(Set.copyOf(unused));
    for (Ownership owned : unused) {
      if (releasing.add(owned)) {
        CompletableFuture<Long> result = new CompletableFuture<>();
        var _ =
            result.whenComplete((_, failure) -> {
              if (failure != null) {
                releasing.remove(owned); // the next call tries again
              }
            });
        claims.release(owned, result);
      }
    }
  }

  /// As [Directory#claim]; cancelling `result` ends the attempt.
  public void claim(long mac, CompletableFuture<Ownership> result) {
    claims.claim(mac, result);
  }

  /// As [Directory#release].
  void release(long mac, CompletableFuture<Long> result) {
    owners
        .owner(mac)
        .filter(owner -> owner.node().equals(node))
        .ifPresentOrElse(owned -> claims.release(owned, result), () -> result.complete(mac));
  }

  /// Sends a command without effect through the log: no token is 0.
  void barrier(CompletableFuture<Long> result) {
    claims.release(new Ownership(0, node, 0), result);
  }

  /// As [Directory#revoked].
  public boolean revoked(Ownership granted) {
    return outranked.contains(granted.mac())
        || !owners.owner(granted.mac()).equals(Optional.of(granted));
  }

  /// The owner of an address in this node's copy of the log.
  public Optional<Ownership> owner(long mac) {
    return owners.owner(mac);
  }

  /// All owners, except nodes that have reported that the guest is gone.
  public List<Ownership> owners() {
    return owners.owners().stream().filter(owner -> !holders.disowned(owner)).toList();
  }

  /// Applies the next command of the log.
  ///
  /// @return its result; null for a command of a later version
  public byte @Nullable [] apply(byte[] command) {
    return owners.apply(command, 0, command.length, true);
  }

  /// The same for jgroups-raft, with snapshots.
  SharedOwners stateMachine() {
    return owners;
  }
}
