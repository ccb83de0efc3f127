package braid.fabric;

/// Makes connections for a session that may have several attempts under way, one for each path.
@FunctionalInterface
public interface PathDialer {
  /// Receives the result of one attempt: exactly one call, on the worker.
  interface Outcome {
    /// The connection is made; the receiver owns it from now on.
    void dialed(Connection connection);

    /// No connection could be made.
    void failed(CloseReason why);
  }

  /// Begins an attempt to connect to the address of `remote`. Called on the worker; must not block.
  void dial(RemoteNic remote, Outcome outcome);
}
