package braid.daemon.drill;

import braid.daemon.host.HostMark;
import braid.kernel.net.BridgeDatabase;
import braid.kernel.net.BridgePorts;
import braid.kernel.net.Link;
import braid.kernel.net.LinkDetails;
import braid.kernel.net.Netlink;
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

  /// Asks the kernel. That can take seconds on a VLAN-aware bridge with many ports.
  ///
  /// @param ignored addresses that say nothing about the LAN
  /// @throws braid.kernel.LinuxException when an interface has gone
  static StationVlans read(
      Netlink netlink, List<Link> links, Link bridge, Link uplink, LongPredicate ignored) {
    Set<Integer> used =
        links.stream()
            .filter(link -> link.lower() == bridge.index() && link.kind().equals("vlan"))
            .map(link -> LinkDetails.of(netlink, link).vlanId())
            .filter(vlan -> vlan != 0)
            .collect(Collectors.toCollection(TreeSet::new));
    int type = LinkDetails.of(netlink, bridge).vlanType();
    if (type == 0) {
      return new StationVlans(
          used.stream().limit(MAX).map(vlan -> Ethernet.TYPE_VLAN << 16 | vlan).toList(), Set.of());
    }
    List<Integer> ports =
        links.stream()
            .filter(link -> link.master() == bridge.index())
            .filter(link -> link.index() == uplink.index() || HostMark.of(link).isEmpty())
            .map(Link::index)
            .toList();
    Set<Integer> onLan = new TreeSet<>();
    for (BridgeDatabase.FdbEntry entry :
        new BridgeDatabase(netlink, bridge.index()).stations(ports)) {
      if (!ignored.test(entry.mac())) {
        (entry.port() == uplink.index() ? onLan : used).add(entry.vlan());
      }
    }
    List<BridgePorts.Vlans> trunk =
        new BridgePorts(netlink).vlans().getOrDefault(uplink.index(), List.of());
    return new StationVlans(
        used.stream()
            .filter(vlan -> trunk.stream().anyMatch(at -> at.contains(vlan) && !at.untagged()))
            .limit(MAX)
            .map(vlan -> type << 16 | vlan)
            .toList(),
        onLan);
  }
}
