package braid.bench;

import braid.vm.Namespace;
import braid.vm.Testbed;
import braid.vm.demo.OpenVswitch;
import braid.vm.wiring.Topology;
import braid.vm.wiring.UplinkFault;
import java.util.List;

/// The wiring of a [BridgeCluster] with Open vSwitch's RSTP in its place: the LAN's switch is the
/// root, and three hosts' bridges also meet at a cluster switch.
///
/// @param lan       its port [#PORT] leads to the first host
/// @param container on the first host
record RstpRing(Namespace lan, Namespace host, Namespace container, Namespace gateway) {
  static final String PORT = "to0";

  /// Starts it, and waits until it forwards.
  static RstpRing start(Testbed testbed, String address) {
    Namespace lan = testbed.namespace("rstp-lan");
    Namespace cluster = testbed.namespace("rstp-cluster");
    List<String> ports = List.of(PORT, "to1", "to2");
    List<Namespace> hosts = ports.stream().map(port -> testbed.namespace("rstp-" + port)).toList();
    Namespace container = station(testbed, "rstp-container", hosts.getFirst(), address);
    Namespace gateway = station(testbed, "rstp-gateway", lan, Topology.GATEWAY);
    for (int i = 0; i < ports.size(); i++) {
      lan.veth(ports.get(i), hosts.get(i), "eth0");
      cluster.veth(ports.get(i), hosts.get(i), "eth1");
      OpenVswitch.rapidSpanningTree(
          testbed,
          "ovs" + i,
          hosts.get(i),
          4096 * (8 - i),
          List.of("eth0", "eth1"),
          i == 0 ? List.of("edge") : List.of());
    }
    OpenVswitch.rapidSpanningTree(testbed, "ovs-lan", lan, 4096, ports, List.of("edge"));
    OpenVswitch.rapidSpanningTree(testbed, "ovs-cluster", cluster, 4096 * 12, ports, List.of());
    gateway.run("sh", "-c", "until ping -nqc 1 -W 1 \"$0\"; do :; done", address);
    return new RstpRing(lan, hosts.getFirst(), container, gateway);
  }

  private static Namespace station(Testbed testbed, String name, Namespace at, String address) {
    Namespace station = testbed.namespace(name);
    at.veth("edge", station, "eth0");
    station.address("eth0", address + "/24");
    station.run("ethtool", "-K", "eth0", "tx", "off"); // the user-space datapath needs checksums
    return station;
  }

  /// Begins or ends a fault of the first host's uplink: no carrier, or else silence.
  void set(UplinkFault fault, boolean on) {
    if (fault == UplinkFault.CABLE) {
      lan.ip("link", "set", PORT, on ? "down" : "up");
    } else {
      UplinkFault.discard(lan, PORT, on);
      UplinkFault.discard(host, "eth0", on);
    }
  }
}
