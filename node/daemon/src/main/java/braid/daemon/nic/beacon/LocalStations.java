package braid.daemon.nic.beacon;

import braid.daemon.host.HostMark;
import braid.daemon.host.Uplinks;
import braid.daemon.host.snapshot.HostSnapshot;
import braid.kernel.LinuxException;
import braid.kernel.net.BridgeDatabase;
import braid.kernel.net.Link;
import braid.kernel.net.Netlink;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// Finds out which of a few MAC addresses are this host's, or those of guests on a NIC's bridge.
/// Such a station fails together with the NIC, so it is no witness for the LAN.
///
/// **Thread**: any but the worker.
public final class LocalStations {
  private LocalStations() {}

  /// Those of `macs` that are on this side of `wire`.
  ///
  /// @param wire    the interface by which the NIC reaches the LAN
  /// @param standby the MAC address of the bridge's standby port, which leads to the LAN too
  public static Set<Long> find(HostSnapshot host, Link wire, long standby, Set<Long> macs) {
    List<Link> links = host.links();
    Set<Long> found =
        links.stream().map(Link::mac).filter(macs::contains).collect(Collectors.toSet());
    int index = wire.kind().equals("bridge") ? wire.index() : wire.master();
    Link bridge = host.link(index).orElse(null);
    if (bridge == null || !bridge.kind().equals("bridge")) {
      return found;
    }
    Set<Integer> outward = Uplinks.layers(bridge, links);
    Set<Integer> ports =
        links.stream()
            .filter(link -> link.master() == index && link.index() != wire.index())
            .filter(link -> !outward.contains(link.index()) && link.mac() != standby)
            .filter(link -> HostMark.of(link).isEmpty())
            .map(Link::index)
            .collect(Collectors.toSet());
    if (ports.isEmpty()) {
      return found;
    }
    // The snapshot has the stations of protected bridges only, and not all of them in a flood.
    try (Netlink netlink = new Netlink()) {
      int vlan = host.pvid(bridge, wire);
      BridgeDatabase database = new BridgeDatabase(netlink, index);
      macs.stream().filter(mac -> ports.contains(database.portOf(mac, vlan))).forEach(found::add);
    } catch (LinuxException _) {
      // The bridge has just gone, and its stations with it.
    }
    return found;
  }
}
