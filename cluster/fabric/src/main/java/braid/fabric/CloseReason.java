package braid.fabric;

/// Why a connection, or the attempt to make one, ended below the protocol.
///
/// @param kind   UNREACHABLE, REFUSED, LOST or PEER_CLOSED
/// @param detail one line for people, with the remedy if there is one
public record CloseReason(FabricEvent.Kind kind, String detail) {
  /// This end does not want it any more.
  static final CloseReason GIVEN_UP =
      new CloseReason(FabricEvent.Kind.LOST, "given up by this end");

  /// The socket has ended, and no record has said why.
  static final CloseReason NO_GOODBYE =
      new CloseReason(
          FabricEvent.Kind.LOST,
          "the peer closed without a goodbye: its process ended, or was killed");
}
