/// The kit's own virtio-net driver and vhost-user front-end: slow, and as correct as the
/// specification asks for.
///
/// **Reading order**: [Setup] (what to ask for), [NetDriver] (a session), [Virtqueue] with
/// [SplitVirtqueue] and [PackedVirtqueue], [DriverMemory]; [Ends] joins two drivers through the
/// device under test, or a driver and a [TapEndpoint]. [QueueTraffic] keeps one queue of any
/// [QueueKind] busy. A [Gateway] has no far end, and its replies stand in for one.
///
/// **Threads**: a driver belongs to one. **Never**: a fault of its own; those are in
/// [braid.tck.hostile].
package braid.tck.driver;
