package braid.vm;

import static org.assertj.core.api.Assertions.assertThat;

import braid.control.Json;
import braid.control.NodeView;
import braid.vm.wiring.DefaultCluster;
import braid.vm.wiring.Machine;
import braid.vm.wiring.Topology;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Three hosts with a LAN and a triangle of direct cables, set up without an option. Alpha has eth0
/// to the LAN, eth1 to beta and eth2 to gamma.
@Tag("real")
@Tag("long")
@Tag("clusters")
class ClusterPathsTest {
  private static final Duration WAIT = Duration.ofMinutes(2);

  private DefaultCluster cluster;
  private Machine alpha;
  private Machine beta;
  private UmlVm guest;

  @Test
  void theGuestAndTheDirectoryUseWhateverPathIsLeft() {
    try (Testbed testbed = Testbed.open(Path.of("target", "logs", "cluster-paths"))) {
      cluster = DefaultCluster.start(testbed, Topology.TRIANGLE);
      alpha = cluster.alpha();
      beta = cluster.beta();
      guest = cluster.boot(alpha, "10.77.0.101");
      cluster.use(beta);
      awaitPaths("beta", "eth1 active", "eth0 standby");
      awaitPaths("gamma", "eth2 active", "eth0 standby");
      assertThat(bond().redundant()).isTrue();

      aPulledClusterCableIsReplacedByTheLan();
      aOneWayPathIsPassedOverAndNamed();
      aPulledLanCableIsReplacedByTheTriangle();
      statusNamesWhatIsLeft();
      anAddressThatComesLaterIsUsed();
      aNodeStartsWithoutItsMainAddress();
    }
  }

  private void aPulledClusterCableIsReplacedByTheLan() {
    beta.network().ip("link", "set", "eth1", "down");
    awaitPaths("beta", "eth1 failed", "eth0 active");
    awaitGuestAndDirectory();
    beta.network().ip("link", "set", "eth1", "up");
    awaitPaths("beta", "eth1 active", "eth0 standby");
  }

  private void aOneWayPathIsPassedOverAndNamed() {
    beta.network().ip("route", "add", "blackhole", "10.79.1.1/32");
    awaitPaths("beta", "eth1 failed", "eth0 active");
    cluster.await(
        "doctor to name the path",
        () -> alpha.ask("peers.check").toString().contains("by eth1: it is cut, or works one way"));
    beta.network().ip("route", "del", "blackhole", "10.79.1.1/32");
    awaitPaths("beta", "eth1 active", "eth0 standby");
  }

  private void aPulledLanCableIsReplacedByTheTriangle() {
    cluster.lan().unplug(Topology.port(alpha));
    awaitPaths("beta", "eth1 active", "eth0 failed");
    awaitGuestAndDirectory();
    cluster.await("a bond that outlasts another failure", () -> bond().redundant());
  }

  private void statusNamesWhatIsLeft() {
    alpha.network().ip("link", "set", "eth2", "down");
    cluster.await("two single failures", () -> bond().singleFailures().size() == 2);
    assertThat(alpha.run("braid status"))
        .contains("all paths to beta use eth1", "all usable members are on beta");
    alpha.network().ip("link", "set", "eth2", "up");
  }

  private void anAddressThatComesLaterIsUsed() {
    alpha.network().address("eth1", "10.80.0.1/24");
    beta.network().address("eth1", "10.80.0.2/24");
    cluster.await("the new path", () -> bond().paths().toString().contains("10.80.0.2"));
    beta.network().ip("address", "del", "10.79.1.2/30", "dev", "eth1");
    awaitPaths("beta", "eth1 active", "eth0 failed");
    awaitGuestAndDirectory();
  }

  /// As after a reboot with the LAN's cable pulled, when no DHCP server answers.
  private void aNodeStartsWithoutItsMainAddress() {
    alpha.node().signal("TERM");
    assertThat(alpha.node().awaitExit(WAIT)).isZero();
    alpha.network().ip("address", "del", "10.77.0.11/24", "dev", "eth0");
    alpha.startNode();
    alpha.awaitNode();
    awaitDirectory();
    cluster.await("a bond on another host's NIC", () -> bond().up());
    assertThat(alpha.ask("status").toString()).contains("listen-address");

    alpha.network().address("eth0", "10.77.0.11/24");
    cluster.await("the address", () -> !alpha.ask("status").toString().contains("listen-address"));
  }

  private NodeView.Bond bond() {
    return Json.read(NodeView.Bond.class, DefaultCluster.bond(alpha));
  }

  private void awaitPaths(String node, String... expected) {
    cluster.await(
        "the paths " + List.of(expected) + " to " + node,
        () ->
            bond().paths().stream()
                .filter(path -> path.member().startsWith(node + "/"))
                .map(path -> path.link() + " " + path.use())
                .toList()
                .equals(List.of(expected)));
  }

  private void awaitGuestAndDirectory() {
    String ping = "/bin/ping -c 2 -i 0.2 -W 1 " + Topology.GATEWAY;
    cluster.await("pings", () -> guest.agent().run(ping, WAIT).text().contains("2 received"));
    awaitDirectory();
  }

  private void awaitDirectory() {
    for (Machine host : cluster.hosts()) {
      cluster.await(
          "all nodes in the directory of " + host.name(),
          () -> {
            NodeView.Directory seen =
                Json.read(NodeView.Status.class, host.ask("status")).directory();
            return !seen.stale() && seen.nodes().size() == cluster.hosts().size();
          });
    }
  }
}
