package braid.vm.cluster;

import braid.vm.Namespace;
import braid.vm.TestbedException;
import braid.vm.exec.Launcher;
import org.jspecify.annotations.Nullable;

/// A computer on the LAN that runs no Braid: the gateway, or one of [TestCluster#addClient]. It has
/// `ping`, `ip`, `iperf3` and BusyBox, and serves iperf3 on that program's usual port.
public final class LanClient extends Computer {
  private final String address;
  private final @Nullable Namespace network;

  LanClient(String name, String address, Launcher launcher, @Nullable Namespace network) {
    super(name, launcher);
    this.address = address;
    this.network = network;
  }

  @Override
  public String address() {
    return address;
  }

  /// Returns its network namespace. That of the gateway also holds the LAN's switch.
  ///
  /// @throws TestbedException with [ClusterWiring#SOCKETS]
  public Namespace network() {
    if (network == null) {
      throw Rig.needsNamespaces("the network namespace of " + name());
    }
    return network;
  }
}
