/// What a pooling bond and its node tell each other.
///
/// The node supplies each member's [PortLoad] through [Pooling]. [AliasAddress] computes the MAC
/// addresses that the hosts use on further members. The policy is in `braid.ssi.placement`.
package braid.ssi.pool;
