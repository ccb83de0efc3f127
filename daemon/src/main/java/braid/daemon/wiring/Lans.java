package braid.daemon.wiring;

import braid.daemon.beacon.NodeBeacons;
import braid.daemon.bond.BondUnit;
import braid.daemon.bond.RemoteMember;
import braid.daemon.bond.UplinkMember;
import braid.daemon.cluster.Cluster;
import braid.daemon.config.GuestSpec;
import braid.daemon.guest.GuestUnit;
import braid.daemon.host.Neighbours;
import braid.daemon.runtime.NodeThreads;
import braid.daemon.uplink.NicUnit;
import braid.directory.NicLan;
import braid.directory.NicMap;
import braid.directory.NicRecord;
import java.util.List;
import java.util.Map;

/// Connects the NICs' beacons with the bonds: these tell which VLANs are in use, and rank their
/// members by what beacons find, here and on other nodes.
///
/// **Thread**: the control thread; [#of] any.
final class Lans {
  private final Wiring wiring;
  private final Cluster cluster;
  private final NodeBeacons beacons;
  private final LastRecords records = new LastRecords();
  private volatile Runnable listener = () -> {};

  Lans(NodeThreads threads, Wiring wiring, Cluster cluster, Neighbours links) {
    this.wiring = wiring;
    this.cluster = cluster;
    this.beacons = new NodeBeacons(threads, cluster.node(), links, this::changed);
  }

  /// Sets who is told when the LAN behind a NIC has changed.
  void onChange(Runnable changed) {
    listener = changed;
  }

  void changed() {
    rank(); // first, because a guest may be waiting for its failover
    listener.run();
    follow();
  }

  NicLan of(NicUnit nic) {
    return beacons.lan(nic);
  }

  /// The configuration, the host or the directory may have changed.
  void follow() {
    wiring.allBonds().forEach(BondUnit::readVlans);
    beacons.follow(
        wiring.nics(),
        map(),
        wiring.allBonds().stream().flatMap(bond -> bond.vlans(guests(bond)).stream()));
  }

  /// Ranks the members of all bonds.
  void rank() {
    for (BondUnit bond : wiring.bonds()) {
      locate(bond);
      bond.rank();
      wiring.dedicated().follow(bond);
    }
  }

  /// See [BondUnit#locate].
  void locate(BondUnit bond) {
    List<NicRecord> own =
        NicRecords.of(wiring, cluster.node(), null, Map.of()).stream()
            .filter(
                nic ->
                    bond.member(nic.nic()) instanceof UplinkMember
                        || wiring.protection().allows(bond, Nics.require(wiring, nic.nic())))
            .toList();
    bond.locate(own, map(), guests(bond));
  }

  private NicMap map() {
    return records.complete(
        cluster.map(),
        wiring.bonds().stream()
            .flatMap(bond -> bond.members().stream())
            .filter(RemoteMember.class::isInstance)
            .map(member -> ((RemoteMember) member).nic())
            .toList());
  }

  private List<GuestSpec> guests(BondUnit bond) {
    var behind = new GuestSpec.Behind(true, bond.spec().name());
    return wiring.guests().stream()
        .map(GuestUnit::spec)
        .filter(guest -> guest.behind().equals(behind))
        .toList();
  }

  /// A NIC is about to be closed.
  void remove(NicUnit nic) {
    beacons.remove(nic);
  }
}
