/// NICs and the interfaces on top of them. Exported only to the daemon.
///
/// **Reading order**: [PhysicalLinks] (which interfaces end at a NIC), [VlanDevices] (creating
/// VLAN devices), [NicBacklog] (the frames that wait to leave a NIC).
///
/// **Threads**: control threads only, because a call may wait for the kernel.
package braid.kernel.link;
