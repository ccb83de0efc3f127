/// The queues of a NIC or a `tap` guest, each on a worker of its own.
///
/// ```
///   switch ── SpreadUplink ─┬─ queue 0                   the first worker
///                           ├─ FrameChannel ══ queue 1   the second
///                           └─ …
/// ```
/// [InterfaceQueues] makes and ends them, [QueueDescriptors] hands them to another process, and
/// [SendLimitControl] sets how much they leave in the kernel, by a limit or by a [PacingRate].
package braid.daemon.nic.queues;
