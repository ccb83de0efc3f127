package braid.vm;

import static org.assertj.core.api.Assertions.assertThat;

import braid.vm.measure.Iperf;
import braid.vm.measure.UdpProbe;
import braid.vm.measure.UdpReport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Unmodified guests on a real `braid node` process: their own kernel's virtio_net driver, our
/// device, a TAP behind it.
///
/// The system property `braid.kills` sets how often a node is killed under a guest.
@Tag("real")
@Tag("extended")
class NodeGuestTest {
  private static final Duration WAIT = Duration.ofMinutes(2);

  /// A feature bit (VIRTIO 6).
  private static final int RING_PACKED = 34;

  private static final int KILLS = Integer.getInteger("braid.kills", 4);
  private static final int UDP_PORT = 5000;
  private static final String MAC = "02:00:00:00:00:01";
  private static final String HOST = "10.9.0.1";
  private static final String GUEST = "10.9.0.2";

  private Testbed testbed;
  private Namespace host;

  @BeforeEach
  void open(TestInfo test) {
    testbed =
        Testbed.open(
            Path.of(
                "target",
                "logs",
                test.getTestMethod().orElseThrow().getName()
                    + test.getDisplayName().replaceAll("\\W", "")));
    host = testbed.namespace("host");
  }

  @AfterEach
  void close() {
    testbed.close();
  }

  @Test
  void aUserModeLinuxGuestPingsAThousandTimesAndMovesUncutTcp() {
    Child node = node("node", "vm1");
    UmlVm vm =
        UmlVm.start(testbed, new UmlVm.Options("uml", 192, List.of(socket("vm1")), GUEST + "/24"));
    vm.awaitReady(Guest.BOOT);
    assertThat(vm.check("lsmod")).contains("virtio_net");

    pingAThousandTimes(vm);
    moveTcp(vm);
    vm.close();
    assertGsoWentUncut(node);
  }

  @Test
  void aStockQemuGuestPingsAThousandTimesAndMovesUncutTcp() {
    pingAndMoveUncutTcp(QemuVm.Version.DEBIAN_13);
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "DEBIAN_13")
  @Tag("long")
  void aStockGuestOfAnotherQemuPingsAThousandTimesAndMovesUncutTcp(QemuVm.Version version) {
    pingAndMoveUncutTcp(version);
  }

  private void pingAndMoveUncutTcp(QemuVm.Version version) {
    Child node = node("node", "vm1");
    QemuVm vm =
        QemuVm.builder("stock")
            .version(version)
            .nic(new Nic.VhostUser(socket("vm1"), MAC))
            .address(GUEST + "/24")
            .start(testbed);
    vm.awaitReady(Guest.BOOT);
    pingAThousandTimes(vm);
    moveTcp(vm);
    vm.close();
    assertGsoWentUncut(node);
  }

  @Test
  @Tag("long")
  void aStockQemuGuestCanHavePackedRings() {
    Child node = node("node", "vm1");
    QemuVm vm =
        QemuVm.builder("stock")
            .nic(new Nic.VhostUser(socket("vm1"), MAC + ",packed=on"))
            .address(GUEST + "/24")
            .start(testbed);
    vm.awaitReady(Guest.BOOT);
    String features = vm.check("cat /sys/bus/virtio/devices/virtio0/features");
    assertThat(features.charAt(34)).as("RING_PACKED in " + features).isEqualTo('1');
    pingAThousandTimes(vm);
    moveTcp(vm);
    vm.close();
    assertGsoWentUncut(node);
  }

  /// The guest's kernel spreads what it sends over its processors, and the answers come back there.
  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  @Tag("long")
  void aStockQemuGuestUsesSeveralQueues(int workers) {
    Child node = node("node", "vm1", ",queues=4", workers);
    QemuVm vm =
        QemuVm.builder("stock")
            .processors(2)
            .nic(new Nic.VhostUser(socket("vm1"), MAC, 4))
            .address(GUEST + "/24")
            .start(testbed);
    vm.awaitReady(Guest.BOOT);
    assertThat(vm.check("ls -d /sys/class/net/eth0/queues/rx-* | wc -l")).isEqualTo("2");
    pingAThousandTimes(vm);
    String interrupts = "awk '/virtio0-input.%d/ { print $2 + $3 }' /proc/interrupts";
    for (int i = 0; i < 2; i++) {
      Pings pings = new Pings(50, 10, HOST);
      long before = Long.parseLong(vm.check(interrupts.formatted(i)));
      pings.assertAnswered(vm.check("taskset -c %d /bin/%s".formatted(i, pings.command())));
      assertThat(Long.parseLong(vm.check(interrupts.formatted(i))) - before)
          .as("interrupts of receive queue " + i)
          .isGreaterThanOrEqualTo(40);
    }
    moveTcp(vm);
    vm.close();
    assertGsoWentUncut(node);
  }

  /// User-mode Linux has one processor and hands its control queue to the node.
  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  @Tag("long")
  void aUserModeLinuxGuestChoosesItsQueues(int workers) {
    node("node", "vm1", ",queues=4", workers);
    UmlVm vm =
        UmlVm.start(testbed, new UmlVm.Options("uml", 192, List.of(socket("vm1")), GUEST + "/24"));
    vm.awaitReady(Guest.BOOT);
    for (int pairs : new int[] {4, 1, 2}) {
      vm.check("ethtool -L eth0 combined " + pairs);
      assertThat(vm.check("ethtool -l eth0")).containsPattern("(?s)Current.*Combined:\\s*" + pairs);
      pingAThousandTimes(vm);
    }
    assertThat(vm.agent().run("ethtool -L eth0 combined 5", WAIT).status()).isNotZero();

    vm.check("ethtool -K eth0 rxhash on");
    assertThat(vm.check("ethtool -k eth0")).contains("receive-hashing: on");
    vm.check("ethtool -L eth0 combined 4; ethtool -X eth0 weight 0 0 1 0");
    // Linux 6.12 shows the device's count for each queue, where older ones show their own.
    String third = "ethtool -S eth0 | awk '/(rx_queue_2|rx2_hw)_packets:/ { print $2 }'";
    long before = Long.parseLong(vm.check(third));
    pingAThousandTimes(vm);
    assertThat(Long.parseLong(vm.check(third)) - before).isGreaterThanOrEqualTo(1000);
  }

  @Test
  @Tag("long")
  void aFrontEndThatIsKilledMakesRoomForTheNextOneAgainAndAgain() {
    Child node = node("node", "vm1");
    for (int i = 0; i < 3; i++) {
      QemuVm vm =
          QemuVm.builder("stock" + i)
              .nic(new Nic.VhostUser(socket("vm1"), MAC))
              .address(GUEST + "/24")
              .start(testbed);
      vm.awaitReady(Guest.BOOT);
      new Pings(3, 200, HOST).assertAnswered(vm);
      vm.process().kill();
    }
    assertThat(node.alive()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"off", "on"})
  @Tag("long")
  void aNodeThatIsKilledLeavesAGuestThatGoesOnWithTheNextNode(String packed) {
    Child node = node("node", "vm1");
    QemuVm vm =
        QemuVm.builder("stock")
            .nic(new Nic.VhostUser(socket("vm1"), MAC))
            .address(GUEST + "/24")
            .more("-global", "virtio-net-pci.packed=" + packed)
            .start(testbed);
    vm.awaitReady(Guest.BOOT);
    String features = vm.check("cat $(dirname /sys/bus/virtio/devices/*/net)/features");
    assertThat(features.charAt(RING_PACKED)).isEqualTo(packed.equals("on") ? '1' : '0');
    new Pings(3, 200, HOST).assertAnswered(vm);
    UdpProbe probe = UdpProbe.start(testbed, "udp", vm, host, GUEST, HOST, UDP_PORT);
    List<UdpProbe.Mark> marks = new ArrayList<>();
    for (int i = 0; i < KILLS; i++) {
      Deadline.pause(Duration.ofSeconds(1));
      marks.add(probe.mark());
      node.kill();
      awaitCarrier(vm, 0);
      node = node("node" + i, "vm1");
      awaitCarrier(vm, 1);
      // What waits for the peer's address when the guest gives its search up gets an error, and so
      // does a ping: the search may have begun while the link was down.
      vm.pingUntilAnswered(HOST);
      new Pings(20, 100, HOST).assertAnswered(vm);
    }
    marks.add(probe.mark());
    UdpReport peer = probe.finish().peer();
    double[] outages = new double[KILLS];
    for (int i = 0; i < KILLS; i++) {
      outages[i] = peer.longestOutageWithin(marks.get(i).out(), marks.get(i + 1).out());
    }
    Arrays.sort(outages);
    System.out.printf(
        Locale.ROOT,
        "packed rings %s, %d kills: outage %.0f ms in the median, %.0f at most; of %d packets %d"
            + " lost, %d twice%n",
        packed,
        KILLS,
        outages[KILLS / 2],
        outages[KILLS - 1],
        marks.getLast().out(),
        peer.lostWithin(0, marks.getLast().out()),
        peer.duplicated());
    assertThat(peer.received()).isPositive();
    assertThat(peer.duplicated()).isZero();
  }

  private static void awaitCarrier(Guest vm, int state) {
    vm.check("until [ $(cat /sys/class/net/eth0/carrier) = " + state + " ]; do sleep 0.1; done");
  }

  private Path socket(String guest) {
    return testbed.directory().resolve(guest + ".sock");
  }

  private Child node(String name, String guest) {
    return node(name, guest, "", 1);
  }

  private Child node(String name, String guest, String more, int workers) {
    Child node =
        BraidProgram.node(
            testbed,
            name,
            host,
            "--workers",
            "" + workers,
            "--nic",
            "a0=tap:brd-a0,bridge=br0",
            "--guest",
            guest + "=" + socket(guest) + ",nic=a0" + more);
    if (!host.ip("address", "show", "dev", "br0").contains(HOST)) {
      host.address("br0", HOST + "/24");
    }
    return node;
  }

  private static void pingAThousandTimes(Guest vm) {
    new Pings(1000, 5, HOST).assertAnswered(vm);
  }

  /// A second in each direction. `./dev bench guest` measures.
  private void moveTcp(Guest vm) {
    Iperf.serve(testbed, host);
    assertThat(Iperf.sample(vm, HOST, false)).isPositive();
    assertThat(Iperf.sample(vm, HOST, true)).isPositive();
  }

  /// The node logs at its end what went through its ports: frames far above the MTU were not cut,
  /// in either direction.
  private static void assertGsoWentUncut(Child node) {
    assertThat(node.stop()).isIn(0, 143);
    Matcher nic =
        node.console()
            .await(
                Pattern.compile(
                    "a0: rx_frames=(\\d+) rx_bytes=(\\d+) tx_frames=(\\d+) tx_bytes=(\\d+)"),
                WAIT);
    assertThat(Long.parseLong(nic.group(4)) / Long.parseLong(nic.group(3)))
        .as("bytes a frame to the TAP")
        .isGreaterThan(1514);
    assertThat(node.console().lines()).noneMatch(line -> line.contains("tx_drop_error"));
  }
}
