/// The device side of vhost-user-net: what `braid node` shows to a guest. This package is the data
/// path; `session` speaks the vhost-user protocol, `memory` knows the guest's addresses.
///
/// **Reading order**: [SpreadDevice] and [VhostNetDevice] (what a session talks to), [QueuePair]
/// (the port), [GuestTransmitQueue] (frames that the guest sends), [ReceivePath] and
/// [GuestReceiveQueue] (frames for the guest), [ControlQueue] and [ControlCommands] (what the
/// guest's driver sets), [ReceiveFilter], [CpuThrottle] (what a guest pays for expensive work),
/// [SentLedger] (what the next process must not send again).
///
/// **Threads**: the data path is the worker's. A session changes it only by commands on the worker.
///
/// **Trust**: guest and front-end are hostile. Their memory is read once, then checked, then used;
/// a violation ends only their own ring or session, with a counter and one log line.
///
/// **Never** in this module: knowledge of bonds, uplinks or other nodes.
package braid.host;
