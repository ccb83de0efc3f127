/// Protection of a Linux bridge that the host already has.
///
/// ```
///   VMs, containers, the host ── bridge ─┬─ uplink ── LAN
///                                        ├─ TAP of a NIC: lends and watches the uplink
///                                        └─ standby TAP ── StandbyGate ── bond ── other NICs
/// ```
/// An ordinary bond elects the uplink or another NIC. [BridgeFailover] makes the kernel follow by a
/// [braid.kernel.net.BridgeLease], and [BridgeAnnouncer] the LAN. If the node dies or hangs
/// meanwhile, its [Watchdog] runs [BridgeRecovery]. [BridgeUnit] keeps all this in step with the
/// host.
package braid.daemon.bridge;
