package braid.vm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.JsonNodeFactory;

/// Our driver with several queue pairs in a booted guest: QEMU 10, an emulated VT-d, and a real
/// node as the back-end. [DriverProgram] runs in the guest.
@Tag("real")
@Tag("long")
class MultiqueueDriverTest {
  private static final Duration WAIT = Duration.ofMinutes(2);

  /// So many that every pair gets some, whichever ports they have.
  private static final int FLOWS = 24;

  /// A device of the guest.
  ///
  /// @param pairs      that it has; the driver uses two
  /// @param properties for QEMU
  private record Device(int pairs, String properties) {}

  private static final List<Device> DEVICES =
      List.of(
          new Device(2, "vectors=6,speed=10000,duplex=full"),
          new Device(4, "vectors=2,rss=on"),
          new Device(2, "vectors=0,packed=on"));

  private final Testbed testbed = Testbed.open(Path.of("target", "logs", "multiqueue-driver"));
  private Namespace host;
  private QemuVm vm;
  private Agent.Call driver;

  @AfterEach
  void close() throws IOException {
    try (testbed) {
      if (driver != null) {
        Files.write(testbed.logs().resolve("driver.log"), driver.output().lines());
      }
    }
  }

  @Test
  void allPairsCarryTrafficBeforeAndAfterTheNodeRestarts() throws IOException {
    host = testbed.namespace("host");
    host.ip("link", "add", "br0", "type", "bridge");
    host.ip("link", "set", "br0", "address", "02:00:00:00:00:fe");
    Child node = node("node");
    boot();
    assertRegistersAreAccessedOnceAtTheirWidth();
    Child server = testbed.start("iperf3", host, List.of("iperf3", "-s", "--forceflush"));
    server.console().await(Pattern.compile("Server listening"), WAIT);
    assertAllPairsCarryTraffic();
    assertThat(report(0)).containsEntry("speed", 10_000L).containsEntry("duplex", 1L);
    assertThat(report(1)).containsEntry("speed", 0L);

    node.kill();
    for (int i = 0; i < DEVICES.size(); i++) {
      awaitReport(i, "device_restarts", 1);
    }
    node("node-again");
    assertAllPairsCarryTraffic();

    assertAnnouncementsAreRequested();
    assertADeviceCanBeRemoved();
  }

  private Child node(String name) {
    List<String> arguments = new ArrayList<>(List.of("--nic", "a0=tap:brd-a0,bridge=br0"));
    for (int i = 0; i < DEVICES.size(); i++) {
      arguments.add("--guest");
      arguments.add("vm%d=%s,nic=a0,queues=%d".formatted(i, socket(i), DEVICES.get(i).pairs));
    }
    return BraidProgram.node(testbed, name, host, arguments.toArray(String[]::new));
  }

  private Path socket(int device) {
    return testbed.directory().resolve("vm" + device + ".sock");
  }

  private void boot() throws IOException {
    Path program = testbed.directory().resolve("program.class");
    try (InputStream in = DriverProgram.class.getResourceAsStream("DriverProgram.class")) {
      Files.write(program, in.readAllBytes());
    }
    QemuVm.Builder machine = QemuVm.builder("guest").braid(AppDisk.braid());
    machine.more("-fw_cfg", "name=opt/braid/program,file=" + program);
    for (int i = 0; i < DEVICES.size(); i++) {
      Device device = DEVICES.get(i);
      machine.more(
          "-chardev",
          "socket,id=s%d,path=%s,reconnect-ms=100".formatted(i, socket(i)),
          "-netdev",
          "vhost-user,id=net%1$d,chardev=s%1$d,queues=%2$d".formatted(i, device.pairs),
          "-device",
          "virtio-net-pci,netdev=net%1$d,addr=1%1$d,mac=%2$s,romfile=,disable-legacy=on,"
                  .formatted(i, mac(i))
              + "iommu_platform=on,ats=on,mq=on,"
              + device.properties);
    }
    machine.more("-D", registerTrace().toString());
    vm = machine.start(testbed);
    vm.awaitReady(Guest.BOOT);
    traceRegisterReads(true);
    driver =
        vm.agent()
            .start(
                """
                mkdir -p /tmp/braid/vm && mkfifo /tmp/requests
                cat /sys/firmware/qemu_fw_cfg/by_name/opt/braid/program/raw \
                  >/tmp/braid/vm/DriverProgram.class
                java -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Xmx96m \
                  --enable-native-access=ALL-UNNAMED -cp '/tmp:/app/lib/*' \
                  braid.vm.DriverProgram /tmp/requests 2>&1
                """);
    driver.output().await(Pattern.compile("driver is ready"), WAIT);
    for (int i = 0; i < DEVICES.size(); i++) {
      host.address("br0", "10.9.%d.1/24".formatted(i));
      vm.check(
          """
          echo 1 >/proc/sys/net/ipv4/conf/tap%1$d/arp_ignore
          ip link set tap%1$d address %2$s up && ip address add 10.9.%1$d.2/24 dev tap%1$d
          """
              .formatted(i, mac(i)));
    }
  }

  private Path registerTrace() {
    return testbed.directory().resolve("registers.trace");
  }

  private void traceRegisterReads(boolean on) {
    vm.qmp()
        .execute(
            "trace-event-set-state",
            JsonNodeFactory.instance
                .objectNode()
                .put("name", "memory_region_ops_read")
                .put("enable", on));
  }

  /// QEMU has traced the driver's start, in which it reads the configuration and rings doorbells.
  private void assertRegistersAreAccessedOnceAtTheirWidth() throws IOException {
    traceRegisterReads(false);
    // Each region of registers begins on a page border.
    List<String> reads =
        Pattern.compile(
                "addr 0x\\w*(\\w{3}) value \\w+ size (\\d) name 'virtio-pci-(notify|device)-virtio-net")
            .matcher(Files.readString(registerTrace()))
            .results()
            .map(read ->
                read.group(3) + " " + Integer.parseInt(read.group(1), 16) + ":" + read.group(2))
            .distinct()
            .toList();
    assertThat(reads)
        .as("reads as REGION OFFSET:BYTES")
        .contains("device 6:2", "device 8:2", "device 10:2", "device 12:4")
        .noneMatch(read -> read.matches("notify.*|device ([6-9]|1[0-5]):1"));
  }

  private static String mac(int device) {
    return "02:00:00:00:00:1" + device;
  }

  private Map<String, Long> report(int device) {
    int mark = driver.output().mark();
    vm.check("echo report >/tmp/requests");
    driver.output().awaitAfter(mark, Pattern.compile("report n" + (DEVICES.size() - 1)), WAIT);
    Pattern line = Pattern.compile("report n" + device + " (.*)");
    return Pattern.compile("(\\w+)=(\\d+)")
        .matcher(driver.output().awaitAfter(mark, line, WAIT).group(1))
        .results()
        .collect(Collectors.toMap(each -> each.group(1), each -> Long.valueOf(each.group(2))));
  }

  private void awaitReport(int device, String name, long value) {
    await()
        .atMost(WAIT)
        .pollInSameThread()
        .untilAsserted(() -> assertThat(report(device)).containsEntry(name, value));
  }

  private void assertAllPairsCarryTraffic() {
    for (int i = 0; i < DEVICES.size(); i++) {
      awaitReport(i, "up", 1);
      awaitReport(i, "pairs", 2);
      String peer = "10.9.%d.1".formatted(i);
      vm.pingUntilAnswered(peer);
      Map<String, Long> before = report(i);
      vm.agent().check("iperf3 -n 2M -l 8K -P %d -c %s".formatted(FLOWS, peer), WAIT);
      Map<String, Long> after = report(i);
      assertThat(after).containsEntry("control_refused", 0L).containsEntry("device_faults", 0L);
      for (String queue : List.of("rx_queue_0", "rx_queue_1", "tx_queue_0", "tx_queue_1")) {
        String counter = queue + "_frames";
        assertThat(after.get(counter)).as("n%d %s", i, counter).isGreaterThan(before.get(counter));
      }
    }
  }

  private void assertAnnouncementsAreRequested() {
    int mark = driver.output().mark();
    var parameters = JsonNodeFactory.instance.objectNode();
    parameters.put("initial", 50).put("max", 50).put("rounds", 1).put("step", 50);
    vm.qmp().execute("announce-self", parameters);
    for (int i = 0; i < DEVICES.size(); i++) {
      driver.output().awaitAfter(mark, Pattern.compile("n" + i + " is asked to announce"), WAIT);
    }
  }

  /// The kernel blocks the removal until the driver has let go. The others go on working.
  private void assertADeviceCanBeRemoved() {
    vm.agent().check("echo 1 >/sys/bus/pci/devices/0000:00:10.0/remove", WAIT);
    vm.pingUntilAnswered("10.9.1.1");
    vm.check("echo end >/tmp/requests");
    driver.output().await(Pattern.compile("driver has ended"), WAIT);
    assertThat(vm.check("readlink /sys/bus/pci/devices/0000:00:11.0/driver"))
        .endsWith("virtio-pci");
  }
}
