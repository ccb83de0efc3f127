/// Many ports share one uplink: guests share a bond; this node's bond and those of other nodes
/// share a NIC.
///
/// **Reading order**: [Switch], [SwitchPort] (one port of it, with queue and limits),
/// [IngressFilter] and [SourceGuard] (what may come in), and [braid.ssi.station] (which
/// address is where).
package braid.ssi.vswitch;
