/// Makes devices the members of a bond, for the library's stack, the service and `braid guest`.
///
/// ```
///   Bond ── Hooks.add ── NamedPort ── ViewClientPort ── Hooks.wrap ── the driver's port
/// ```
/// **Reading order**: [Members] (all devices, and the hooks of the bond's owner), [Device] (the
/// name, address and rank of one), [VirtioDriver] (opening and closing it), [ClusterNics] (the
/// merged lists of NICs).
///
/// **Threads**: one control thread at a time, which waits for the worker.
package braid.guest.member;
