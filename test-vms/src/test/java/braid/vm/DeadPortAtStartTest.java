package braid.vm;

import static org.assertj.core.api.Assertions.assertThat;

import braid.vm.wiring.DefaultCluster;
import braid.vm.wiring.Machine;
import braid.vm.wiring.Topology;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Gamma is on another LAN, whose gateway has the same IP address. Alpha's node starts without a
/// cable and without a route.
@Tag("real")
@Tag("extended")
class DeadPortAtStartTest {
  @Test
  void itBorrowsOnlyFromTheLanOfItsLastGateway() {
    try (Testbed testbed = Testbed.open(Path.of("target", "logs", "dead-port-at-start"))) {
      DefaultCluster cluster = DefaultCluster.start(testbed, Topology.CLUSTER_SWITCH);
      Machine alpha = cluster.alpha();
      Machine gamma = cluster.hosts().getLast();
      cluster.await(
          "a saved gateway",
          () -> Files.exists(alpha.file("/var/lib/braid/state.json.auto/lan:gateway")));
      alpha.stopNode();
      cluster.lan().unplug(Topology.port(alpha));
      alpha.run("ip route del default");
      gamma.stopNode();
      Namespace office = testbed.namespace("office");
      cluster.lan().namespace().ip("link", "set", Topology.port(gamma), "netns", office.name());
      office.ip("link", "set", Topology.port(gamma), "up");
      office.address(Topology.port(gamma), Topology.GATEWAY + "/24");
      gamma.run("ip neighbour flush all");
      gamma.startNode();
      gamma.awaitNode();

      alpha.startNode();
      alpha.awaitNode();

      cluster.await(
          "alpha to leave gamma's NIC out",
          () ->
              alpha.ask("status").path("conditions").toString().contains("does not use gamma/lan"));
      cluster.await("a failover to beta", () -> cluster.lender().equals("beta"));
      assertThat(DefaultCluster.bond(alpha).path("members").findValuesAsString("name"))
          .doesNotContain("gamma/lan");
    }
  }
}
