/// Beacons: NICs probe each other across the LAN, to find which of them share a segment, whether a
/// port forwards, and which MTU and VLANs it carries.
///
/// Each NIC has a [BeaconMonitor], which probes a few other NICs ([PeerTable]) and a few hosts of
/// the LAN ([HostWitnesses]), its *witnesses*. It finds its [Segment] from their replies, and
/// counts the lost ones ([LossMeter]). [Congestion] tells a full port from a dead one. A
/// [BeaconFilter] keeps beacons away from the NIC's users, and tells the monitor when it is busy.
///
/// A monitor only gathers evidence. The rules that judge it are in `braid.ssi.plan`.
///
/// **Thread**: the worker for monitors and ports. Times are in nanoseconds.
package braid.ssi.beacon;
