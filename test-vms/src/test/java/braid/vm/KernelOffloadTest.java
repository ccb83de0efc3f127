package braid.vm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import braid.control.Json;
import braid.control.NodeView;
import braid.kernel.Fd;
import braid.kernel.net.TcxProgram;
import braid.vm.wiring.Machine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// docs/offload.md. The guest `one` is an interface of the node's own network namespace, so the
/// kernel can forward for it. The guest `two` is moved to another namespace.
@Tag("real")
class KernelOffloadTest {
  private static final String GATEWAY = "10.77.0.1";
  private static final String NEIGHBOUR = "10.77.0.3";
  private static final String MAC = "52:54:00:00:00:01";
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final int PINGS = 100;

  private static final String PACKET_NICS =
      """
      nics:
        a: {packet: eth0}
        b: {packet: eth1}
      """;

  private static final String GUESTS =
      """
      bonds:
        all: {members: ["*"], primary: a}
      guests:
        one: {tap: one, bond: all, mac: %s, anti-spoof: off}
        two: {tap: two, bond: all}
      """
          .formatted(MAC);

  private Testbed testbed;
  private Lan lan;
  private Machine host;
  private Namespace neighbour;

  @AfterEach
  void end() {
    testbed.close();
  }

  @Test
  void theKernelForwardsWhatTheNodeWouldAndTheNodeKeepsItsPromises() throws IOException {
    start("offload", PACKET_NICS);
    assertOffloaded();
    await().atMost(PATIENCE).until(() -> guest("two").notOffloaded().contains("namespace"));
    assertThat(host.run("braid status")).containsPattern("tap one +yes");

    localGuestsAreReachedThroughTheNode();
    aGuardedGuestSendsThroughTheNode();

    Child stream = startStream();
    failsOver(() -> lan.unplug("p0"), () -> lan.plug("p0"));
    failsOver(() -> lan.silence("p0"), () -> lan.restore("p0"));
    aCaptureSeesEveryFrame();
    settingsTakeItBack();
    host.upgradeNode();
    assertOffloaded();
    assertMoves(stream);
    stream.stop();

    host.stopNode();
    assertHostIsClean();
  }

  @Test
  @Tag("long")
  void theOperatorsFiltersStayAndAKilledNodeLeavesNothingBehind() throws IOException {
    start("offload-operator", PACKET_NICS);
    theOperatorsQdiscsAndFiltersComeFirst();
    aSaturatedUplinkIsSharedFairly();

    host.node().kill();
    assertThat(host.run("tc filter show dev eth0 ingress")).contains("mirred");
    host.run("braid clean");
    assertHostIsClean();

    // The capabilities of braid.service.
    String limited = "setpriv --bounding-set=-all,+net_admin,+net_raw,+chown braid node --config ";
    Child node = host.start("limited", limited + Machine.CONFIGURATION);
    node.console().await(Pattern.compile("node is ready"), PATIENCE);
    assertOffloaded();
    node.kill();
    host.run("ip link delete one");
    host.startNode();
    host.awaitNode();
    host.network().address("one", "10.77.0.2/24");
    assertOffloaded();
    host.stopNode();
    assertHostIsClean();
  }

  @Test
  @Tag("long")
  void aTcxProgramThatComesLaterEndsTheOffloadWhileItStays() throws IOException {
    start("offload-tcx", PACKET_NICS);
    assertOffloaded();

    try (Fd _ = TcxProgram.attach(host.network().name(), "eth0", TcxProgram.INGRESS)) {
      // No status before the answer: it makes the node read the kernel's filters at once.
      awaitAnswer(GATEWAY);
      assertThat(host.run(ping(GATEWAY))).contains(" 0% packet loss").doesNotContain("DUP");
      awaitObstacle("tcx program");
    }
    assertOffloaded();
  }

  @Test
  @Tag("long")
  void stationsBehindABridgeAreOffloadedThroughANicInABridge() throws IOException {
    start(
        "offload-bridges",
        """
        nics:
          a: {tap: brd-a, bridge: br0, uplink: eth0}
          b: {macvtap: eth1}
        """);
    assertOffloaded();
    localGuestsAreReachedThroughTheNode();
    failsOver(() -> lan.unplug("p0"), () -> lan.plug("p0"));

    host.run("braid guests add many tap=many");
    Namespace container = testbed.namespace("container");
    host.network().veth("veth0", container, "eth0");
    host.shell(
        """
        ip link add br1 up type bridge
        ip link set many master br1
        ip link set veth0 up master br1
        """);
    container.ip("link", "set", "eth0", "up");
    container.address("eth0", "10.77.0.4/24");
    await()
        .atMost(PATIENCE)
        .ignoreException(TestbedException.class)
        .untilAsserted(() -> {
          assertThat(container.run(ping(GATEWAY).split(" "))).doesNotContain("DUP");
          assertThat(counters("many").get("rx_offloaded")).isGreaterThanOrEqualTo(PINGS);
          assertThat(counters("many").get("tx_offloaded")).isGreaterThanOrEqualTo(PINGS);
        });
  }

  private void start(String name, String nics) throws IOException {
    testbed = Testbed.open(Path.of("target", "logs", name));
    lan = Lan.create(testbed, "lan");
    lan.address(GATEWAY + "/24");
    host = new Machine(testbed, "alpha");
    for (int i = 0; i < 2; i++) {
      lan.attach("p" + i, host.network(), "eth" + i);
    }
    // Otherwise the host would answer ARP for its guest's address on each NIC.
    host.run("sysctl -w net.ipv4.conf.all.arp_ignore=1");
    host.install(Files.writeString(testbed.directory().resolve("braid.yaml"), nics + GUESTS));
    host.startNode();
    host.awaitNode();
    host.network().address("one", "10.77.0.2/24");
    neighbour = testbed.namespace("neighbour");
    host.network().ip("link", "set", "two", "netns", neighbour.name());
    neighbour.ip("link", "set", "two", "up");
    neighbour.address("two", NEIGHBOUR + "/24");
  }

  private void localGuestsAreReachedThroughTheNode() {
    awaitAnswer(NEIGHBOUR);
    long before = throughWorker("rx");
    assertThat(host.run(ping(NEIGHBOUR))).contains(" 0% packet loss").doesNotContain("DUP");
    assertThat(throughWorker("rx") - before).isGreaterThanOrEqualTo(PINGS);
  }

  private void aGuardedGuestSendsThroughTheNode() {
    host.shell("sed -i 's/spoof: off/spoof: on/' " + Machine.CONFIGURATION + "; braid reload");
    assertThat(host.run("tc filter show dev one egress")).isEmpty();
    assertThat(host.run("braid status")).containsPattern("tap one +receive only: .*'anti-spoof'");
    awaitAnswer(GATEWAY);
    assertThat(guest("one").offloaded()).isTrue();
    Map<String, Long> before = counters("one");
    assertThat(host.run(ping(GATEWAY))).contains(" 0% packet loss").doesNotContain("DUP");
    Map<String, Long> after = counters("one");
    assertThat(grown(before, after, "rx_offloaded")).isZero();
    assertThat(grown(before, after, "tx_offloaded")).isGreaterThanOrEqualTo(PINGS);
    aForeignSourceAddressIsStillDropped();
    host.shell("sed -i 's/spoof: on/spoof: off/' " + Machine.CONFIGURATION + "; braid reload");
    assertOffloaded();
  }

  private void aForeignSourceAddressIsStillDropped() {
    String foreign = "52:54:00:00:00:66";
    String switchPort = "one@all";
    Map<String, Long> before = counters(switchPort);
    host.shell(
        """
        ip link add link one name foreign address %s up type macvlan
        ip address add 10.66.0.2/24 dev foreign
        ip neighbour add 10.66.0.1 lladdr 02:00:00:00:66:01 dev foreign
        ping -c 5 -i 0.01 -W 0.1 10.66.0.1 || true
        ip link delete foreign
        """
            .formatted(foreign));
    await().until(() -> grown(before, counters(switchPort), "tx_drop_spoofed") >= 5);
    assertThat(lan.namespace().run("bridge", "fdb")).contains(MAC).doesNotContain(foreign);
  }

  private void failsOver(Runnable fault, Runnable repair) {
    fault.run();
    awaitPort("p1");
    assertOffloaded();
    repair.run();
    awaitPort("p0");
    assertOffloaded();
  }

  private void aCaptureSeesEveryFrame() {
    Child capture = host.start("capture", "braid capture one");
    awaitObstacle("a capture runs");
    capture.console().await(Pattern.compile("TCP"), PATIENCE);
    capture.stop();
    assertOffloaded();
  }

  private void settingsTakeItBack() {
    host.run("braid guests set one offload=off");
    assertThat(guest("one").notOffloaded()).contains("offload: off");
    assertHostIsClean();
    long before = throughWorker("rx");
    host.run(ping(GATEWAY));
    assertThat(throughWorker("rx") - before).isGreaterThanOrEqualTo(PINGS);
    host.run("braid guests set one offload=on");
    assertOffloaded();

    host.ask("bond.set-mode", Json.object().put("bond", "all").put("mode", "flowlet"));
    awaitObstacle("active-backup");
    host.shell("sed -i 's/mac: 52/rate: 100, &/' " + Machine.CONFIGURATION + "; braid reload");
    assertThat(guest("one").notOffloaded()).contains("'rate'");
    host.shell("sed -i 's/rate: 100, //' " + Machine.CONFIGURATION + "; braid reload");
    assertOffloaded();
  }

  private void theOperatorsQdiscsAndFiltersComeFirst() {
    assertOffloaded();
    String accept = "protocol ip u32 match u32 0 0 flowid 1:1";
    host.run("tc filter add dev eth0 ingress pref 5 " + accept);
    awaitObstacle("priority 5");
    assertThat(host.run(ping(GATEWAY))).contains(" 0% packet loss");
    assertThat(host.run("tc filter show dev eth0 ingress")).contains("pref 5 u32");

    host.run("tc qdisc del dev eth0 clsact");
    assertOffloaded();
    host.shell("tc qdisc del dev eth0 clsact && tc qdisc replace dev eth0 ingress || true");
    assertOffloaded();
    host.run("tc qdisc del dev eth0 parent ffff:fff1");

    host.run("tc qdisc add dev one root tbf rate 100mbit burst 100000 limit 1000000");
    awaitObstacle("root qdisc of one");
    host.run("tc qdisc del dev one root");
    assertOffloaded();
  }

  private void aSaturatedUplinkIsSharedFairly() {
    host.run("tc qdisc add dev eth0 root tbf rate 5mbit burst 10000 limit 100000");
    Child stream = startStream();
    Child other = testbed.start("other", neighbour, List.of("ping", "-i", "0.2", GATEWAY));
    awaitObstacle("saturated");
    other.stop();
    awaitObstacle("");
    assertMoves(stream);
    stream.stop();
    host.run("tc qdisc del dev eth0 root");
    // Any frame of the other guest can end the offload again while the uplink is saturated.
    assertOffloaded();
  }

  /// One TCP connection from the guest. It prints a line each second, and ends when it breaks.
  private Child startStream() {
    testbed
        .start("server", lan.namespace(), List.of("iperf3", "-s", "-1", "--forceflush"))
        .console()
        .await(Pattern.compile("Server listening"), PATIENCE);
    Child stream = host.start("stream", "iperf3 -t 0 -b 10M --forceflush -c " + GATEWAY);
    stream.console().await(Pattern.compile("Mbits/sec"), PATIENCE);
    return stream;
  }

  private void assertMoves(Child stream) {
    long before = counters("one").get("rx_bytes");
    await().atMost(PATIENCE).until(() -> counters("one").get("rx_bytes") > before + 1_000_000);
    assertThat(stream.alive()).isTrue();
  }

  /// Pings pass the kernel in both directions, each once, and the counters include them.
  private void assertOffloaded() {
    awaitObstacle("");
    awaitAnswer(GATEWAY);
    // The switches may have just learned the guest's address from that ping.
    guest("one");
    Map<String, Long> before = counters("one");
    assertThat(host.run(ping(GATEWAY))).contains(" 0% packet loss").doesNotContain("DUP");
    Map<String, Long> after = counters("one");
    for (String way : List.of("rx", "tx")) {
      long offloaded = grown(before, after, way + "_offloaded");
      assertThat(offloaded).as(way).isGreaterThanOrEqualTo(PINGS);
      assertThat(grown(before, after, way + "_frames") - offloaded).as(way).isBetween(0L, 50L);
    }
  }

  private static long grown(Map<String, Long> before, Map<String, Long> after, String counter) {
    return after.getOrDefault(counter, 0L) - before.getOrDefault(counter, 0L);
  }

  private void assertHostIsClean() {
    assertThat(host.run("ip link")).doesNotContain("braid.offload", "brd-oi");
    assertThat(host.run("tc qdisc")).doesNotContain("clsact");
  }

  private static String ping(String address) {
    return "ping -c " + PINGS + " -i 0.002 -W 5 " + address;
  }

  private void awaitAnswer(String address) {
    await()
        .atMost(PATIENCE)
        .ignoreException(TestbedException.class)
        .until(() -> host.run("ping -c 1 -W 1 " + address).contains("1 received"));
  }

  private void awaitPort(String port) {
    await().atMost(PATIENCE).until(() -> lan.portOf(MAC), port::equals);
  }

  private void awaitObstacle(String part) {
    await()
        .atMost(PATIENCE)
        .untilAsserted(() -> {
          assertThat(guest("one").notOffloaded()).contains(part);
          assertThat(guest("one").offloaded()).as("%s", guest("one")).isEqualTo(part.isEmpty());
        });
  }

  private long throughWorker(String way) {
    Map<String, Long> counters = counters("one");
    return counters.get(way + "_frames") - counters.getOrDefault(way + "_offloaded", 0L);
  }

  private NodeView.Status status() {
    return Json.read(NodeView.Status.class, host.ask("status"));
  }

  private NodeView.Guest guest(String name) {
    return status().guests().stream().filter(it -> it.name().equals(name)).findAny().orElseThrow();
  }

  private Map<String, Long> counters(String guest) {
    return status().ports().stream()
        .filter(port -> port.name().equals(guest))
        .findAny()
        .orElseThrow()
        .counters();
  }
}
