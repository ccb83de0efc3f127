package braid.fabric;

/// What carries frames to and from another node.
public enum PeerTransport {
  /// Shared memory where both nodes map the same, otherwise TCP.
  AUTO,
  /// Only shared memory: without it there is no session.
  SHM,
  /// Only TCP.
  TCP
}
