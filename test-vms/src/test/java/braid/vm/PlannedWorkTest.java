package braid.vm;

import static org.assertj.core.api.Assertions.assertThat;

import braid.vm.wiring.BridgeCluster;
import braid.vm.wiring.DefaultCluster;
import braid.vm.wiring.Machine;
import braid.vm.wiring.Topology;
import braid.vm.wiring.UplinkFault;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/// Lenders are upgraded and stopped while alpha's bridge and bond borrow. No host can resolve its
/// own name.
@Tag("real")
@Tag("long")
@Tag("clusters")
class PlannedWorkTest {
  private static final String CONTAINER = "10.77.0.21";

  /// A node that waited for this name server would not be ready in time.
  private static final String SILENT_NAME_SERVER =
      """
      sed -i /127.0.1.1/d /etc/hosts
      rm -f /etc/resolv.conf
      echo nameserver 10.77.0.53 >/etc/resolv.conf
      echo options timeout:30 attempts:5 >>/etc/resolv.conf
      ip neighbour add 10.77.0.53 lladdr 02:00:00:00:00:53 dev vmbr0
      """;

  /// A condition is logged after it has lasted for a few seconds.
  private static final Duration SETTLING = Duration.ofSeconds(7);

  private static final Pattern WARNING = Pattern.compile(" (WARNING|SEVERE) ");

  private BridgeCluster cluster;
  private Machine alpha;

  @Test
  void borrowersMoveOrWaitAndNobodyWarnsOfAFault() {
    try (Testbed testbed = Testbed.open(Path.of("target", "logs", "planned-work"))) {
      DefaultCluster nodes =
          DefaultCluster.start(testbed, Topology.BRIDGE, host -> host.shell(SILENT_NAME_SERVER));
      cluster = new BridgeCluster(testbed, nodes).protect();
      alpha = nodes.alpha();
      cluster.container(alpha, CONTAINER);
      cluster.set(alpha, UplinkFault.CABLE, true);
      Machine first = cluster.awaitLender(alpha);
      Deadline.pause(SETTLING);

      assertThat(logOf(alpha, first, first::upgradeNode)).anyMatch(line -> drained(line, first));
      Machine second = cluster.awaitLender(alpha);
      assertThat(logOf(alpha, second, second::stopNode)).anyMatch(line -> drained(line, second));
      assertThat(stopped(alpha)).containsExactly(second.name());
      assertThat(alpha.run("braid status")).contains("stopped: " + second.name());

      Machine last = cluster.awaitLender(alpha);
      assertThat(logOf(alpha, last, last::upgradeNode))
          .noneMatch(line -> line.matches(".* -> (none|down).*"));

      aHungBorrowerDoesNotKeepItsLenderFromStopping(last);
      nodes.others().forEach(Machine::startNode);
      nodes.others().forEach(Machine::awaitNode);
      cluster.awaitPing(CONTAINER);
      cluster.set(alpha, UplinkFault.CABLE, false);
      cluster.awaitHealthy();
      assertThat(stopped(alpha)).isEmpty();
      theLeaderStops(nodes.beta());
    }
  }

  private void aHungBorrowerDoesNotKeepItsLenderFromStopping(Machine lender) {
    alpha.node().signal("STOP");
    try {
      lender.stopNode();
    } finally {
      alpha.node().signal("CONT");
    }
    cluster.nodes().await("a bond that is down", () -> conditions(alpha).contains("bond-down"));
  }

  private void theLeaderStops(Machine beta) {
    alpha.run("braid cluster voters alpha beta gamma");
    cluster.nodes().await("a healthy node", () -> conditions(beta).isEmpty());

    assertThat(logOf(beta, alpha, alpha::stopNode)).noneMatch(WARNING.asPredicate());
    assertThat(stopped(beta)).containsExactly("alpha");
    assertThat(conditions(beta)).isEmpty();
  }

  /// What `observer` logs of the work on a host. Neither may warn of it, and the container stays
  /// reachable.
  private List<String> logOf(Machine observer, Machine host, Runnable work) {
    Console ending = host.node().console();
    Console console = observer.node().console();
    int mark = console.mark();
    work.run();
    cluster.awaitPing(CONTAINER);
    Deadline.pause(SETTLING);

    assertThat(
            ending.lines().stream()
                .dropWhile(line -> !line.matches(".*(: stopping|has taken over)")))
        .isNotEmpty()
        .noneMatch(WARNING.asPredicate());
    List<String> lines = console.lines().stream().skip(mark).toList();
    assertThat(lines)
        .filteredOn(WARNING.asPredicate())
        .allMatch(line -> line.contains("instead of eth0"));
    return lines;
  }

  private static boolean drained(String line, Machine lender) {
    return line.matches(".*vmbr0: " + lender.name() + "/lan -> \\w+/lan \\(drained\\).*");
  }

  private static List<String> stopped(Machine host) {
    return host.ask("status")
        .at("/directory/stopped")
        .valueStream()
        .map(JsonNode::stringValue)
        .toList();
  }

  private static List<String> conditions(Machine host) {
    return host.ask("status").required("conditions").findValuesAsString("kind");
  }
}
