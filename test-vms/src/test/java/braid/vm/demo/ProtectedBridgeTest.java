package braid.vm.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import braid.control.Json;
import braid.vm.Child;
import braid.vm.Deadline;
import braid.vm.Guest;
import braid.vm.Lan;
import braid.vm.Namespace;
import braid.vm.Testbed;
import braid.vm.wiring.BridgeCluster;
import braid.vm.wiring.Machine;
import braid.vm.wiring.Topology;
import braid.vm.wiring.UplinkFault;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// `braid protect` on a cluster with the packaged configuration. Each test leaves it healthy.
@Tag("real")
@Tag("extended")
class ProtectedBridgeTest {
  private static final String CONTAINER = "10.77.0.21";

  private static Testbed testbed;
  private static BridgeCluster cluster;
  private static Machine alpha;
  private static Namespace container;
  private static String unprotected;

  @BeforeAll
  static void start() {
    testbed = Testbed.open(Path.of("target", "logs", "protected-bridge"));
    cluster = BridgeCluster.start(testbed);
    alpha = cluster.nodes().alpha();
    container = cluster.container(alpha, CONTAINER);
    unprotected = host();
    cluster.protect();
    // Faults in quick succession would double the hold time.
    cluster.nodes().hosts().forEach(host -> host.run("braid protect vmbr0 flap=0"));
  }

  @AfterAll
  static void stop() {
    testbed.close();
  }

  @AfterEach
  void isHealthyAgain() {
    cluster.awaitHealthy();
    awaitAlpha();
  }

  /// The bridge's address, MTU and ports, and all rules.
  private static String host() {
    return alpha
        .network()
        .run(
            "sh",
            "-c",
            "cd /sys/class/net/vmbr0; cat address mtu; ls brif | grep -v veth; nft list ruleset");
  }

  private static void awaitAlpha() {
    cluster.awaitPing(CONTAINER);
    cluster.awaitPing(cluster.address(alpha));
  }

  @ParameterizedTest
  @EnumSource
  @Tag("proof")
  void aSilentContainerAndTheHostFollowAFailoverAndTheReturn(UplinkFault fault) {
    cluster.set(alpha, fault, true);
    Machine lender = cluster.awaitLender(alpha);

    awaitAlpha();
    assertThat(cluster.nodes().lan().portOf(BridgeCluster.mac(container, "eth0")))
        .isEqualTo(Topology.port(lender));
    container.run("ping", "-c", "1", "-w", "30", cluster.address(lender));
    cluster.set(alpha, fault, false);
  }

  /// A busy NIC sends 100 probes a second. An idle one sends about 15 probes and replies.
  private static void awaitIdleBeacons() {
    await()
        .atMost(Duration.ofMinutes(1))
        .until(ProtectedBridgeTest::beaconRates, rates -> Collections.max(rates.values()) < 35);
  }

  /// The beacons that each host sends in a second, by its name.
  private static Map<String, Long> beaconRates() {
    Map<String, Long> rates = new TreeMap<>();
    long start = System.nanoTime();
    List<Machine> hosts = cluster.nodes().hosts();
    hosts.forEach(host -> rates.put(host.name(), -host.counter("lan", "beacon_tx")));
    Deadline.pause(Duration.ofSeconds(5));
    hosts.forEach(host -> rates.merge(host.name(), host.counter("lan", "beacon_tx"), Long::sum));
    long nanos = System.nanoTime() - start;
    rates.replaceAll((_, sent) -> sent * 1_000_000_000 / nanos);
    assertThat(rates).doesNotContainValue(0L);
    return rates;
  }

  @Test
  void aFailoverIsShownAndOutlastsWhatAdministratorsDo() {
    cluster.set(alpha, UplinkFault.SILENT, true);
    Machine lender = cluster.awaitLender(alpha);
    assertThat(alpha.run("braid status"))
        .containsPattern("vmbr0 +failed-over +eth0 +" + lender.name() + "/lan");
    String screen = alpha.shell("NO_COLOR=1 script -qec 'braid status' /dev/null");
    assertThat(screen.lines()).hasSizeLessThanOrEqualTo(24);
    assertThat(screen)
        .containsPattern("bridge vmbr0 +failed-over +" + lender.name() + "/lan")
        .containsOnlyOnce("nic lan is down")
        .doesNotContain("@lan", "member lan of");
    assertThat(alpha.run("braid doctor"))
        .containsPattern("eth0 .* braid protect vmbr0")
        .containsPattern("eth1 .* as the link to the other hosts")
        .doesNotContain("veth");
    assertThat(alpha.run("braid trace vmbr0 --to 10.77.0.1"))
        .contains("tapb-vmbr0", lender.name() + "/lan");
    assertThat(alpha.run("braid events --bond vmbr0")).contains("vmbr0: lan -> ");

    for (String command :
        List.of(
            "nft flush ruleset",
            "ip link set tapb-vmbr0 nomaster",
            "ip link delete tapb-vmbr0",
            "braid reload")) {
      alpha.run(command);
      awaitAlpha();
      assertThat(host()).as(command).contains("table bridge braid-vmbr0");
    }
    alpha.upgradeNode();
    awaitAlpha();
    cluster.set(alpha, UplinkFault.SILENT, false);
  }

  @Test
  void aHostThatBorrowsDoesNotLendAndItsGroupsAreReportedAtTheLender() {
    container.ip("address", "add", "239.1.2.3/32", "dev", "eth0", "autojoin");
    await().until(() -> alpha.run("bridge mdb show").contains("239.1.2.3"));
    Child reports =
        testbed.start(
            "reports",
            cluster.nodes().lan().namespace(),
            List.of("tcpdump", "-lnQ", "in", "-i", "to-beta", "igmp"));
    reports.console().await(Pattern.compile("listening"), Guest.BOOT);

    cluster.borrow(alpha, cluster.nodes().beta());

    reports.console().await(Pattern.compile("igmp v2 report 239.1.2.3"), Guest.BOOT);
    await()
        .untilAsserted(() ->
            assertThat(cluster.nodes().beta().run("braid bond show vmbr0"))
                .containsPattern("alpha/lan +alpha +down"));
    reports.stop();
    BridgeCluster.use(alpha, "");
  }

  @ParameterizedTest
  @ValueSource(strings = {"KILL", "STOP", "TERM"})
  @Tag("proof")
  void aNodeThatFailsDuringAFailoverLeavesTheBridgeOnItsUplink(String signal) {
    cluster.set(alpha, UplinkFault.NO_TRANSMIT, true);
    awaitAlpha();

    alpha.node().signal(signal);
    misplaceContainer();
    await().until(() -> !host().contains("expires"));
    cluster.set(alpha, UplinkFault.NO_TRANSMIT, false);

    awaitAlpha();
    if (signal.equals("STOP")) {
      alpha.node().signal("CONT");
    } else {
      alpha.node().awaitExit(Guest.BOOT);
      await()
          .untilAsserted(() -> assertThat(host()).isEqualTo(unprotected.replace("brd-lan\n", "")));
      alpha.startNode();
      alpha.awaitNode();
    }
  }

  /// A station's frame that a lender sends late comes back by the uplink, and moves its FDB entry.
  private static void misplaceContainer() {
    alpha.run(
        "bridge fdb replace " + BridgeCluster.mac(container, "eth0") + " dev eth0 master dynamic");
  }

  @Test
  void aStationWhoseOwnFrameCameBackIsStillAnnounced() {
    cluster.set(alpha, UplinkFault.NO_TRANSMIT, true);
    awaitAlpha();
    // After the rounds that follow the change, and for longer than between two readings.
    Deadline.pause(Duration.ofSeconds(6));
    misplaceContainer();
    Deadline.pause(Duration.ofSeconds(2));
    cluster.set(alpha, UplinkFault.NO_TRANSMIT, false);
    await()
        .until(() ->
            cluster.nodes().lan().portOf(BridgeCluster.mac(container, "eth0")).equals("to-alpha"));
  }

  @Test
  @Tag("proof")
  void aDrillTriesEachStandbyAndReturnsWithoutItsClient() {
    for (String name : List.of("vmbr0", "all")) {
      cluster.nodes().awaitAllMembers();
      assertThat(alpha.run("braid drill --full " + name))
          .containsPattern("beta/lan +[0-9.]+ ms")
          .containsPattern("gamma/lan +[0-9.]+ ms")
          .contains("drill of " + name + ": passed");
    }
    assertThatThrownBy(() -> alpha.run("braid drill --target 10.77.0.99"))
        .hasMessageContainingAll("failed with 1", "no answer");
    assertThatThrownBy(() -> alpha.run("braid drill --target " + CONTAINER))
        .hasMessageContainingAll("failed with 1", "runs on this host");

    long before = BridgeCluster.bridge(alpha).required("failovers").longValue();
    Child drill = alpha.start("drill", "braid drill");
    await()
        .pollInterval(Duration.ofMillis(10))
        .until(() -> BridgeCluster.bridge(alpha).required("failovers").longValue() > before);
    drill.kill();
  }

  /// A switch of an EVPN fabric freezes an address that moves five times in three minutes.
  @ParameterizedTest
  @ValueSource(strings = {"vmbr0", "all"})
  void aDefaultDrillMovesTrafficThereAndBackOnce(String name) {
    cluster.nodes().awaitAllMembers();

    List<String> lines = alpha.run("braid drill " + name).lines().toList();

    assertThat(lines).filteredOn(line -> line.matches(".* [0-9.]+ ms .*")).hasSize(2);
    assertThat(lines)
        .filteredOn(line -> line.matches("(beta|gamma)/lan +- +checked without moving traffic"))
        .hasSize(1);
    assertThat(lines).contains("drill of " + name + ": passed");
  }

  @Test
  void theLanSeesAStationAtOnlyOneLenderInADefaultDrill() {
    cluster.nodes().awaitAllMembers();
    Namespace lan = cluster.nodes().lan().namespace();
    String count =
        "iifname to-%s ether saddr " + BridgeCluster.mac(container, "eth0") + " counter;";
    lan.run(
        "nft",
        "table bridge moves { chain pre { type filter hook prerouting priority 0; %s %s }; }"
            .formatted(count.formatted("beta"), count.formatted("gamma")));
    try {
      alpha.run("braid drill");

      assertThat(lan.run("nft", "list table bridge moves"))
          .containsOnlyOnce("packets 0 ")
          .containsPattern("packets [1-9]");
    } finally {
      lan.run("nft", "delete table bridge moves");
    }
  }

  @Test
  void unprotectAndADryRunLeaveTheHostAsItWas() {
    assertThat(host()).isEqualTo(unprotected.replace("eth0\n", "eth0\ntapb-vmbr0\n"));
    assertThat(alpha.run("braid protect vmbr0")).contains("protected already");
    assertThat(alpha.run("braid protect vmbr0 members=btea/lan")).contains("but unprotected");
    alpha.run("braid protect vmbr0 members=");
    cluster.awaitHealthy();
    cluster.borrow(alpha, cluster.nodes().beta());
    cluster.awaitLender(alpha);

    assertThat(alpha.run("braid unprotect vmbr0")).contains("no longer protected");

    awaitAlpha();
    assertThat(alpha.run("braid unprotect vmbr0")).contains("was not protected");
    assertThat(alpha.run("braid protect vmbr0 --dry-run"))
        .contains("nothing was changed", "tapb-vmbr0", "eth0");
    await().untilAsserted(() -> assertThat(host()).isEqualTo(unprotected));
    alpha.run("braid protect vmbr0 flap=0");
  }

  /// The lender's table of 2,048 borrowed stations overflows. Neither stations that it could not
  /// note nor the cluster's own heartbeats may count as traffic afterwards.
  @Test
  void aPortWithTooManyAddressesHidesNoOtherAndBeaconsReturnToTheirIdleRate() {
    Namespace crowd = cluster.container(alpha, "10.77.0.22");
    alpha.shell(
        "seq 30000 | sed 's/.*/00000&/; s/.*\\(..\\)\\(..\\)\\(..\\)$/fdb add 02:99:00:\\1:\\2:\\3 dev veth22 master dynamic/' | bridge -batch -");

    cluster.set(alpha, UplinkFault.CABLE, true);

    awaitAlpha();
    await()
        .until(() ->
            cluster
                    .nodes()
                    .lan()
                    .namespace()
                    .run("bridge", "fdb")
                    .lines()
                    .filter(line -> line.startsWith("02:99"))
                    .count()
                > 2048);
    crowd.ip("link", "delete", "eth0");
    cluster.set(alpha, UplinkFault.CABLE, false);
    cluster.awaitHealthy();
    awaitIdleBeacons();
  }

  @Test
  void aLenderIsNotChosenWhileOnlyTheUplinkLeadsToIt() {
    alpha.network().ip("link", "set", "eth1", "down");
    try {
      await().until(ProtectedBridgeTest::linksToBeta, List.of("eth0")::equals);

      assertThatThrownBy(() -> alpha.run("braid bond set-active vmbr0 beta/lan"))
          .hasMessageContaining("reachable only over eth0");

      assertThat(BridgeCluster.bridge(alpha).required("state").stringValue())
          .isNotEqualTo("failed-over");
    } finally {
      alpha.network().ip("link", "set", "eth1", "up");
    }

    BridgeCluster.use(alpha, "beta/lan");

    assertThat(cluster.awaitLender(alpha).name()).isEqualTo("beta");
    awaitAlpha();
    assertThat(linksToBeta()).containsExactly("eth1");
    BridgeCluster.use(alpha, "");
  }

  /// The interface that alpha's session with beta uses; none while the session moves.
  private static List<String> linksToBeta() {
    return alpha
        .ask("bonds", Json.object().put("bond", BridgeCluster.BRIDGE))
        .requiredAt("/0/paths")
        .valueStream()
        .filter(path -> path.required("member").stringValue().equals("beta/lan"))
        .filter(path -> path.required("use").stringValue().equals("active"))
        .map(path -> path.required("link").stringValue())
        .toList();
  }

  @Test
  void aBridgeOfAnotherLanUsesOnlyNicsThere() {
    Lan other = Lan.create(testbed, "other");
    Machine beta = cluster.nodes().beta();
    for (Machine host : List.of(alpha, beta)) {
      other.attach(Topology.port(host), host.network(), "eth2");
      host.shell("ip link add vmbr1 up type bridge; ip link set eth2 master vmbr1");
    }
    alpha.run("braid protect vmbr1");
    other.unplug("to-alpha");
    await().until(() -> alpha.run("braid status").contains("bond vmbr1 is down"));
    assertThat(alpha.run("braid bond show vmbr1")).doesNotContain("/lan");

    beta.run("braid protect vmbr1");

    await()
        .untilAsserted(() ->
            assertThat(alpha.run("braid status"))
                .containsPattern("vmbr1 +failed-over +eth2 +beta/vmbr1-up"));
    List.of(alpha, beta).forEach(host -> host.shell("braid unprotect vmbr1; ip link delete vmbr1"));
  }

  @Test
  void seededFaultsMakeNoLoopAndLeaveNoHostOffTheLan() {
    BridgeSoak.Result result = BridgeSoak.run(cluster, 2, 8);

    assertThat(result).matches(BridgeSoak.Result::loopFree);
  }
}
