package braid.vm;

import static org.assertj.core.api.Assertions.assertThat;

import braid.vm.demo.FaultKind;
import braid.vm.demo.LagSwitch;
import braid.vm.measure.Iperf;
import braid.vm.wiring.DefaultCluster;
import braid.vm.wiring.Topology;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// One aggregated link to an ordinary switch, with an uplink on each of three nodes. The switch's
/// end is Linux's own bond in mode 802.3ad, in a virtual machine.
@Tag("real")
@Tag("long")
@Tag("clusters")
class LagAcrossNodesTest {
  private static final int NODES = 3;
  private static final int FLOWS = 24;

  @Test
  void theSwitchSpreadsWhatItSendsOverThreeNodesAndLosesOneAndGetsItBack() {
    try (Testbed testbed = Testbed.open(Path.of("target", "logs", "lag-across-nodes"))) {
      DefaultCluster cluster = LagSwitch.cluster(testbed, 0);
      LagSwitch other = new LagSwitch(cluster);
      UmlVm guest = cluster.boot(cluster.alpha(), Topology.GUEST);
      Pings pings = new Pings(20, 50, LagSwitch.ADDRESS);
      pings.assertAnswered(guest);

      long[] before = received(cluster);
      Iperf.Result inward = Iperf.run(guest, LagSwitch.ADDRESS, FLOWS, 3, true);
      assertThat(inward.megabits()).hasSize(FLOWS);
      long[] after = received(cluster);
      for (int i = 0; i < NODES; i++) {
        assertThat(after[i] - before[i]).as("bytes by node %d's uplink", i).isGreaterThan(100_000);
      }

      FaultKind.KILL.set(cluster, cluster.beta(), true);
      other.awaitLinks(NODES - 1);
      pings.assertAnswered(guest);
      FaultKind.KILL.set(cluster, cluster.beta(), false);
      other.awaitLinks(NODES);
      pings.assertAnswered(guest);
    }
  }

  private static long[] received(DefaultCluster cluster) {
    return cluster.hosts().stream().mapToLong(host -> host.receivedBytes("eth0")).toArray();
  }
}
