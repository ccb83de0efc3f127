/// Decides which source addresses a guest may use when its configuration names none.
///
/// A [GuardPort] stands between each guest and its switch port. It asks the guest's
/// [SourceAddresses] about every new source address, which checks it against the node's
/// [NodeAddresses] and the [LanStations] of the switch. An accepted address is given to the switch
/// port, which then checks every frame as it does for a configured address.
///
/// **Thread**: the switches' worker, except where a method names another.
package braid.ssi.guard;
