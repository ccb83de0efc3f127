/// Failovers on purpose: [Drill] makes each standby member the active one in turn, and a
/// [GatewayProbe] asks a host of the LAN the way that real frames take.
///
/// [StandbyChecks] tests the standby members of protected bridges all the time without a failover,
/// by IP packets that a [MemberCheck] sends through the member to the bridge's own uplink and back.
package braid.daemon.diagnosis.drill;
