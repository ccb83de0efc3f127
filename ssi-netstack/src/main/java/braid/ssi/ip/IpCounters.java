package braid.ssi.ip;

import braid.port.Counter;
import braid.port.PortCounters;

/// The host's counters, among those of its port.
final class IpCounters {
  /// Frames for other hosts or protocols, which are usual on a LAN.
  final Counter ignored;

  final Counter invalid;
  final Counter fragment;
  final Counter conflict;
  final Counter socketFull;
  final Counter unresolved;
  final Counter noRoute;
  final Counter noRoom;
  final Counter tooLong;

  IpCounters(PortCounters port) {
    ignored = port.shared("rx_ip_ignored");
    invalid = port.shared("rx_drop_ip_invalid");
    fragment = port.shared("rx_drop_ip_fragment");
    conflict = port.shared("rx_drop_ip_conflict");
    socketFull = port.shared("rx_drop_ip_socket_full");
    unresolved = port.shared("tx_drop_ip_unresolved");
    noRoute = port.shared("tx_drop_ip_no_route");
    noRoom = port.shared("tx_drop_ip_no_room");
    tooLong = port.shared("tx_drop_ip_too_long");
  }
}
