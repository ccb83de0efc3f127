/// The load of the ports and paths that a pooling bond may borrow.
///
/// A bond asks only while it is busy, so an idle node measures nothing. [LocalLoad] serves a NIC of
/// this node. [RemoteLoad] asks another node's [LoadReporter] with a [LoadMessage]. Both ends read
/// the kernel's counters through a [NicMeter], so the host's own traffic counts too.
package braid.daemon.nic.load;
