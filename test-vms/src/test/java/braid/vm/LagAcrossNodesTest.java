package braid.vm;

import static org.assertj.core.api.Assertions.assertThat;

import braid.vm.demo.ClusterScene;
import braid.vm.demo.LagSwitch;
import braid.vm.measure.Iperf;
import java.nio.file.Path;
import java.util.stream.IntStream;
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
      ClusterScene scene =
          ClusterScene.start(
              testbed, new ClusterScene.Settings("", NODES, 0, LagSwitch.BOND, false, true));
      LagSwitch other = new LagSwitch(scene, NODES);
      UmlVm guest = scene.guest();
      Pings pings = new Pings(20, 50, LagSwitch.ADDRESS);
      pings.assertAnswered(guest);

      long[] before = received(scene);
      Iperf.Result inward = Iperf.run(guest, LagSwitch.ADDRESS, FLOWS, 3, true);
      assertThat(inward.megabits()).hasSize(FLOWS);
      long[] after = received(scene);
      for (int i = 0; i < NODES; i++) {
        assertThat(after[i] - before[i]).as("bytes by node %d's uplink", i).isGreaterThan(100_000);
      }

      scene.killNode(1);
      other.awaitLinks(NODES - 1);
      pings.assertAnswered(guest);
      scene.startNode(1);
      other.awaitLinks(NODES);
      pings.assertAnswered(guest);
    }
  }

  private static long[] received(ClusterScene scene) {
    return IntStream.range(0, NODES)
        .mapToLong(i ->
            Long.parseLong(
                scene.space(i).run("cat", "/sys/class/net/eth0/statistics/rx_bytes").strip()))
        .toArray();
  }
}
