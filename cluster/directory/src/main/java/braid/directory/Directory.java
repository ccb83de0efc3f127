package braid.directory;

import braid.pki.NodeIdentity;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// Lists the nodes, their NICs, and the owners of guests' MAC addresses. Control plane only:
/// traffic goes on without it.
///
/// It has two kinds of data, with different needs:
///
/// | | NICs | ownership |
/// |---|---|---|
/// | decided by | each node for its own | agreement of all |
/// | without a majority | goes on among the present nodes | refused at once |
/// | lost with | its node | never: the token only grows |
///
/// **Threads**: every method may be called from any control thread and none waits for another node
/// or a disk, [#close] excepted. Watchers run on the directory's own thread, one at a time; a
/// watcher that must touch ports posts a command to their worker.
public interface Directory extends AutoCloseable {
  /// A watcher that can be removed.
  @FunctionalInterface
  interface Watch extends AutoCloseable {
    /// Removes the watcher; a call that has begun may still go on.
    @Override
    void close();
  }

  /// Publishes this node's NICs: the whole set, in place of the last one.
  ///
  /// Cheap enough for every tick of a worker's statistics: an equal set costs a comparison, a
  /// change of only the load is sent at most once a second, any other at once.
  ///
  /// @param nics at most [NicTable#NICS_MAX], all of this node, no two of one name
  /// @throws IllegalArgumentException if they are not
  void publish(Collection<NicRecord> nics);

  /// What this node knows now.
  NicMap map();

  /// Calls `watcher` with the map as it is, soon, and then with each later version; versions that
  /// follow each other closely may be merged.
  Watch watch(Consumer<NicMap> watcher);

  /// Claims a guest's MAC address for this node.
  ///
  /// An address that this process owns already is granted again with the same token. One whose
  /// owner was not seen for a while is taken over; its token grows.
  ///
  /// @param mac 48 bits
  /// @return the ownership; or fails with [DirectoryException], among them `HELD` (a second guest
  ///     with this address, on another node) and `NO_MAJORITY`
  CompletableFuture<Ownership> claim(long mac);

  /// Gives an address back, so that another node may claim it at once: its guest moved or ended.
  /// Nothing happens when this node does not own it.
  ///
  /// @param mac 48 bits
  /// @return done when others can see it; fails as [#claim] does
  CompletableFuture<Void> release(long mac);

  /// Tells which addresses this node's guests have now, refused ones included. To be called at each
  /// change, before [#claim], and about once a second.
  ///
  /// From the first call on, the node gives back each other address that it owns, also those of its
  /// earlier processes. Other nodes' claims fail with `HELD` only for an address that is in this
  /// set, and for these also without a majority.
  ///
  /// @param macs 48 bits each
  default void attached(Set<Long> macs) {}

  /// A grant no longer holds, as after a partition in which another node took the address over. The
  /// address has to be claimed again.
  default boolean revoked(Ownership granted) {
    return false;
  }

  /// The owner of an address, as far as this node knows now.
  Optional<Ownership> owner(long mac);

  /// A node that is no longer in the map left on purpose, as far as known: it was neither killed
  /// nor cut off.
  default boolean departed(String node) {
    return false;
  }

  /// Why a member is missing and, as a second sentence, the remedy, as far as this node found out
  /// by probing it.
  default Optional<String> missing(String node) {
    return Optional.empty();
  }

  /// Whether so many voters were probed in vain that the rest is no majority. It is false while
  /// they run and only this node cannot join them, as with a certificate of another CA.
  default boolean majorityUnreachable() {
    return false;
  }

  /// A node that tries to join and is refused, why, and the remedy; not for members.
  default Optional<String> refusedNode() {
    return Optional.empty();
  }

  /// Why this node takes no part in decisions about owners and, as a second sentence, the remedy:
  /// its log cannot be read or written. All else goes on, and the log is tried every few seconds.
  default Optional<String> abstention() {
    return Optional.empty();
  }

  /// Adds a notice to the [#notices] of another node for 15 s, if that node is present and reads
  /// notices. Subject and text have at most 4,096 characters each.
  default void send(String node, Notice notice) {}

  /// The faults that this directory or other nodes have reported lately, at most 256.
  default List<Notice> notices() {
    return List.of();
  }

  /// Shows another certificate of this node in connections made from now on; the others go on.
  default void renew(NodeIdentity identity) {}

  /// Leaves: this node's NICs disappear from the others' maps, its addresses may be claimed. Claims
  /// under way fail with `CLOSED`. Waits for the directory's threads.
  @Override
  void close();
}
