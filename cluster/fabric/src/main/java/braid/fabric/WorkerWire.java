package braid.fabric;

/// Carries the bytes of a [Connection] on the worker, in place of an I/O thread.
///
/// **Thread**: the worker's; [#over] any.
sealed interface WorkerWire permits SharedWire, SocketWire {
  /// The worker takes it over: from now on calls of the session come here.
  void begin();

  /// Moves bytes both ways.
  ///
  /// @return true when some moved
  boolean turn();

  /// Before the worker sleeps: sees to it that it will be woken.
  ///
  /// @return true when there is something to do after all
  boolean arm();

  /// When [#turn] must be called again even if nothing arrives.
  long deadline();

  /// An I/O thread has seen the peer go: the wire ends when it has delivered what came before.
  void over(CloseReason why);

  /// Gives the connection up; does nothing the second time.
  void end(CloseReason why);

  /// It is over, and nothing here will be called again.
  boolean ended();
}
