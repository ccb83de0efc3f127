/// What to tell a virtual machine monitor (VMM) so that a guest uses the node's device: the one
/// source of it for `braid guest-config`, the output of `braid node`, and the documents.
///
/// **Reading order**: [GuestDevice] (what is to be connected), [Qemu] (which options the QEMU of
/// this host takes), [Vmm] (the text for each), `FrontEndMachine` (what a guest that runs
/// the front-end needs besides).
///
/// Pure, except [Qemu#ask]. Nothing here may load the kernel bindings: a command uses it too.
package braid.daemon.vmm;
