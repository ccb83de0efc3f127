/// Frames between guests and the host whose interface a `packet` NIC shares.
///
/// A LAN switch does not send a frame back out of the port where it came in, so the node does that
/// itself. [HostPath] is the data path and [HostAccess] sets it up; [Stations] are the guests whose
/// frames the node's packet socket copies from what the host sends. [UpperStations] keeps the
/// frames of the host's own containers and machines from the guests.
package braid.daemon.nic.hostpath;
