/// Front-ends and their sessions: the vhost-user protocol from the first message to the hang-up.
///
/// **Reading order**: [VhostUserEndpoint] (front-ends come and go), [VhostUserSession] (messages),
/// [GuestRings] with [Vring] (what a session changes on the worker), [BackendChannel] (our requests
/// to the front-end), [FrontEndLog] (where it wants to find the pages that we wrote),
/// [MemoryFaults] (whose memory went away).
///
/// **What a session keeps.** A *stop* is GET_VRING_BASE. A *reset* is SET_STATUS 0 or RESET_DEVICE,
/// and stops all rings; without STATUS the next SET_FEATURES is the only sign of one. A *reconnect*
/// is a new session, which inherits nothing but what the table names. In a *takeover* the old
/// process tells the new one ([SessionReplay]). New state needs a row here, and a test in
/// `SessionStateTest` and `SessionTakeoverTest`.
///
/// | state | stop | reset | reconnect | takeover |
/// |---|---|---|---|---|
/// | features, protocol features | kept | kept | discarded | told |
/// | memory table, back-end channel | kept | kept | discarded | told |
/// | status | kept | 0 | 0 | told |
/// | NEEDS_RESET | kept | cleared | cleared | found again |
/// | ring's size, addresses, enabling | kept | kept (1) | discarded | told |
/// | ring's call and error descriptors | kept | kept (1) | discarded | told |
/// | ring's position | kept | kept (1) | 0 | told (2) |
/// | ring's kick descriptor | unused | unused | discarded | told if in use |
/// | IOMMU translations, open requests | discarded (3) | discarded | discarded | asked for again |
/// | control commands (4) | kept | discarded | discarded | repeated (5) |
/// | MTU | kept | kept | the device's | told |
/// | request to announce | kept | discarded | discarded | discarded |
/// | frames taken from the guest | drained (6) | drained (6) | not resent (7) | drained (6) |
/// | frames that wait for the guest | dropped | dropped | dropped | dropped |
/// | dirty log, post-copy state | kept | kept | discarded | refused (8) |
///
/// 1. RESET_DEVICE discards it. SET_STATUS 0 does not, because GET_VRING_BASE may follow.
/// 2. The position of a stopped ring is told too.
/// 3. They go when the last ring stops. Front-ends send no invalidations to a stopped device, so
///    the guest may free those pages at once.
/// 4. These are the address, filters, offloads, steering and coalescing that the driver has set.
/// 5. They are repeated when the control queue starts, unless a reset comes first.
/// 6. Those that do not come back in time are taken again after the next start ([GuestRings]).
/// 7. [braid.host.SentLedger] records which frames were sent.
/// 8. There is no takeover during a migration.
///
/// **Threads**: each socket has one control thread, and one more for requests to the front-end,
/// which may have to wait.
package braid.host.session;
