/// The single-system-image stack for programs: [SsiStack] bonds a guest's virtio-net devices into
/// one [braid.port.Port], and lists the cluster's NICs behind them. docs/library.md teaches it.
///
/// **Threads**: the program's worker owns the port. Any other thread changes the stack, and a
/// thread of the stack reports changes.
package braid.guest.ssi;
