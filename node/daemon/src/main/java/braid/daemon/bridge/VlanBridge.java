package braid.daemon.bridge;

import braid.kernel.net.Link;
import org.jspecify.annotations.Nullable;

/// A bridge whose uplink is a VLAN device on the uplink of a protected bridge, as Proxmox VE makes
/// `vmbr0v20` over `eno1.20`. It fails over together with the protected bridge.
///
/// @param uplink  the VLAN device; may be gone
/// @param standby the same VLAN's device on the standby port; null while there is none
record VlanBridge(int vlan, Link bridge, Link uplink, @Nullable Link standby) {
  /// The same with another standby port.
  VlanBridge with(@Nullable Link port) {
    return new VlanBridge(vlan, bridge, uplink, port);
  }

  /// Its own interfaces, in the form of a protected bridge's.
  BridgeLinks links() {
    return new BridgeLinks(bridge, uplink, standby);
  }
}
