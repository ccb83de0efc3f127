/// NICs and the interfaces on top of them. Exported only to the daemon.
///
/// **Reading order**: [PhysicalLinks] (which interfaces end at a NIC), [VlanDevices] (creating
/// VLAN devices), [NicBacklog] (the frames that wait to leave a NIC), [ProbeOutput] and
/// [InterfaceCounter] (what a monitor sees of a NIC's queues).
///
/// **Threads**: the last two suit a worker. The others are for control threads only, because a call
/// may wait for the kernel.
package braid.kernel.link;
