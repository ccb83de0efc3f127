package braid.ssi.pool;

/// The node's access to the pooling of one bond. Only the bond's worker may call it.
public interface Pooling {
  /// Sets the source of a member's load; without one it is [PortLoad#UNREPORTED]. Does nothing if
  /// the bond has no such member.
  void watch(String member, LoadSource source);

  /// Returns the source of a member's load; that of an unknown member is [PortLoad#UNREPORTED].
  LoadSource source(String member);

  /// Says in a sentence why a member is used or not; empty if the bond does not pool.
  String explain(String member);

  /// Returns all traffic to the active member at once, tells the clients, and borrows nothing for
  /// ten seconds. A process calls this before it ends, because no other knows its clients.
  void suspend();
}
