/// JGroups' TCP transport over every path between two nodes.
///
/// JGroups knows a node by one address, its *identity*: `bind` of the directory. This package keeps
/// that, and changes only where connections are made and accepted.
///
/// **Reading order**: [MultipathTransport] (when a connection is made or replaced), [PathRace]
/// (which address), [PathHandshake] and [AddressBook] (how addresses become known), [PathListener]
/// and [PathSocket] (what JGroups is given), [DuplicateCheck] (two machines with one identity).
///
/// **Threads**: JGroups' own, and a virtual thread for each handshake.
@org.jspecify.annotations.NullMarked
package braid.directory.transport;
