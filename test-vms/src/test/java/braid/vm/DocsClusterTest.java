package braid.vm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import braid.vm.wiring.DefaultCluster;
import braid.vm.wiring.Machine;
import braid.vm.wiring.Topology;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The cluster of three hosts in docs/start.md and docs/cluster.md, exactly as written there: from
/// nothing to a guest on the NICs of all three, by their commands alone.
@Tag("real")
@Tag("extended")
class DocsClusterTest {
  private static final List<String> HOSTS = List.of("alpha", "beta", "gamma");
  private static final Pattern SECTION =
      Pattern.compile("(?ms)^## A cluster of three hosts$(.*?)^##");
  private static final Pattern BLOCK = Pattern.compile("(?ms)^```(sh|yaml)\n(.*?)^```$");
  private static final Pattern ON_FIRST_HOST = Pattern.compile("(?m)^braid cluster \\w+");
  private static final Pattern JOIN = Pattern.compile("^(braid join \\S+)$");
  private static final Pattern READY = Pattern.compile("node is ready");
  private static final Duration WAIT = Duration.ofMinutes(2);
  private static final Duration WINDOW = Duration.ofSeconds(5);
  private static final String PEER = "10.77.0.1";

  @Test
  void threeHostsFromNothingAreOneClusterForAGuest() throws Exception {
    Matcher section = SECTION.matcher(Files.readString(Path.of("..", "docs", "cluster.md")));
    assertThat(section.find()).as("the section of the docs").isTrue();
    List<String> shell = blocks(section.group(1), "sh");
    assertThat(shell).hasSize(1);
    List<String> onAlpha =
        ON_FIRST_HOST
            .matcher(Files.readString(Path.of("..", "docs", "start.md")))
            .results()
            .map(MatchResult::group)
            .toList();
    assertThat(onAlpha).hasSize(2);

    try (Testbed testbed = Testbed.open(Path.of("target", "logs", "docs-cluster"))) {
      Lan lan = Lan.create(testbed, "lan");
      lan.address(PEER + "/24");
      Lan between = Lan.create(testbed, "between");
      List<Machine> hosts = new ArrayList<>();
      for (String name : HOSTS) {
        Machine host = new Machine(testbed, name);
        lan.attach("to-" + name, host.network(), "eth0");
        between.attach("to-" + name, host.network(), "eth1");
        hosts.add(host);
        host.network().address("eth1", "10.0.0." + hosts.size() + "/24");
      }

      Machine alpha = hosts.getFirst();
      alpha.run(onAlpha.getFirst());
      for (Machine host : hosts.subList(1, hosts.size())) {
        Child token = alpha.start("token-" + host.name(), onAlpha.getLast());
        host.run(token.console().await(JOIN, WAIT).group(1));
        assertThat(token.awaitExit(WAIT)).isZero();
        assertThat(token.console().lines()).last().asString().contains(host.name(), "has joined");
      }
      assertThat(alpha.run("cat /etc/braid/braid.yaml"))
          .isEqualTo(blocks(section.group(1), "yaml").getFirst());

      List<Child> nodes = new ArrayList<>();
      for (Machine host : hosts) {
        nodes.add(host.start("node-" + host.name(), shell.getLast().strip()));
      }
      for (Child node : nodes) {
        node.console().await(READY, WAIT);
      }
      carries(testbed, lan, alpha);

      for (Child node : nodes) {
        assertThat(node.alive()).isTrue();
        node.signal("TERM");
      }
      for (Child node : nodes) {
        assertThat(node.awaitExit(WAIT)).isZero();
        assertThat(node.console().lines()).noneMatch(line -> line.matches("\\s+at .*\\(.*"));
      }
    }
  }

  /// With one NIC on each host, the fabric runs over the very NICs that are lent. The nodes have
  /// run alone before, as in the last step of docs/start.md.
  @Test
  void anIdleClusterWithOneNicOnEachHostDoesNotFloodTheLan() {
    try (Testbed testbed = Testbed.open(Path.of("target", "logs", "idle-cluster"))) {
      DefaultCluster cluster = DefaultCluster.startAloneFirst(testbed, Topology.ONE_NIC);
      assertThat(cluster.measureLanLoad(WINDOW)).isBetween(1L, 100_000L);

      // A switch that forgets every address at once shows each host the others' fabric.
      Namespace lan = cluster.lan().namespace();
      for (Machine host : cluster.hosts()) {
        lan.run("bridge", "link", "set", "dev", Topology.port(host), "learning", "off");
        lan.ip("link", "set", Topology.port(host), "type", "bridge_slave", "fdb_flush");
      }
      // Bonds take the flooded directory for traffic, and check their members at the full rate.
      assertThat(cluster.measureLanLoad(WINDOW)).isBetween(1L, 2_000_000L);
      for (Machine host : cluster.hosts()) {
        assertThat(host.node().console().lines())
            .noneMatch(line -> line.contains("rx_drop_flood_limit"));
      }
    }
  }

  /// A guest of alpha reaches the LAN, also when only gamma's NIC is left.
  private static void carries(Testbed testbed, Lan lan, Machine alpha) {
    UmlVm vm =
        UmlVm.start(
            testbed,
            new UmlVm.Options(
                "vm1", 256, List.of(alpha.file("/run/braid/vm1.sock")), "10.77.0.2/24"));
    vm.awaitReady(Guest.BOOT);
    await().atMost(WAIT).untilAsserted(() -> assertThat(alpha.run("braid nics")).contains(HOSTS));
    await().atMost(WAIT).untilAsserted(() -> ping(vm));
    lan.unplug("to-alpha");
    await().atMost(WAIT).untilAsserted(() -> ping(vm));
    lan.unplug("to-beta");
    await().atMost(WAIT).untilAsserted(() -> ping(vm));
  }

  private static void ping(UmlVm vm) {
    assertThat(vm.agent().run("/bin/ping -c 2 -i 0.2 -W 1 " + PEER, WAIT).text())
        .contains("2 received");
  }

  private static List<String> blocks(String section, String language) {
    return BLOCK
        .matcher(section)
        .results()
        .filter(block -> block.group(1).equals(language))
        .map(block -> block.group(2))
        .toList();
  }
}
