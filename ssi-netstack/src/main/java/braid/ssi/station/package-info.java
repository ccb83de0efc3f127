/// The stations on this side of a switch or bond, and how the LAN learns where they are.
///
/// **Reading order**: [StationTable] (which MAC is behind which port, per VLAN), [PortStations]
/// (one port's part of it), [StationAnnouncer] (what is sent after a failover).
package braid.ssi.station;
