/// The bonds of this node ([BondUnit]), their members, and which NICs become members
/// ([MemberSelection]).
package braid.daemon.bond;
