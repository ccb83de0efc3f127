package braid.vm.wiring;

import braid.vm.Lan;
import braid.vm.Namespace;
import braid.vm.Testbed;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// How the hosts of a cluster are wired. Each has one cable to the LAN, where its default route
/// leads; most have a second link to the other hosts.
public enum Topology {
  /// Nothing but the LAN.
  ONE_NIC,
  /// A second switch joins the hosts.
  CLUSTER_SWITCH,
  /// A direct cable between each two hosts, each with a subnet of its own.
  TRIANGLE,
  /// As [#CLUSTER_SWITCH], with the LAN's NIC in a bridge that has the host's address.
  BRIDGE,
  /// As [#CLUSTER_SWITCH], with the cluster network at the first interface.
  CLUSTER_FIRST,
  /// Two hosts and a direct cable.
  TWO_HOSTS;

  /// The address of the LAN's switch, which is the hosts' default gateway.
  public static final String GATEWAY = "10.77.0.1";

  /// The address on the LAN that demos and benchmarks give their guest.
  public static final String GUEST = "10.77.0.2";

  /// That guest's MAC address, whichever uplink it uses.
  public static final String GUEST_MAC = "02:00:00:00:77:01";

  private static final List<String> NAMES = List.of("alpha", "beta", "gamma");

  /// Its name on a command line: `one-nic`.
  public String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /// The one with that [#label].
  ///
  /// @throws IllegalArgumentException if there is none
  public static Topology labelled(String label) {
    return Arrays.stream(values())
        .filter(topology -> topology.label().equals(label))
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("unknown wiring '" + label + "'"));
  }

  /// The hosts reach each other without the LAN.
  public boolean hasSecondLink() {
    return this != ONE_NIC;
  }

  boolean hasClusterSwitch() {
    return this == CLUSTER_SWITCH || this == BRIDGE || this == CLUSTER_FIRST;
  }

  /// The interface with the cable to the LAN, on every host.
  public String lanNic() {
    return this == CLUSTER_FIRST ? "eth1" : "eth0";
  }

  /// The interface of the first host's second link to the second host, if [#hasSecondLink].
  public String clusterNic() {
    return this == CLUSTER_FIRST ? "eth0" : "eth1";
  }

  /// The port of a switch that leads to a host.
  public static String port(Machine host) {
    return "to-" + host.name();
  }

  /// Makes the hosts, with their cables, addresses and routes.
  ///
  /// @param cluster the second switch, if [#hasClusterSwitch]
  List<Machine> wire(Testbed testbed, Lan lan, @Nullable Lan cluster) {
    List<Machine> hosts =
        NAMES.stream().limit(this == TWO_HOSTS ? 2 : 3).map(n -> new Machine(testbed, n)).toList();
    // Interfaces are numbered in the order in which they are made.
    if (cluster != null && this == CLUSTER_FIRST) {
      connectToCluster(hosts, cluster);
    }
    for (int i = 0; i < hosts.size(); i++) {
      connectToLan(hosts.get(i), lan, "10.77.0." + (11 + i) + "/24");
    }
    if (cluster != null && this != CLUSTER_FIRST) {
      connectToCluster(hosts, cluster);
    } else if (this == TRIANGLE || this == TWO_HOSTS) {
      directCables(hosts);
    }
    return hosts;
  }

  private void connectToLan(Machine host, Lan lan, String address) {
    Namespace network = host.network();
    lan.attach(port(host), network, lanNic());
    if (this == BRIDGE) {
      network.ip("link", "add", "vmbr0", "up", "type", "bridge", "forward_delay", "0");
      // As systemd does. Otherwise the bridge has no address once its only port is gone.
      network.ip(
          "link", "set", "vmbr0", "address", "02:00:00:00:b0:0" + NAMES.indexOf(host.name()));
      network.ip("link", "set", lanNic(), "master", "vmbr0");
    }
    network.address(this == BRIDGE ? "vmbr0" : lanNic(), address);
    network.ip("route", "add", "default", "via", GATEWAY);
  }

  private void connectToCluster(List<Machine> hosts, Lan cluster) {
    for (int i = 0; i < hosts.size(); i++) {
      Machine host = hosts.get(i);
      cluster.attach(port(host), host.network(), clusterNic());
      host.network().address(clusterNic(), "10.78.0." + (11 + i) + "/24");
    }
  }

  /// Each host has eth1 and eth2 to the others, in their order.
  private static void directCables(List<Machine> hosts) {
    for (int a = 0; a < hosts.size(); a++) {
      for (int b = a + 1; b < hosts.size(); b++) {
        Namespace first = hosts.get(a).network();
        Namespace second = hosts.get(b).network();
        String subnet = "10.79." + (a + b) + ".";
        first.veth("eth" + b, second, "eth" + (a + 1));
        first.address("eth" + b, subnet + "1/30");
        second.address("eth" + (a + 1), subnet + "2/30");
      }
    }
  }
}
