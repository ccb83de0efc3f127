/// Physical NICs as ports.
///
/// A [KernelPort] works over a TAP that shares a bridge with the physical interface, a packet
/// socket on it, or a macvtap. Frames go through io_uring with their virtio_net_hdr, so that the
/// kernel does checksums and segmentation. An [XdpPort] exchanges frames with the driver by rings
/// in shared memory, and does both itself.
///
/// **Threads**: a port belongs to one worker.
package braid.nic;
