package braid.vm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Unmodified Linux guests behind an emulated VT-d on a real `braid node`: the guest's own driver
/// maps every buffer for itself, and takes the mapping back when the device is done with it.
///
/// The system property `braid.iommu.frames` sets how many frames go each way.
@Tag("real")
@Tag("long")
class TranslatedGuestTest {
  private static final Duration WAIT = Duration.ofMinutes(3);
  private static final String MAC = "02:00:00:00:00:01";
  private static final String HOST = "10.9.0.1";
  private static final String GUEST = "10.9.0.2";

  /// 1,024 entries: a descriptor table of four pages.
  private static final String LARGE_RINGS = ",rx_queue_size=1024,tx_queue_size=1024";

  private static final int FRAMES = Integer.getInteger("braid.iommu.frames", 1500);
  private static final int RELOADS = 10;
  private static final Duration IDLE = Duration.ofSeconds(3);

  private Testbed testbed;

  @AfterEach
  void close() {
    testbed.close();
  }

  /// The guest sets the pace, so that a busy machine makes it slow and not lossy: a frame each way
  /// every millisecond, if it can.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void everyFrameArrivesInBothDirections(boolean strict) throws IOException {
    String mode = strict ? "strict" : "lazy";
    testbed = Testbed.open(Path.of("target", "logs", "translated-" + mode));
    testbed.endsFirst();
    Namespace host = testbed.namespace("host");
    Child node = node(host);
    QemuVm vm = start(strict);
    assertThat(vm.check("cat /sys/kernel/iommu_groups/*/type | sort | uniq"))
        .isEqualTo(strict ? "DMA" : "DMA-FQ");

    Pings pings = new Pings(FRAMES, 1, HOST);
    // The last deadline on the command line counts.
    String said = vm.agent().check("/bin/" + pings.command() + " -w " + WAIT.toSeconds(), WAIT);
    System.out.printf(
        Locale.ROOT,
        "%s: %s; the guest's IOMMU reported %s faults%n",
        mode,
        said.lines().dropWhile(line -> !line.contains("transmitted")).toList(),
        vm.check("dmesg | grep -c 'DMAR.*fault addr' || true"));
    pings.assertAnswered(said);
    assertThat(said).doesNotContain("duplicates");
    // The compiler may still be at work for a while; a node that polls never gets there.
    await("an idle node rests").pollInSameThread().until(() -> busyWhileIdle(node) < 0.25);
    vm.close();
    node.stop();
    Matcher counted =
        node.console().await(Pattern.compile("iotlb_hits=(\\d+) iotlb_misses=(\\d+)"), WAIT);
    double hits = Long.parseLong(counted.group(1));
    double misses = Long.parseLong(counted.group(2));
    System.out.printf(
        Locale.ROOT,
        "%s: %.0f %% of translations were known%n",
        mode,
        100 * hits / (hits + misses));
    assertThat(hits).as("each frame takes one at least").isGreaterThan(2 * FRAMES);
  }

  /// Frames of many pages, as fast as they go.
  @Test
  void framesOfManyPagesGoThroughUncut() {
    testbed = Testbed.open(Path.of("target", "logs", "translated-large"));
    testbed.endsFirst();
    Namespace host = testbed.namespace("host");
    node(host);
    QemuVm vm = start(false);
    Pings pings = new Pings(200, 5, HOST);
    pings.assertAnswered(vm.check("/bin/" + pings.command() + " -s 1400"));
    Child server = testbed.start("iperf3", host, List.of("iperf3", "-s", "--forceflush"));
    server.console().await(Pattern.compile("Server listening"), WAIT);
    for (String way : List.of("", "-R ")) {
      String said = vm.agent().check("iperf3 -t 2 " + way + "-c " + HOST, WAIT);
      assertThat(said).containsPattern("[1-9][0-9.]* [KMG]bits/sec.*receiver");
      System.out.println(said.lines().filter(line -> line.contains("receiver")).toList());
    }
  }

  /// Each load of the driver puts its rings on other pages, often at the same I/O virtual
  /// addresses, and QEMU reports no invalidation between two loads.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theNicWorksAfterEachReloadOfItsDriver(boolean strict) {
    testbed = Testbed.open(Path.of("target", "logs", "translated-reload-" + strict));
    testbed.endsFirst();
    Child node = node(testbed.namespace("host"));
    QemuVm vm = start(strict);
    vm.pingUntilAnswered(HOST);

    for (int reload = 1; reload <= RELOADS; reload++) {
      vm.check(
          "rmmod virtio_net && modprobe virtio_net && ip link set eth0 up"
              + (" && ip address add " + GUEST + "/24 dev eth0"));
      String said = vm.check("/bin/ping -c 20 -i 0.01 -w 30 " + HOST + " || true");
      assertThat(said).as("after reload %d", reload).containsPattern(" 2\\d received");
    }

    assertThat(node.console().lines()).noneMatch(line -> line.contains("the guest broke"));
  }

  private QemuVm start(boolean strict) {
    QemuVm vm =
        QemuVm.builder("stock")
            .nic(new Nic.VhostUser(testbed.directory().resolve("vm1.sock"), MAC + LARGE_RINGS))
            .translated(strict)
            .address(GUEST + "/24")
            .start(testbed);
    vm.awaitReady(Guest.BOOT);
    return vm;
  }

  private Child node(Namespace host) {
    Child node =
        testbed.start(
            "node",
            host,
            // Each frame takes several messages between QEMU and the node's control thread.
            testbed.ahead(
                BraidProgram.nodeCommand(
                    testbed,
                    "node",
                    "--nic",
                    "a0=tap:brd-a0,bridge=br0",
                    "--guest",
                    "vm1=" + testbed.directory().resolve("vm1.sock") + ",nic=a0")));
    node.console().await(Pattern.compile("node is ready"), WAIT);
    host.address("br0", HOST + "/24");
    return node;
  }

  /// Share of a processor that the node takes while no frame moves.
  private static double busyWhileIdle(Child node) throws IOException {
    long before = ticks(node);
    Deadline.pause(IDLE);
    return (ticks(node) - before) / 100.0 / IDLE.toSeconds();
  }

  /// User and system time, in hundredths of a second.
  private static long ticks(Child node) throws IOException {
    String stat = Files.readString(Path.of("/proc", Long.toString(node.pid()), "stat"));
    String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
    return Long.parseLong(fields[11]) + Long.parseLong(fields[12]);
  }
}
