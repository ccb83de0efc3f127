/// Drivers in user space, above all of virtio-net: a device becomes a [braid.port.Port].
///
/// **Reading order**: [VirtioNetPort] (the life of a driver: opening, link down, silence), then
/// [ReceiveQueue] and [TransmitQueue] (the states of buffers), [DriverQueues] (the queue pairs),
/// [DeviceSettings] (what goes through the control queue), [VirtioTransport] (the operations of
/// VIRTIO) and its two ways to a device: [VirtioPciTransport] over VFIO, inside a guest, and
/// [VhostUserTransport], where this process is the front-end itself. [DmaMemory] is the memory that
/// devices may access; [VfioNics] takes functions over from the kernel and gives them back.
///
/// [E1000Port] is the driver of another device, an Intel 82574L. Both can read memory of others in
/// place ([DmaMapping], [FramePlaces]): a node drives the NICs of its host with them.
///
/// **Threads**: everything is set up on a control thread; then a port and its transport belong to
/// one worker.
///
/// **Trust**: the device may be hostile. It can lose, delay or forge its own frames, and read and
/// write DMA memory; it cannot make this process fail.
///
/// **Never** here: copies of frames that lie in DMA memory, allocation per frame, knowledge of
/// bonds or TAPs. [braid.guest.ssi.SsiStack] makes one port of several devices.
package braid.guest;
