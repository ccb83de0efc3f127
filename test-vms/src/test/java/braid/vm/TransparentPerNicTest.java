package braid.vm;

import static org.assertj.core.api.Assertions.assertThat;

import braid.vm.wiring.DefaultCluster;
import braid.vm.wiring.FrontEndVm;
import braid.vm.wiring.Machine;
import braid.vm.wiring.Topology;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A booted transparent guest with Braid's driver on a device for each NIC, in mode balance-tlb, on
/// three hosts with the packaged configuration.
@Tag("real")
@Tag("long")
@Tag("transparent")
class TransparentPerNicTest {
  private static final String ADDRESS = "10.77.0.2";

  /// Far more than beacons, probes and the directory send during a run of iperf3.
  private static final long USED_BYTES = 200_000;

  private DefaultCluster cluster;
  private FrontEndVm guest;

  @Test
  void flowsUseThreeUplinksAndTheKernelTakesOverFromAStoppedProcess() {
    try (Testbed testbed = Testbed.open(Path.of("target", "logs", "transparent-per-nic"))) {
      cluster = DefaultCluster.start(testbed, Topology.CLUSTER_SWITCH);
      Lan lan = cluster.lan();
      Iperf.serve(testbed, lan.namespace());
      guest =
          FrontEndVm.define(cluster.alpha(), "--transparent", "--per-nic")
              .mode("balance-tlb")
              .start(testbed);
      guest.connect(ADDRESS);
      cluster.await("flows on three uplinks", () -> uplinksInUse().size() == 3);

      // The guest's address is now at another host's NIC, and the node has to fetch it back.
      String mac = guest.vm().check("cat /sys/class/net/eth0/address").strip();
      String home = Topology.port(cluster.alpha());
      lan.unplug(home);
      assertReachable();
      guest.vm().check("kill -STOP $(pidof java)");
      assertReachable();
      lan.plug(home);
      cluster.await("the guest's address at its own host", () -> lan.portOf(mac).equals(home));
      assertThat(uplinksInUse()).containsExactly("alpha");

      int mark = guest.log().mark();
      guest.vm().check("kill -CONT $(pidof java)");
      guest.log().awaitAfter(mark, FrontEndVm.CARRIES, Guest.BOOT);
      cluster.alpha().upgradeNode();
      cluster.await("flows on three uplinks", () -> uplinksInUse().size() == 3);
      guest.vm().check("kill -9 $(pidof java)");
      assertReachable();
    }
  }

  private void assertReachable() {
    assertThat(cluster.lan().namespace().run("ping", "-c5", "-i0.1", "-w20", ADDRESS))
        .contains("bytes from");
  }

  private List<String> uplinksInUse() {
    String uplink = cluster.topology().lanNic();
    Map<Machine, Long> before =
        cluster.hosts().stream()
            .collect(Collectors.toMap(host -> host, host -> host.sentBytes(uplink)));
    assertThat(Iperf.run(guest.vm(), Topology.GATEWAY, 12, 3, false).total()).isPositive();
    return cluster.hosts().stream()
        .filter(host -> host.sentBytes(uplink) - before.getOrDefault(host, 0L) > USED_BYTES)
        .map(Machine::name)
        .toList();
  }
}
