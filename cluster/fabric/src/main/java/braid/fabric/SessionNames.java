package braid.fabric;

import org.jspecify.annotations.Nullable;

/// The names in a session.
///
/// @param peer the other node
/// @param user the user of the NIC
/// @param nic  the NIC
/// @param dial begins an attempt to connect; null on the end that answers
/// @param paths to the peer; null on the end that answers, and with a dialer for one path
record SessionNames(
    String peer, String user, String nic, @Nullable Runnable dial, @Nullable PathSet paths) {
  SessionNames(String peer, String user, String nic, @Nullable Runnable dial) {
    this(peer, user, nic, dial, null);
  }

  /// Something happened to the session.
  ///
  /// @param shared it goes through shared memory
  FabricEvent event(FabricEvent.Kind kind, String detail, boolean shared) {
    return new FabricEvent(
        kind, peer, user, nic, detail, shared, paths == null ? null : paths.address());
  }
}
