package braid.bench;

import static org.assertj.core.api.Assertions.assertThat;

import braid.vm.Testbed;
import braid.vm.wiring.Machine;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Two nodes with the packaged configuration and `workers: 4`.
@Tag("real")
@Tag("extended")
class WorkersPathTest {
  private static final String UDP = "-u -P 128 -b 250K -l 500";

  private static Testbed testbed;
  private static PathRig rig;
  private static Machine alpha;
  private static PathClient guest;

  @BeforeAll
  static void start() {
    testbed = Testbed.open(Path.of("target", "logs", "workers-path"));
    rig = new PathRig(testbed, 4);
    alpha = rig.cluster().alpha();
    guest = rig.tapGuest(alpha);
  }

  @AfterAll
  static void stop() {
    testbed.close();
  }

  private static List<Long> queues(Machine host, String port) {
    return IntStream.range(0, 4)
        .mapToObj(queue -> host.counter(port, "tx_queue_" + queue + "_frames"))
        .toList();
  }

  /// @return the packets that came out of order
  private static long sendOnAllQueues(Machine host, String port, String options) {
    List<Long> before = queues(host, port);
    PathClient.Transfer got = guest.transfer(1, options);
    assertThat(got.bytes()).isPositive();
    assertThat(queues(host, port))
        .as(port)
        .zipSatisfy(before, (now, then) -> assertThat(now).isGreaterThan(then + 10));
    return got.reordered();
  }

  @Test
  void eachWorkerHasItsQueuesAndItsConnectionAndFlowsKeepTheirOrder() {
    rig.use(false);
    assertThat(sendOnAllQueues(alpha, "lan", UDP)).isZero();
    assertThat(sendOnAllQueues(alpha, "guest1", UDP + " -R")).isZero();

    rig.use(true);
    assertThat(sendOnAllQueues(alpha, "beta/lan (all)", UDP)).isZero();
    assertThat(sendOnAllQueues(rig.cluster().beta(), "lan (alpha/all)", UDP + " -R")).isZero();
  }

  @Test
  void connectionsOutlastAFailoverAndATakeoverKeepsTheQueues() {
    rig.use(true);
    long before = alpha.counter("guest1", "rx_frames");
    CompletableFuture<PathClient.Transfer> streams = guest.start(3, "-P 16 -b 5M -l 4K --bidir");
    rig.cluster().await("traffic", () -> alpha.counter("guest1", "rx_frames") > before + 500);
    rig.cluster().lan().unplug("to-beta");
    assertThat(streams.join().bytes()).isPositive();
    rig.cluster().lan().plug("to-beta");

    alpha.upgradeNode();

    rig.use(false);
    assertThat(sendOnAllQueues(alpha, "lan", UDP)).isZero();
  }

  @Test
  void theQueueOfASlowUplinkFormsInTheNode() {
    rig.use(false);
    long before = alpha.counter("lan", "tx_blocked");
    ShapedLink.sender(alpha.network(), "eth0", 100, 50);
    try {
      assertThat(guest.transfer(3, "-P 8").bytes()).isPositive();
    } finally {
      alpha.run("tc qdisc delete dev eth0 root");
    }
    assertThat(alpha.counter("lan", "tx_blocked")).isGreaterThan(before);
    assertThat(alpha.ask("status").findValues("tx_drop_queue_delay")).isNotEmpty();
  }

  @Test
  void aQueueThatStallsIsNotWaitedFor() {
    Machine beta = rig.cluster().beta();
    PathClient other = rig.tapGuest(beta);
    // Only UDP goes into the slow class.
    beta.shell(
        """
        tc qdisc add dev eth0 root handle 1: htb
        tc class add dev eth0 parent 1: classid 1:1 htb rate 8bit
        tc filter add dev eth0 parent 1: protocol ip u32 match ip protocol 17 0xff flowid 1:1
        """);
    try {
      other
          .guest()
          .run(
              "bash",
              "-c",
              "ip route add default dev guest2; dd if=/dev/zero bs=1400 count=900 >/dev/udp/224.0.0.9/9");

      assertThat(other.transfer(1, "-P 8 -b 1M").bytes()).isPositive();
    } finally {
      beta.run("tc qdisc delete dev eth0 root");
    }
  }
}
