package braid.fabric;

/// Connects the sessions of one NIC of ours to it. All calls on the worker.
public interface SessionHandler {
  /// A user on another node begins a session. The handler joins `session` with the NIC (a cable, a
  /// switch) and sets the NIC's state by [FabricPort#announce], if possible before it returns, so
  /// that the greeting contains it.
  void opened(FabricPort session, PeerInfo peer);

  /// The session is over: the peer ended it, replaced it, or did not come back in time. Take the
  /// port out; frames of it that are still held stay valid until released.
  ///
  /// @param reason one clause, for people
  void closed(FabricPort session, PeerInfo peer, String reason);
}
