package braid.bench;

import braid.vm.Namespace;
import braid.vm.wiring.DefaultCluster;
import braid.vm.wiring.Machine;
import braid.vm.wiring.Topology;

/// Gives a veth the rate of a physical link, by a token bucket with a FIFO.
final class ShapedLink {
  /// About the buffer of a switch port.
  private static final int QUEUE_MILLIS = 5;

  private ShapedLink() {}

  /// Sets the rate of a cable in both directions, in place of any earlier one.
  static void cable(Namespace one, String oneEnd, Namespace other, String otherEnd, int mbps) {
    sender(one, oneEnd, mbps, QUEUE_MILLIS);
    sender(other, otherEnd, mbps, QUEUE_MILLIS);
  }

  /// Sets the rate of each host's cable to the LAN.
  static void lanCables(DefaultCluster cluster, int mbps) {
    String nic = cluster.topology().lanNic();
    for (Machine host : cluster.hosts()) {
      cable(host.network(), nic, cluster.lan().namespace(), Topology.port(host), mbps);
    }
  }

  /// Sets the rate of each host's cable to the cluster's own switch.
  static void secondLinks(DefaultCluster cluster, int mbps) {
    for (Machine host : cluster.hosts()) {
      cable(host.network(), "eth1", cluster.clusterSwitch().namespace(), Topology.port(host), mbps);
    }
  }

  /// As [#lanCables], for a rate so low that the bucket of [#sender] would add a long queue. This FIFO
  /// holds 20 ms and one bucket of 32 kB.
  static void slowLanCables(DefaultCluster cluster, int mbps) {
    for (Machine host : cluster.hosts()) {
      shape(host.network(), cluster.topology().lanNic(), mbps, 32, 20);
      shape(cluster.lan().namespace(), Topology.port(host), mbps, 32, 20);
    }
  }

  /// Sets the rate at which an interface sends, and the length of its queue.
  static void sender(Namespace space, String link, int mbps, int queueMillis) {
    shape(space, link, mbps, 256, queueMillis);
  }

  private static void shape(
      Namespace space, String link, int mbps, int kilobytes, int queueMillis) {
    space.run(
        "tc qdisc replace dev %s root tbf rate %dmbit burst %dkb latency %dms"
            .formatted(link, mbps, kilobytes, queueMillis)
            .split(" ", -1));
  }
}
