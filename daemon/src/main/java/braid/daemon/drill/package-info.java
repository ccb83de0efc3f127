/// Failovers on purpose: [Drill] makes each standby member the active one in turn, and a
/// [GatewayProbe] asks a host of the LAN the way that real frames take.
package braid.daemon.drill;
