package braid.vm;

import static org.assertj.core.api.Assertions.assertThat;

import braid.vm.wiring.DefaultCluster;
import braid.vm.wiring.Machine;
import braid.vm.wiring.Topology;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A node of a cluster starts whatever state its disk is in, and recovers when that is repaired.
@Tag("real")
@Tag("long")
@Tag("clusters")
class BrokenDiskTest {
  /// The folder for temporary files, where Netty unpacks its libraries, is on the same disk.
  private static final String START =
      "env BRAID_JAVA_OPTIONS=-Djava.io.tmpdir=/var/lib braid node --config "
          + Machine.CONFIGURATION;

  @Test
  void theNodeStartsAndNamesTheFault() {
    try (Testbed testbed = Testbed.open(Path.of("target", "logs", "broken-disk"))) {
      DefaultCluster cluster = DefaultCluster.startFirstHost(testbed, Topology.TWO_HOSTS);
      cluster.joinOthers();
      Machine host = cluster.alpha();
      host.stopNode();

      host.shell("mount -o remount,size=4m /var/lib; cp /dev/zero /var/lib/filler || true");
      Child node = start(host, "full");
      assertThat(conditions(host))
          .contains("directory-log", "the disk is full")
          .doesNotContain("\"fault\"");
      cluster.awaitAllMembers();
      repair(cluster, node, "rm /var/lib/filler");

      host.shell("mount -o remount,ro /var/lib");
      node = start(host, "read-only");
      assertThat(conditions(host)).contains("directory-log", "cannot be written");
      cluster.awaitAllMembers();
      repair(cluster, node, "mount -o remount,rw /var/lib");

      host.shell("cd /var/lib/braid/raft; cp alpha.roster kept; echo '{' >alpha.roster");
      node = start(host, "roster");
      assertThat(conditions(host)).contains("alpha.roster cannot be read");
      assertThat(host.run("cat /var/lib/braid/raft/alpha.roster")).isEqualToIgnoringNewLines("{");
      assertThat(cluster.lender()).isEqualTo("alpha");
      repair(cluster, node, "cd /var/lib/braid/raft; mv kept alpha.roster");
    }
  }

  private static Child start(Machine host, String name) {
    Child node = host.start("node-" + name, START);
    node.console().await(Pattern.compile("node is ready"), Duration.ofMinutes(2));
    return node;
  }

  private static void repair(DefaultCluster cluster, Child node, String script) {
    cluster.alpha().shell(script);
    cluster.await("a usable disk", () -> !conditions(cluster.alpha()).contains("cannot be"));
    cluster.awaitAllMembers();
    assertThat(node.stop(Duration.ofMinutes(1))).isZero();
  }

  private static String conditions(Machine host) {
    return host.ask("status").required("conditions").toString();
  }
}
