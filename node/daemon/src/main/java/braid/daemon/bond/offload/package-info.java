/// Lets the kernel forward the frames of a `tap` guest whose NIC is a kernel interface of the same
/// host. The node still decides: the tc filters select only stations that its switches have
/// accepted, and everything else passes the worker as before.
///
/// [KernelOffload] is the entry. [RouteFinder] works out on the control thread which interfaces
/// each guest could use, [Forwarding] reads on the worker which of them it uses now, and
/// [GuestRedirects] and [SocketFilters] apply that. docs/offload.md describes the behaviour.
@org.jspecify.annotations.NullMarked
package braid.daemon.bond.offload;
