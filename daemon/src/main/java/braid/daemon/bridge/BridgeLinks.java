package braid.daemon.bridge;

import braid.daemon.host.HostMark;
import braid.daemon.host.Uplinks;
import braid.kernel.net.Link;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The interfaces of a protected bridge, as last seen.
///
/// @param uplink  may be gone
/// @param standby null when the node that held it is gone
record BridgeLinks(Link bridge, Link uplink, @Nullable Link standby) {
  /// Whether a port leads to the LAN.
  private boolean outward(int port) {
    return port == uplink.index() || (standby != null && port == standby.index());
  }

  /// The indexes of the ports behind which stations are announced. A NIC that has just joined is
  /// none, although it is not the uplink yet: it has the LAN's stations, and echoes of ours.
  Set<Integer> stationPorts(List<Link> all) {
    return all.stream()
        .filter(link -> link.master() == bridge.index() && !outward(link.index()))
        .filter(link -> !Uplinks.physical(link) && HostMark.of(link).isEmpty())
        .map(Link::index)
        .collect(Collectors.toSet());
  }

  /// Only states such as carriers differ.
  boolean sameInterfaces(BridgeLinks other) {
    return bridge.index() == other.bridge.index()
        && bridge.mac() == other.bridge.mac()
        && uplink.index() == other.uplink.index()
        && uplink.name().equals(other.uplink.name())
        && exit(true).index() == other.exit(true).index();
  }

  /// The port by which frames leave.
  Link exit(boolean borrowing) {
    return borrowing && standby != null ? standby : uplink;
  }
}
