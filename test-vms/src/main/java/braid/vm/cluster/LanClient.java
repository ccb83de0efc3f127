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

  /// Gives it an IPv6 address in `fd77::/64`, and returns that: `fd77::21` for 10.77.0.21.
  public String enableIpv6() {
    String address6 = "fd77::" + address.substring(Rig.NETWORK.length());
    // With its path, because the shell of the QEMU guests would take BusyBox's.
    check(
        "set -- $(/bin/ip -o address show to %s); /bin/ip address replace %s/64 dev $2 nodad"
            .formatted(address, address6));
    return address6;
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
