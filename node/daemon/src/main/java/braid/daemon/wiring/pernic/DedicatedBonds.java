package braid.daemon.wiring.pernic;

import braid.daemon.bond.BondUnit;
import braid.daemon.bond.MemberUnit;
import braid.daemon.cluster.Cluster;
import braid.daemon.config.GuestSpec;
import braid.daemon.config.PerNicSpec;
import braid.daemon.guest.GuestUnit;
import braid.daemon.runtime.NodeThreads;
import braid.ssi.bond.ActiveChange;
import braid.ssi.bond.BondListener;
import braid.ssi.bond.MemberState;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A node's [DedicatedBond]s: one for each member of a bond that has a per-NIC guest, and one for
/// each further NIC for which such a guest has a device.
///
/// **Thread**: the control thread; [#units] and [#find] any; as the parents' [BondListener], and
/// [#ranksChanged] and [#usable], the worker.
public final class DedicatedBonds implements BondListener {
  /// @param nic its name in the cluster
  private record Key(String parent, String nic) {}

  private final NodeThreads threads;
  private final Cluster cluster;
  private final Runnable changed;
  private final Map<Key, DedicatedBond> bonds = new ConcurrentHashMap<>();

  /// @param changed runs on the worker when the link or the rank of a NIC has changed
  public DedicatedBonds(NodeThreads threads, Cluster cluster, Runnable changed) {
    this.changed = changed;
    this.threads = threads;
    this.cluster = cluster;
  }

  /// All of them.
  public Stream<BondUnit> units() {
    return bonds.values().stream().map(DedicatedBond::unit);
  }

  /// The NICs of `parent` whose devices have a link.
  Set<String> usable(BondUnit parent) {
    return bonds.entrySet().stream()
        .filter(one -> one.getKey().parent.equals(parent.spec().name()) && one.getValue().usable())
        .map(one -> one.getKey().nic)
        .collect(Collectors.toSet());
  }

  /// The bond for a NIC of `parent`, if it is open.
  public Optional<BondUnit> find(BondUnit parent, String nic) {
    return Optional.ofNullable(bonds.get(new Key(parent.spec().name(), nic)))
        .map(DedicatedBond::unit);
  }

  /// The bond for a NIC of `parent`, which is opened unless it exists.
  public BondUnit open(BondUnit parent, String nic) {
    DedicatedBond bond =
        bonds.computeIfAbsent(
            new Key(parent.spec().name(), nic),
            _ -> new DedicatedBond(threads, cluster, parent, nic, changed));
    parent.follower(this);
    bond.follow();
    return bond.unit();
  }

  /// Opens that bond unless it exists, and then waits as [BondUnit#awaitLink] does.
  public void prepare(BondUnit parent, String nic) {
    if (find(parent, nic).isEmpty()) {
      open(parent, nic).awaitLink();
    }
  }

  /// Some parent ranks its members differently.
  public void ranksChanged() {
    bonds.values().forEach(DedicatedBond::ranksChanged);
    if (!bonds.isEmpty()) {
      changed.run();
    }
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
  public void follow(BondUnit parent) {
    bonds.forEach((key, bond) -> {
      if (key.parent.equals(parent.spec().name())) {
        bond.follow();
      }
    });
  }

  /// Keeps the bonds that these devices use or may be led to, and closes the others. So a NIC for
  /// which no guest has a device is ready when a guest needs it.
  ///
  /// @param wanted  the devices of the configuration
  /// @param running those that are open
  /// @param parents the configured bonds, by name
  public void retain(
      List<GuestSpec> wanted, Collection<GuestUnit> running, Map<String, BondUnit> parents) {
    Set<Key> used = new HashSet<>();
    wanted.forEach(it -> used.add(new Key(it.behind().name(), it.perNic().nic(cluster.node()))));
    running.forEach(it -> used.add(new Key(it.spec().behind().name(), it.dedicatedNic())));
    running.forEach(it -> used.add(new Key(it.spec().behind().name(), it.leadsTo())));
    used.removeIf(key -> key.nic.isEmpty());
    for (String name : used.stream().map(Key::parent).distinct().toList()) {
      BondUnit parent = parents.get(name);
      for (MemberUnit member : parent == null ? List.<MemberUnit>of() : parent.members()) {
        Key key = new Key(name, PerNicSpec.clusterName(cluster.node(), member.name()));
        used.add(key);
        if (parent != null && !bonds.containsKey(key)) {
          open(parent, key.nic);
        }
      }
    }
    for (Key key : List.copyOf(bonds.keySet())) {
      if (!used.contains(key)) {
        Optional.ofNullable(bonds.remove(key)).ifPresent(DedicatedBond::close);
      }
    }
  }
}
