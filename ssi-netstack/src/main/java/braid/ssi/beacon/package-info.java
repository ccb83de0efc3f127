/// Beacons: NICs probe each other across the LAN, to find which of them share a segment, whether a
/// port forwards, and which MTU and VLANs it carries.
///
/// Each NIC has a [BeaconMonitor], which probes a few other NICs ([PeerTable]) and one host of the
/// LAN ([TieBreaker]), its *witnesses*. From their replies follow its [Reach] and its [Segment]. A
/// [BeaconFilter] keeps beacons away from the NIC's users, and tells the monitor when it is busy.
///
/// A monitor only reports. For each bond, [GatewayComparison], [HomeLan] and [MemberRanking]
/// compare the reports of its members, on whichever node those are.
///
/// **Thread**: the worker for monitors and ports. Times are in nanoseconds.
package braid.ssi.beacon;
