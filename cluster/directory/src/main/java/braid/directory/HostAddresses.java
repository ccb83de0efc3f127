package braid.directory;

import java.net.InetAddress;
import java.util.List;

/// The network of a host whose directory uses every path to the other nodes. Called on any thread,
/// often: the methods must not wait.
public interface HostAddresses {
  /// The addresses at which the directory is to listen now, that of [ClusterSettings#bind] among
  /// them as long as the host has it.
  List<InetAddress> listening();

  /// Whether a further address of another node is worth trying: a link of this host leads there,
  /// and this host does not have the same address itself.
  boolean leadsTo(InetAddress address);
}
