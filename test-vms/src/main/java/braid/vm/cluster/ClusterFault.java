package braid.vm.cluster;

/// A fault of one host, which lasts until it is closed. Faults may overlap, and end in any order.
/// It belongs to the cluster's thread.
public final class ClusterFault implements AutoCloseable {
  /// What can go wrong with a host. Later releases may add kinds.
  public enum Kind {
    /// The cable to the LAN is pulled, so the NIC has no carrier.
    CABLE_PULLED("its cable is pulled"),
    /// The LAN's switch port keeps its carrier, and drops all frames.
    PORT_SILENT("its switch port drops all frames"),
    /// The link to the other hosts drops all frames. It needs [ClusterWiring#NAMESPACES].
    CLUSTER_LINK_SILENT("its link to the other hosts drops all frames"),
    /// The node gets SIGKILL. The repair starts it, and waits until it serves.
    NODE_KILLED("its node is killed"),
    /// The host loses power. The repair boots it, and waits until its node serves. With
    /// [ClusterWiring#SOCKETS] the other nodes see its connections close, and otherwise nothing.
    POWER_OFF("it is off"),
    /// An operator drains the NIC. This ends by itself if the node does.
    NIC_DRAINED("its NIC is drained"),
    /// An operator removes the NIC, and the repair reloads the configuration, which also undoes
    /// changes that were not saved. This ends by itself if the node does.
    NIC_REMOVED("its NIC is removed");

    private final String state;

    Kind(String state) {
      this.state = state;
    }
  }

  private final ClusterHost host;
  private final Kind kind;

  ClusterFault(ClusterHost host, Kind kind) {
    this.host = host;
    this.kind = kind;
  }

  /// Returns the host that has it.
  public ClusterHost host() {
    return host;
  }

  /// Returns what is wrong.
  public Kind kind() {
    return kind;
  }

  /// Repairs it, unless it is over. This does not wait until the bonds use the NIC again;
  /// [TestCluster#awaitAllNics] does. If it fails, the fault stays, and can be closed again.
  @Override
  public void close() {
    host.repair(this);
  }

  /// Returns a text for people, such as `alpha: its cable is pulled`.
  @Override
  public String toString() {
    return host.name() + ": " + kind.state;
  }
}
