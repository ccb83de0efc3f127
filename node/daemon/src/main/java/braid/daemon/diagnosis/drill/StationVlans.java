package braid.daemon.diagnosis.drill;

import braid.daemon.host.HostMark;
import braid.daemon.host.snapshot.HostSnapshot;
import braid.kernel.net.BridgeDatabase;
import braid.kernel.net.BridgePorts;
import braid.kernel.net.Link;
import braid.port.Ethernet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;

/// The tagged VLANs that a bridge uses on its uplink.
///
/// @param tags  EtherType and VLAN of each one that has a station on this host, at most [#MAX]
/// @param onLan the VLANs in which the bridge has learned a station at its uplink
record StationVlans(List<Integer> tags, Set<Integer> onLan) {
  /// Each VLAN takes an entry in the lender's tables and in those of the switches.
  static final int MAX = 128;

  /// The ports whose stations [#of] needs in the snapshot.
  static Set<Integer> ports(HostSnapshot host, Link bridge, Link uplink) {
    return host.links().stream()
        .filter(link -> link.master() == bridge.index() && host.details(bridge).vlanType() != 0)
        .filter(link -> link.index() == uplink.index() || HostMark.of(link).isEmpty())
        .map(Link::index)
        .collect(Collectors.toSet());
  }

  /// Those of one snapshot.
  ///
  /// @param ignored addresses that say nothing about the LAN
  static StationVlans of(HostSnapshot host, Link bridge, Link uplink, LongPredicate ignored) {
    Set<Integer> used =
        host.links().stream()
            .filter(link -> link.lower() == bridge.index() && link.kind().equals("vlan"))
            .map(link -> host.details(link).vlanId())
            .filter(vlan -> vlan != 0)
            .collect(Collectors.toCollection(TreeSet::new));
    int type = host.details(bridge).vlanType();
    if (type == 0) {
      return new StationVlans(
          used.stream().limit(MAX).map(vlan -> Ethernet.TYPE_VLAN << 16 | vlan).toList(), Set.of());
    }
    Set<Integer> ports = ports(host, bridge, uplink);
    Set<Integer> onLan = new TreeSet<>();
    for (BridgeDatabase.FdbEntry entry : host.stations().fdb()) {
      if (ports.contains(entry.port()) && !ignored.test(entry.mac())) {
        (entry.port() == uplink.index() ? onLan : used).add(entry.vlan());
      }
    }
    List<BridgePorts.Vlans> trunk = host.vlans(uplink);
    return new StationVlans(
        used.stream()
            .filter(vlan -> trunk.stream().anyMatch(at -> at.contains(vlan) && !at.untagged()))
            .limit(MAX)
            .map(vlan -> type << 16 | vlan)
            .toList(),
        onLan);
  }
}
