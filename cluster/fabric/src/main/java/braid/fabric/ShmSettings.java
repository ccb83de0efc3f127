package braid.fabric;

import java.nio.file.Path;
import java.util.Map;

/// Memory that this node shares with others.
///
/// @param file      is mapped; made if it does not exist
/// @param coherent  the operator says that all hosts which map it see each other's writes at once;
///                  not needed for a file in this host's own memory
/// @param transport to nodes that `peers` does not name
/// @param peers     by the names of nodes; the node that begins a session decides, and the other
///                  one can only insist on TCP
public record ShmSettings(
    Path file, boolean coherent, PeerTransport transport, Map<String, PeerTransport> peers) {
  /// Copies the map.
  public ShmSettings {
    peers = Map.copyOf(peers);
  }

  /// What carries frames to that node.
  PeerTransport to(String node) {
    return peers.getOrDefault(node, transport);
  }
}
