package braid.daemon.wiring;

import braid.daemon.bond.BondUnit;
import braid.daemon.cluster.Cluster;
import braid.daemon.config.GuestSpec;
import braid.daemon.runtime.NodeThreads;
import braid.ssi.ActiveChange;
import braid.ssi.BondListener;
import braid.ssi.MemberState;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A node's [DedicatedBond]s: one for each NIC of a bond for which some guest has a device.
///
/// **Thread**: the control thread; [#units] and [#find] any; as the parents' [BondListener], and
/// [#ranksChanged], the worker.
final class DedicatedBonds implements BondListener {
  /// @param nic its name in the cluster
  private record Key(String parent, String nic) {}

  private final NodeThreads threads;
  private final Cluster cluster;
  private final Map<Key, DedicatedBond> bonds = new ConcurrentHashMap<>();

  DedicatedBonds(NodeThreads threads, Cluster cluster) {
    this.threads = threads;
    this.cluster = cluster;
  }

  Stream<BondUnit> units() {
    return bonds.values().stream().map(DedicatedBond::unit);
  }

  Optional<BondUnit> find(BondUnit parent, String nic) {
    return Optional.ofNullable(bonds.get(new Key(parent.spec().name(), nic)))
        .map(DedicatedBond::unit);
  }

  /// The bond for a NIC of `parent`, which is opened unless it exists.
  BondUnit open(BondUnit parent, String nic) {
    DedicatedBond bond =
        bonds.computeIfAbsent(
            new Key(parent.spec().name(), nic),
            _ -> new DedicatedBond(threads, cluster, parent, nic));
    parent.follower(this);
    bond.follow();
    return bond.unit();
  }

  /// Opens that bond unless it exists, and then waits as [BondUnit#awaitLink] does.
  void prepare(BondUnit parent, String nic) {
    if (find(parent, nic).isEmpty()) {
      open(parent, nic).awaitLink();
    }
  }

  /// Some parent ranks its members differently.
  void ranksChanged() {
    bonds.values().forEach(DedicatedBond::ranksChanged);
  }

  @Override
  public void activeChanged(ActiveChange change) {
    ranksChanged();
  }

  @Override
  public void memberLeaving(String member, boolean leaving) {
    ranksChanged();
  }

  @Override
  public void memberChanged(String member, MemberState from, MemberState to) {
    ranksChanged();
  }

  /// The settings or members of `parent` may have changed.
  void follow(BondUnit parent) {
    bonds.forEach(
        (key, bond) -> {
          if (key.parent.equals(parent.spec().name())) {
            bond.follow();
          }
        });
  }

  /// Closes the bonds that none of these devices uses.
  void retain(List<GuestSpec> devices) {
    Set<Key> used =
        devices.stream()
            .map(device -> new Key(device.behind().name(), device.perNic().nic(cluster.node())))
            .collect(Collectors.toSet());
    for (Key key : List.copyOf(bonds.keySet())) {
      if (!used.contains(key)) {
        Optional.ofNullable(bonds.remove(key)).ifPresent(DedicatedBond::close);
      }
    }
  }
}
