/// The kit's own vhost-user-net device: slow and careful, made from the specifications alone.
///
/// It is judged by the kit's tests before any other device is, and it is the other side when the
/// kit judges a driver.
///
/// **Reading order**: [ReferenceDevice], [BackEnd] (a session), [GuestMap] (its memory),
/// [DeviceRing] with [SplitDeviceRing] and [PackedDeviceRing], [NetCard] (what a network device
/// does), [Cutting]. For drivers: [DriverJudge], [GuestRun] (its boots and offers), [JudgedBoot],
/// [Phase], [ProbeTraffic], [KickWatch].
///
/// **Threads**: one for messages and one for rings, with one lock. **Never**: speed.
package braid.tck.device;
