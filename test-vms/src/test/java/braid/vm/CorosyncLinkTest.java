package braid.vm;

import static org.assertj.core.api.Assertions.assertThat;

import braid.control.Json;
import braid.vm.wiring.BridgeCluster;
import braid.vm.wiring.DefaultCluster;
import braid.vm.wiring.Machine;
import braid.vm.wiring.Topology;
import braid.vm.wiring.UplinkFault;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/// A protected bridge whose host has one second link, `eth1`, which Corosync uses too.
@Tag("real")
@Tag("long")
@Tag("clusters")
class CorosyncLinkTest {
  private static final String COROSYNC =
      """
      mkdir -p /etc/corosync
      printf 'nodelist {\\n node {\\n ring0_addr: 10.78.0.11\\n }\\n}\\n' >/etc/corosync/corosync.conf
      """;

  @Test
  void theLinkIsNamedLimitedAndExcluded() {
    try (Testbed testbed = Testbed.open(Path.of("target", "logs", "corosync-link"))) {
      DefaultCluster nodes = DefaultCluster.startFirstHost(testbed, Topology.BRIDGE);
      // This machine's default may be BBR already.
      nodes.hosts().forEach(host -> host.run("sysctl net.ipv4.tcp_congestion_control=reno"));
      Machine alpha = nodes.alpha();
      alpha.shell(COROSYNC);
      nodes.joinOthers();
      BridgeCluster cluster = new BridgeCluster(testbed, nodes).protect();
      nodes.await("the warning", () -> conditions(alpha).contains("corosync-path"));
      assertThat(conditions(nodes.beta())).doesNotContain("corosync-path");
      assertThat(alpha.run("ss -Htni state established dst 10.78.0.0/24 dport 7440"))
          .contains("bbr");
      // Beta has no corosync.conf, and a veth device reports 10 Gbit/s.
      assertThat(nodes.beta().run("ss -Htni state established dst 10.78.0.0/24 dport 7440"))
          .contains("reno")
          .doesNotContain("bbr");

      alpha.run("braid protect vmbr0 rate=20Mbit");
      assertThat(conditions(alpha)).doesNotContain("corosync-path");
      cluster.set(alpha, UplinkFault.CABLE, true);
      cluster.awaitLender(alpha);
      Child server =
          testbed.start("iperf3", nodes.lan().namespace(), List.of("iperf3", "-s", "--forceflush"));
      server.console().await(Pattern.compile("Server listening"), Guest.BOOT);
      assertThat(megabits(alpha, "")).isBetween(5.0, 22.0);
      assertThat(megabits(alpha, " -R")).isBetween(5.0, 22.0);
      cluster.set(alpha, UplinkFault.CABLE, false);

      alpha.stopNode();
      alpha.shell("sed -i 's/also-listen:/exclude: [eth1, eht2], &/' " + Machine.CONFIGURATION);
      alpha.startNode();
      alpha.awaitNode();
      assertThat(conditions(alpha)).containsOnlyOnce("excluded-missing");
      nodes.awaitAllMembers();
      nodes.await("no second path", () -> conditions(alpha).contains("bridge-unprotected"));
      assertThat(alpha.run("ss -Htn state established state listening src 10.78.0.11")).isBlank();
    }
  }

  private static double megabits(Machine host, String options) {
    JsonNode report = Json.parse(host.run("iperf3 -J -t 3 -c " + Topology.GATEWAY + options));
    return report.requiredAt("/end/sum_received/bits_per_second").doubleValue() / 1e6;
  }

  private static List<String> conditions(Machine host) {
    return host.ask("status").required("conditions").findValuesAsString("kind");
  }
}
