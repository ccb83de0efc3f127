package braid.vm;

import static org.assertj.core.api.Assertions.assertThat;

import braid.vm.wiring.DefaultCluster;
import braid.vm.wiring.Machine;
import braid.vm.wiring.Topology;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The unit does not wait for the network. So a node may start before its host has an address, a
/// route or a name service, and has to join its cluster when they come.
@Tag("real")
@Tag("long")
@Tag("clusters")
class EarlyStartTest {
  private static final String NO_NETWORK = "ip address flush eth0; ip address flush eth1";
  private static final String NETWORK =
      """
      ip address add 10.77.0.11/24 dev eth0
      ip address add 10.79.1.1/30 dev eth1
      ip route add default via 10.77.0.1
      """;

  @Test
  void theNodeStartsAloneAndJoinsLater() {
    try (Testbed testbed = Testbed.open(Path.of("target", "logs", "early-start"))) {
      DefaultCluster cluster = DefaultCluster.startFirstHost(testbed, Topology.TWO_HOSTS);
      cluster.joinOthers();
      Machine host = cluster.alpha();

      restart(host, NO_NETWORK);
      host.shell(NETWORK);
      cluster.awaitAllMembers();

      restart(
          host,
          "echo 'hosts: files' >/etc/nsswitch.conf; sed -i s/10.77.0.11/late.test/ "
              + Machine.CONFIGURATION);
      assertThat(host.ask("status").required("conditions").toString()).contains("late.test");
      host.shell("echo 10.77.0.11 late.test >>/etc/hosts");
      cluster.await(
          "a node in its cluster",
          () -> !host.ask("status").required("conditions").toString().contains("not in force"));
      cluster.await(
          "its NIC in the map", () -> cluster.beta().ask("nics").toString().contains("late.test"));
    }
  }

  private static void restart(Machine host, String meanwhile) {
    host.stopNode();
    host.shell(meanwhile);
    host.startNode();
    host.awaitNode();
  }
}
