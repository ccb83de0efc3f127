package braid.bench;

import static org.assertj.core.api.Assertions.assertThat;

import braid.vm.Testbed;
import braid.vm.wiring.Machine;
import braid.vm.wiring.Topology;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The packaged configuration with `workers: 2`, on hosts whose LAN port is in a bridge.
@Tag("real")
@Tag("long")
class BridgedUplinkTest {
  @Test
  void theQueueOfASlowUplinkFormsInTheNode() {
    try (Testbed testbed = Testbed.open(Path.of("target", "logs", "bridged-uplink"))) {
      PathRig rig = new PathRig(testbed, Topology.BRIDGE, 2);
      Machine alpha = rig.cluster().alpha();
      PathClient guest = rig.tapGuest(alpha);
      rig.use(false);
      ShapedLink.sender(alpha.network(), "eth0", 100, 50);
      rig.cluster()
          .await(
              "drops by CoDel",
              () ->
                  guest.transfer(3, "-u -b 200M -l 1400").bytes() > 0
                      && sum(alpha, "tx_drop_queue_delay") > 0);
      assertThat(sum(alpha, "tx_paced")).isPositive();
    }
  }

  private static long sum(Machine host, String counter) {
    return host.ask("status").findValues(counter).stream()
        .mapToLong(value -> value.longValue())
        .sum();
  }
}
