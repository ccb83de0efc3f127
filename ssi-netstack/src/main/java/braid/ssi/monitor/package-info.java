/// Checks which members still reach the network.
///
/// Three checks, from near to far: the carrier; a continuity check in band between a guest's bond
/// and the node behind the member ([Continuity], IEEE 802.1Q); a host beyond the NIC that must
/// answer ([ArpTarget], [NsTarget]).
///
/// **Why 802.1Q's continuity check** and not BFD: it is one Ethernet frame to a reserved group
/// address that no bridge forwards, and needs no IP addresses, which guest and node do not share.
/// Its interface status field reports a dead uplink to the guest in the same frame.
///
/// **Reading order**: [PeriodicCheck] (when silence becomes loss), [Mep] and [MepPort] (both ends
/// of the continuity check), [TargetProbe] and [TargetWatch] (a target is probed once for all
/// bonds), [EarlyLoss], [ProbedHost] and [ArpSender] (a probe's VLAN and sender address),
/// [ArpLimiter] (the rate on a NIC), [LoadTrial] (before traffic moves to another node).
package braid.ssi.monitor;
