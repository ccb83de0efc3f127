package braid.vm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import braid.vm.measure.Iperf;
import braid.vm.wiring.DefaultCluster;
import braid.vm.wiring.FrontEndVm;
import braid.vm.wiring.Machine;
import braid.vm.wiring.Topology;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A booted transparent guest with Braid's driver on a device for each NIC, in mode balance-tlb, on
/// three hosts with the packaged configuration.
@Tag("real")
@Tag("long")
@Tag("transparent")
class TransparentPerNicTest {
  private static final String ADDRESS = "10.77.0.2";

  /// Small, paced flows, which an emulated front-end carries even while it still compiles.
  private static final String LIGHT = "-n 240K -l 4K -b 32K";

  /// Flows at full speed. Their small windows bound the queue in which the claims wait; behind a
  /// long one they would expire, and the guest would rightly settle on the kernel's NIC.
  private static final String LOAD = "-n 16M -l 16K -w 16K";

  /// An eighth of the load; an even share is a third.
  private static final long SHARE_BYTES = 2 << 20;

  /// After missed deadlines a guest stays on the kernel's NIC for up to 320 s.
  private static final Duration BEYOND_LONGEST_HOLD = Duration.ofMinutes(10);

  /// Makes the LAN's switch count the flows' data at each port.
  private static final String NOTE_PORTS =
      """
      add table bridge flows
      add set bridge flows ports { type ifname; flags dynamic; }
      add chain bridge flows note { type filter hook prerouting priority 0; }
      add rule bridge flows note tcp dport 5201 meta length > 1000 add @ports { iifname counter }
      """;

  private DefaultCluster cluster;
  private FrontEndVm guest;

  @Test
  void flowsUseThreeUplinksAndTheKernelTakesOverFromAStoppedProcess() {
    try (Testbed testbed = Testbed.open(Path.of("target", "logs", "transparent-per-nic"))) {
      cluster = DefaultCluster.start(testbed, Topology.CLUSTER_SWITCH);
      Lan lan = cluster.lan();
      Iperf.serve(testbed, lan.namespace());
      nft(NOTE_PORTS);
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
      // The load comes last, because a deadline that it makes the guest miss prolongs later holds.
      await()
          .pollInSameThread()
          .atMost(BEYOND_LONGEST_HOLD)
          .untilAsserted(() -> assertThat(uplinksWith(SHARE_BYTES, LOAD)).hasSize(3));
      guest.vm().check("kill -9 $(pidof java)");
      assertReachable();
    }
  }

  private void assertReachable() {
    assertThat(cluster.lan().namespace().run("ping", "-c5", "-i0.1", "-w20", ADDRESS))
        .contains("bytes from");
  }

  private List<String> uplinksInUse() {
    return uplinksWith(1, LIGHT);
  }

  /// Runs twelve flows with these options of iperf3, and returns the hosts whose uplinks have
  /// carried at least this much of them.
  private List<String> uplinksWith(long bytes, String options) {
    nft("flush set bridge flows ports");
    guest.vm().agent().check("iperf3 -P 12 " + options + " -c " + Topology.GATEWAY, Guest.BOOT);
    String ports = nft("list set bridge flows ports");
    return cluster.hosts().stream()
        .filter(host -> bytesAt(Topology.port(host), ports) >= bytes)
        .map(Machine::name)
        .toList();
  }

  private static long bytesAt(String port, String ports) {
    Matcher counter = Pattern.compile(port + "\" counter packets \\d+ bytes (\\d+)").matcher(ports);
    return counter.find() ? Long.parseLong(counter.group(1)) : 0;
  }

  private String nft(String commands) {
    return cluster.lan().namespace().run("nft", commands);
  }
}
