/// Between any vhost-user front-end and any back-end: passes their messages on with descriptors,
/// shows each in one line, breaks some on purpose ([Faults]), and can say to another back-end what
/// a front-end has said ([Replay]).
///
/// ```
///   front-end ═══ socket ═══ [Relay] ═══ socket ═══ back-end
///       ╚════════ channel of SET_BACKEND_REQ_FD ═══════╝
/// ```
///
/// **Reading order**: [Relay], [Lane] (one direction), [Message], [MessageText], then [Faults] and
/// [Replay].
///
/// **Threads**: one for each direction of each connection. **Never**: a change to a message that no
/// fault asks for; what is malformed is passed on as it came.
package braid.relay;
