/// What a pooling bond and its node tell each other.
///
/// The node supplies each member's [PortLoad] through [Pooling]. For a guest's own bond it takes
/// the other guests into account ([SharedLoad]), and leaves out their rates ([LoadFlags]).
/// [AliasAddress] computes the MAC addresses that the hosts use on further members. The policy is
/// in `braid.ssi.placement`.
package braid.ssi.pool;
