package braid.vm.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import braid.vm.Child;
import braid.vm.Deadline;
import braid.vm.Guest;
import braid.vm.Namespace;
import braid.vm.Testbed;
import braid.vm.wiring.BridgeCluster;
import braid.vm.wiring.Machine;
import braid.vm.wiring.Topology;
import braid.vm.wiring.UplinkFault;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A protected bridge beside the rest of its host: TCP, multicast snooping, nftables, counters and
/// a boot. Each test leaves the cluster healthy.
@Tag("real")
@Tag("long")
@Tag("clusters")
class BridgeOnHostTest {
  private static final String CONTAINER = "10.77.0.21";
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  private static Testbed testbed;
  private static BridgeCluster cluster;
  private static Machine alpha;
  private static Namespace lan;
  private static Namespace container;

  @BeforeAll
  static void start() {
    testbed = Testbed.open(Path.of("target", "logs", "bridge-on-host"));
    cluster = BridgeCluster.start(testbed);
    alpha = cluster.nodes().alpha();
    lan = cluster.nodes().lan().namespace();
    container = cluster.container(alpha, CONTAINER);
    cluster.nodes().hosts().forEach(host -> host.run("braid protect vmbr0 flap=0"));
    cluster.awaitHealthy();
  }

  @AfterAll
  static void stop() {
    testbed.close();
  }

  @AfterEach
  void isHealthyAgain() {
    cluster.awaitHealthy();
    cluster.awaitPing(CONTAINER);
  }

  private static long counter(String file) {
    return Long.parseLong(alpha.network().run("cat", "/sys/class/net/" + file).strip());
  }

  /// What the gateway's iperf3 has received over its open connections.
  private static long bytesReceived() {
    return Pattern.compile("bytes_received:(\\d+)")
        .matcher(lan.run("ss", "-tin", "sport", "5201"))
        .results()
        .mapToLong(found -> Long.parseLong(found.group(1)))
        .sum();
  }

  private static void awaitStream() {
    long before = bytesReceived();
    await().atMost(PATIENCE).until(() -> bytesReceived() > before + 200_000);
  }

  /// A token bucket without tokens holds frames as a hung NIC does.
  @Test
  void theHostsConnectionGoesOnOnceItsHungNicMayBeReset() {
    Child server = testbed.start("iperf3", lan, List.of("iperf3", "-s", "--forceflush"));
    server.console().await(Pattern.compile("listening"), Guest.BOOT);
    Child client = alpha.start("stream", "iperf3 -t 0 -b 2M -l 1000 -c " + Topology.GATEWAY);
    awaitStream();
    alpha.run("braid protect vmbr0 reset-nic=off");
    long carrierChanges = counter("eth0/carrier_changes");

    alpha.run("tc qdisc add dev eth0 root tbf rate 8bit burst 2000 limit 10000000");
    cluster.awaitLender(alpha);
    Deadline.pause(Duration.ofSeconds(3));
    assertThat(counter("eth0/carrier_changes")).isEqualTo(carrierChanges);
    alpha.run("braid protect vmbr0 reset-nic=");

    awaitStream();
    assertThat(counter("eth0/carrier_changes")).isGreaterThan(carrierChanges);
    alpha.run("tc qdisc del dev eth0 root");
    client.stop();
    server.stop();
  }

  @Test
  void multicastReachesTheLanAfterAQueryDuringTheFailover() {
    cluster.set(alpha, UplinkFault.CABLE, true);
    cluster.awaitLender(alpha);
    cluster.awaitPing(CONTAINER);
    String querier = "ip link set br0 type bridge mcast_snooping 1 mcast_query_use_ifaddr 1 ";
    lan.run("sh", "-c", querier + "mcast_query_response_interval 10 mcast_querier 1");
    Deadline.pause(Duration.ofSeconds(1));
    lan.run("sh", "-c", querier + "mcast_querier 0");

    cluster.set(alpha, UplinkFault.CABLE, false);
    cluster.awaitHealthy();

    Child seen =
        testbed.start("multicast", lan, List.of("tcpdump", "-lnQ", "in", "-i", "to-alpha", "icmp"));
    seen.console().await(Pattern.compile("listening"), Guest.BOOT);
    container.run("sh", "-c", "ping -c 3 -i 0.1 -W 0.1 -I eth0 239.1.1.1 || true");
    seen.console().await(Pattern.compile("> 239.1.1.1"), Duration.ofSeconds(10));
    seen.stop();
  }

  @Test
  void aFailoverThatLastsMakesNoNftablesTransactions() {
    cluster.borrow(alpha, cluster.nodes().beta());
    cluster.awaitLender(alpha);

    String changes = alpha.shell("timeout 3 stdbuf -oL nft monitor || true");

    assertThat(changes).doesNotContain("generation");
    assertThat(alpha.run("nft list set bridge braid-vmbr0 lease")).contains("expires");
    BridgeCluster.use(alpha, "");
  }

  @Test
  void beaconsAreNoDroppedPacketsOfTheBridge() {
    // Announcements after a change of path have no handler either, and end after some seconds.
    await()
        .atMost(PATIENCE)
        .until(() -> {
          long dropped = counter("vmbr0/statistics/rx_dropped");
          long received = counter("vmbr0/statistics/rx_packets");
          Deadline.pause(Duration.ofSeconds(3));
          return counter("vmbr0/statistics/rx_packets") > received
              && counter("vmbr0/statistics/rx_dropped") == dropped;
        });
  }

  @Test
  void aBridgeWhoseNicHasAnotherNameAfterABootBorrows() {
    alpha.stopNode();
    alpha.shell("ip link set eth0 nomaster down; ip link set eth0 name enp5s0");
    alpha.startNode();
    alpha.awaitNode();

    cluster.awaitLender(alpha);
    cluster.awaitPing(CONTAINER);
    cluster.awaitPing(cluster.address(alpha));
    alpha.run("ip link add vmbr9 up type bridge");
    assertThatThrownBy(() -> alpha.run("braid protect vmbr9"))
        .hasMessageContaining("vmbr9 has no uplink");
    alpha.shell("ip link delete vmbr9; ip link set enp5s0 name eth0 master vmbr0 up");
  }
}
