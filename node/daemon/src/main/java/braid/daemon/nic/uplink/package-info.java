/// The NICs of this node ([NicUnit]), and how they are attached to the host's interfaces and
/// bridges ([NicInterfaces]).
package braid.daemon.nic.uplink;
