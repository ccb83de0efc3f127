package braid.control.health;

import java.util.Locale;

/// The kinds of conditions. JSON and metrics use the name in kebab case; constants are added, never
/// renamed.
public enum Kind {
  /// Subject: `worker`. The thread that moves all frames has stopped.
  WORKER_STOPPED,
  /// Subject: the thread. It has ended, hangs, or had to be restarted.
  THREAD,
  /// Subject: the guest. It is kept off the network.
  GUEST_REFUSED,
  /// Subject: the guest. The directory has not decided yet whether it owns its address.
  GUEST_UNCLAIMED,
  /// Subject: the guest. Its front-end breaks the protocol again and again.
  GUEST_MISBEHAVES,
  /// Subject: the guest. Its frames are dropped on purpose.
  GUEST_DROPS,
  /// Subject: the directory. Users who may connect to guests' sockets in it cannot enter it.
  SOCKET_UNREACHABLE,
  /// Subject: the NIC. One of its interfaces is missing.
  NIC_MISSING,
  /// Subject: the NIC. No carrier.
  NIC_DOWN,
  /// Subject: the NIC. Its TAP leads nowhere.
  NIC_UNCONNECTED,
  /// Subject: the NIC. Its bridge would flood borrowed frames, so other nodes may not use it.
  NIC_NOT_LENT,
  /// Subject: the NIC. Its uplink would make a loop, and is kept out of its bridge.
  NIC_LOOP,
  /// Subject: the NIC. Its uplink has addresses of this host, which cannot be reached there.
  HOST_ADDRESS,
  /// Subject: the bond. No member is usable.
  BOND_DOWN,
  /// Subject: the bond's member, `bond0 beta/b0`. It is not usable.
  MEMBER_DOWN,
  /// Subject: the bond's member. Beacons do not confirm that it leads to the bond's LAN.
  MEMBER_UNCONFIRMED,
  /// Subject: the bond's member. It lacks the MTU or a VLAN that the bond's guests use.
  MEMBER_LIMITED,
  /// Subject: the bond's pattern, `bond0 beta/*`. No NIC fits it.
  PATTERN_EMPTY,
  /// Subject: the address. The node should listen there, and cannot now.
  LISTEN_ADDRESS,
  /// Subject: the bridge. Its failover would have to use a link that Corosync depends on.
  COROSYNC_PATH,
  /// Subject: the node. Configured, and never seen.
  NODE_UNSEEN,
  /// Subject: the node. It was there and went without a goodbye, or is a voter that stays stopped.
  NODE_LOST,
  /// Subject: the node. One of the two refuses the other: certificate, name, version.
  PEER_REFUSED,
  /// Subject: `directory`. The map of NICs may be out of date.
  DIRECTORY_STALE,
  /// Subject: `directory`. The node cannot read or write its log of owners, so it does not vote.
  DIRECTORY_LOG,
  /// Subject: the file. It expires soon, or has.
  CERTIFICATE,
  /// Subject: the file. A new certificate cannot be used, and the old one stays in use.
  CERTIFICATE_REFUSED,
  /// Subject: the socket's path. It could not be opened.
  CONTROL_SOCKET,
  /// Subject: the part of the configuration that is not in force.
  CONFIG,
  /// Subject: `files`. Nearly as many are open as allowed.
  FILES,
  /// Subject: `heap`. Nearly all is used.
  MEMORY,
  /// Subject: the NIC. More unknown unicast arrives than is passed on to other nodes.
  UNKNOWN_UNICAST,
  /// Subject: the bond. In mode 802.3ad, members have carrier and hear no LACP.
  LACP_NO_PARTNER,
  /// Subject: the NIC. Guests that should reach its host through it do not.
  HOST_UNREACHABLE,
  /// Subject: the guest. It uses more MAC addresses than are kept for it.
  STATIONS_FULL,
  /// Subject: the bridge. No other NIC could take over from its uplink.
  BRIDGE_UNPROTECTED,
  /// Subject: `BRIDGE/DEVICE`. An interface uses the bridge's uplink and does not fail over.
  INTERFACE_UNPROTECTED,
  /// Subject: the bridge. It forwards through another NIC than its uplink.
  BRIDGE_FAILED_OVER,
  /// Subject: the bond or bridge. Its members have carrier, but none reaches the LAN.
  LAN_UNREACHABLE,
  /// Subject: the bond or bridge. The node cannot tell whether the member in use reaches the LAN.
  LAN_UNCONFIRMED,
  /// Subject: the bridge. The LAN answers through its uplink, but the default gateway does not.
  GATEWAY_SILENT,
  /// Subject: the bond's member. It loses frames.
  MEMBER_LOSSY,
  /// Subject: a name in the fabric's `exclude`. The host has no such interface.
  EXCLUDED_MISSING,
  /// Subject: the node. Two machines have its identity, and the second is kept out.
  DUPLICATE_NODE,
  /// Subject: the lent NIC and the borrower, `alpha/lan beta`. The lender keeps dropping its
  /// frames.
  LENDER_DROPS,
  /// Subject: the interface. A transparent guest has an added device, but uses the kernel's NIC.
  DRIVER_UNUSED,
  /// Subject: the guest. Anti-spoofing keeps dropping its frames with some MAC addresses.
  GUEST_ADDRESS,
  /// Subject: the guest. It has a `vlan`, and keeps sending tagged frames.
  GUEST_VLAN,
  /// Subject: the guest. Its driver is ready, but has stopped taking frames.
  GUEST_STALLED,
  /// Subject: the guest or port and the counter, `vm1 tx_drop_exceeds_mtu`. Other lasting drops.
  LASTING_DROPS;

  /// Its name in JSON and metrics.
  public String text() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
