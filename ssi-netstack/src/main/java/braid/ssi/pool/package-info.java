/// Pooling: when a bond uses further members besides its active one, and for which traffic.
///
/// [Placement] decides for one direction. It assigns each [Demand], a client or a flow, to a
/// [MemberLane], which is one member in that direction, and a [Trial] checks the gain. The node
/// supplies each member's [PortLoad] through [Pooling]. [AliasAddress] computes the MAC addresses
/// that the hosts use on further members.
package braid.ssi.pool;
