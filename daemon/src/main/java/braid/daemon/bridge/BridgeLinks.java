package braid.daemon.bridge;

import braid.kernel.net.Link;
import org.jspecify.annotations.Nullable;

/// The interfaces of a protected bridge, as last seen.
///
/// @param uplink  may be gone
/// @param standby null when the node that held it is gone
record BridgeLinks(Link bridge, Link uplink, @Nullable Link standby) {
  /// Whether a port leads to the LAN.
  boolean outward(int port) {
    return port == uplink.index() || (standby != null && port == standby.index());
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
