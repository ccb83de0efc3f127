/// Between a running node and its operators: requests, events, and the socket.
///
/// ```
///   braid status ── ControlClient ══ Unix socket ══ ControlServer ── NodeControl ── the node
///   Prometheus ──────────── HTTP on loopback ────── MetricsServer ──┘     │
///   braid events ◄─ EventHub ◄── the node's threads     CaptureRing ◄─ CapturePort ◄─ frames
/// ```
/// **Reading order**: [NodeControl] (the operations), [NodeView] (the state), [NodeEvent] and
/// [EventHub] (the events).
///
/// **Threads**: everything here runs beside the workers. Nothing waits on a worker's thread, and a
/// client that does not read its socket, events or capture loses only its own data.
package braid.control;
