/// The list of cluster NICs that a node shows to a guest's front-end.
///
/// The guest asks once a second ([ViewClientPort]). The node answers if the guest's configuration
/// allows it, and sends changes at once for as long as the guest keeps asking ([ViewPort]). The
/// list ([NicList]) travels in fragments of loopback messages of the continuity check
/// ([ViewMessage], [ViewReader]).
///
/// A guest whose bond pools asks in the same way for the load of the NIC behind each device.
///
/// A request for the list changes nothing in the node. Neither side trusts the other's frames.
package braid.ssi.view;
