package braid.fabric;

import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/// An event of a connection with another node.
///
/// @param kind   what happened
/// @param node   the peer's name, or its address while the name is not proven
/// @param user   the session's user (a bond's name), empty while unknown
/// @param nic    the NIC, empty while unknown
/// @param detail one line for people: the cause and, where there is one, the remedy
/// @param shared frames go through memory that both nodes map; only known when they begin to
/// @param address the peer's end of the path in use; null when unknown, and on the end that answers
public record FabricEvent(
    Kind kind,
    String node,
    String user,
    String nic,
    String detail,
    boolean shared,
    @Nullable InetSocketAddress address) {
  /// Without the path's address.
  public FabricEvent(
      Kind kind, String node, String user, String nic, String detail, boolean shared) {
    this(kind, node, user, nic, detail, shared, null);
  }

  /// Not of shared memory.
  public FabricEvent(Kind kind, String node, String user, String nic, String detail) {
    this(kind, node, user, nic, detail, false);
  }

  /// What can happen. The first four faults look alike to traffic, but need different remedies.
  public enum Kind {
    /// The session is established (again).
    CONNECTED,
    /// No process listens there, or no route leads there.
    UNREACHABLE,
    /// One of the two ends refused the other: certificate, name, version, unknown NIC.
    REFUSED,
    /// The peer sent a goodbye.
    PEER_CLOSED,
    /// The connection was cut: reset, or closed without a goodbye, as when a process is killed.
    LOST,
    /// The connection is open but silent: the peer hangs, or the network drops everything.
    HUNG,
    /// The socket takes no more: the network or the peer is slower than our traffic.
    BLOCKED,
    /// The socket takes bytes again.
    UNBLOCKED,
    /// The peer broke the protocol; the connection was ended.
    MISBEHAVED,
    /// A newer session of the same user replaced this one.
    REPLACED,
    /// Unacknowledged frames were dropped, or a session was closed whose user did not return.
    EXPIRED
  }
}
