package braid.daemon.wiring;

import braid.daemon.bond.BondUnit;
import braid.daemon.bond.MemberSelection;
import braid.daemon.bond.MemberUnit;
import braid.daemon.bond.RemoteMember;
import braid.daemon.bridge.BridgeUnit;
import braid.daemon.cluster.Cluster;
import braid.daemon.config.BondSpec;
import braid.daemon.config.GuestSpec;
import braid.daemon.guest.GuestUnit;
import braid.daemon.host.path.NodePaths;
import braid.daemon.nic.beacon.NicEvidence;
import braid.daemon.nic.beacon.NodeBeacons;
import braid.daemon.nic.uplink.NicUnit;
import braid.daemon.runtime.NodeThreads;
import braid.directory.NicMap;
import braid.directory.NicRecord;
import braid.ssi.bond.MemberStatus;
import braid.ssi.plan.BondFacts;
import braid.ssi.plan.NicFacts;
import braid.ssi.plan.NodeFacts;
import braid.ssi.plan.OwnNic;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Gathers the facts for the node's plan from the running wiring and the directory. It reads only
/// memory, and asks the worker once.
///
/// **Thread**: any but the worker, one at a time.
final class PlanFacts {
  /// What only the worker may read of a bond.
  private record Members(List<BondFacts.Member> all, String active) {}

  private final NodeThreads threads;
  private final Wiring wiring;
  private final Cluster cluster;
  private final NodeBeacons beacons;
  private final LastRecords records = new LastRecords();

  PlanFacts(NodeThreads threads, Wiring wiring, Cluster cluster, NodeBeacons beacons) {
    this.threads = threads;
    this.wiring = wiring;
    this.cluster = cluster;
    this.beacons = beacons;
  }

  NodeFacts gather(List<NicUnit> nics, Collection<BondUnit> bonds) {
    Map<BondUnit, Members> members = new LinkedHashMap<>();
    if (!bonds.isEmpty()) {
      threads.run(() -> bonds.forEach(bond -> members.put(bond, members(bond))));
    }
    Map<NicUnit, OwnNic> own = new LinkedHashMap<>();
    nics.stream()
        .sorted(Comparator.comparing(nic -> nic.spec().name()))
        .forEach(nic -> own.put(nic, own(nic)));
    NicMap map = map(bonds);
    List<NicRecord> remote =
        map.nics().stream().filter(nic -> !nic.node().equals(cluster.node())).toList();
    List<NicFacts> others =
        remote.stream().map(nic -> NicEvidence.read(nic, map.seen(nic))).toList();
    List<BondFacts> all = new ArrayList<>();
    members.forEach((bond, its) -> all.add(bond(bond, its, own, remote, others)));
    return new NodeFacts(List.copyOf(own.values()), others, all);
  }

  private NicMap map(Collection<BondUnit> bonds) {
    return records.complete(
        cluster.newestMap(),
        bonds.stream()
            .flatMap(bond -> bond.members().stream())
            .filter(RemoteMember.class::isInstance)
            .map(member -> ((RemoteMember) member).nic())
            .toList());
  }

  private OwnNic own(NicUnit nic) {
    return new OwnNic(
        beacons.facts(nic),
        nic.usage().draining(),
        nic.borrowing(),
        nic.ports().bypass().floods(),
        nic.usage().unconnected().isEmpty());
  }

  /// On the worker.
  private Members members(BondUnit bond) {
    BridgeUnit bridge = wiring.protection().get(bond.spec().name());
    String uplink = bridge == null ? "" : cluster.host().physical(bridge.uplink());
    List<BondFacts.Member> all = new ArrayList<>();
    for (MemberStatus status : bond.bond().members()) {
      String name = status.name();
      boolean independent = bridge == null || reachedWithout(bond.member(name), uplink);
      all.add(new BondFacts.Member(name, status.fitness(), independent, bond.check(name)));
    }
    return new Members(all, bond.bond().activeMember());
  }

  private static boolean reachedWithout(@Nullable MemberUnit member, String uplink) {
    return !(member instanceof RemoteMember remote)
        || remote.paths().stream()
            .anyMatch(path -> path.works() && !NodePaths.view("", path).link().equals(uplink));
  }

  /// @param others the facts of `remote`, in the same order
  private BondFacts bond(
      BondUnit bond,
      Members members,
      Map<NicUnit, OwnNic> own,
      List<NicRecord> remote,
      List<NicFacts> others) {
    BondSpec spec = bond.spec();
    BridgeUnit bridge = wiring.protection().get(spec.name());
    NicUnit uplink = bridge == null ? null : bridge.nic();
    List<NicFacts> candidates = new ArrayList<>();
    own.forEach((unit, facts) -> {
      if (unit.equals(uplink) || (wiring.protection().allows(bond, unit) && fits(spec, unit))) {
        candidates.add(facts.nic());
      }
    });
    List<NicFacts> preferred = new ArrayList<>(candidates);
    Set<String> named = spec.named();
    Predicate<NicRecord> open = MemberSelection.open(spec, cluster.node());
    for (int i = 0; i < remote.size(); i++) {
      NicFacts nic = others.get(i);
      if (named.contains(nic.name())) {
        preferred.add(nic);
      }
      if (named.contains(nic.name()) || open.test(remote.get(i))) {
        candidates.add(nic);
      }
    }
    String primary = uplink == null ? spec.settings().choice().primary() : uplink.spec().name();
    preferred.sort(
        Comparator.comparing((NicFacts nic) -> !nic.name().equals(primary))
            .thenComparingInt(nic -> -spec.priority(nic.name())));
    List<GuestSpec> guests = guests(bond);
    return new BondFacts(
        spec.name(),
        BondFacts.Use.of(spec.settings()),
        bridge == null ? null : bridge.facts(),
        candidates,
        // A bridge that waits for its uplink has no LAN to compare others with.
        bridge != null && uplink == null ? List.of() : preferred,
        uplink != null ? uplink.mtu() : guests.stream().mapToInt(GuestSpec::mtu).max().orElse(0),
        vlans(bond),
        members.all,
        members.active);
  }

  private boolean fits(BondSpec bond, NicUnit nic) {
    return bond.members().stream()
        .anyMatch(pattern -> pattern.fitsOwn(cluster.node(), nic.spec().name()));
  }

  private List<GuestSpec> guests(BondUnit bond) {
    var behind = new GuestSpec.Behind(true, bond.spec().name());
    return wiring.guests().stream()
        .map(GuestUnit::spec)
        .filter(guest -> guest.behind().equals(behind))
        .toList();
  }

  /// The VLANs that rank a bond's members. Those of a per-NIC guest concern only its own devices.
  private List<Integer> vlans(BondUnit bond) {
    return bond.vlans(
        guests(bond).stream()
            .filter(guest -> guest.perNic().nic(cluster.node()).isEmpty())
            .toList());
  }

  /// The VLANs that the node's guests use, those of per-NIC guests last; any thread.
  Stream<Integer> vlans() {
    return Stream.concat(
        wiring.bonds().stream().flatMap(bond -> vlans(bond).stream()),
        wiring.perNic().vlans().stream());
  }

  /// Whether a guest of this node has this MAC address and a bond with this NIC; the worker.
  boolean guestOn(NicUnit nic, long mac) {
    return wiring.allBonds().stream()
        .filter(bond -> wiring.protection().get(bond.spec().name()) == null)
        .anyMatch(bond ->
            bond.member(nic.spec().name()) != null && bond.switchUsers().hub().contains(mac));
  }
}
