package braid.vm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import braid.control.RefusedException;
import braid.kernel.Fd;
import braid.kernel.net.TcxProgram;
import braid.vm.wiring.BridgeCluster;
import braid.vm.wiring.Machine;
import braid.vm.wiring.Topology;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Alpha borrows the uplink of beta, which has a packet filter. Each test leaves the cluster
/// healthy.
@Tag("real")
@Tag("long")
@Tag("clusters")
class LenderFirewallTest {
  private static final String BORROWED = "10.77.0.21";
  private static final String ON_LENDER = "10.77.0.22";
  private static final Duration PATIENCE = Duration.ofSeconds(40);

  private static Testbed testbed;
  private static BridgeCluster cluster;
  private static Machine alpha;
  private static Machine beta;
  private static Namespace container;
  private static Namespace lan;

  @BeforeAll
  static void start() {
    testbed = Testbed.open(Path.of("target", "logs", "lender-firewall"));
    cluster = BridgeCluster.start(testbed);
    alpha = cluster.nodes().alpha();
    beta = cluster.nodes().beta();
    lan = cluster.nodes().lan().namespace();
    container = cluster.container(alpha, BORROWED);
    cluster.container(beta, ON_LENDER);
    beta.network().run("sysctl", "-qw", "net.bridge.bridge-nf-call-iptables=1");
    cluster.nodes().hosts().forEach(host -> host.run("braid protect vmbr0 flap=0 hold=1s"));
    cluster.awaitHealthy();
  }

  @AfterAll
  static void stop() {
    testbed.close();
  }

  @AfterEach
  void repair() {
    beta.run("nft flush ruleset");
    lan.run("nft", "flush", "ruleset");
    BridgeCluster.use(alpha, "");
    cluster.awaitHealthy();
  }

  /// Adds a chain to the forward hook of a family on the lender.
  private static void filter(String family, String policy, String rule) {
    beta.network()
        .run(
            "nft",
            "table %s test { chain forward { type filter hook forward priority 0; policy %s; %s\n}; }"
                .formatted(family, policy, rule));
  }

  private static void borrow() {
    cluster.borrow(alpha, beta);
    assertThat(cluster.awaitLender(alpha)).isEqualTo(beta);
  }

  private static String ping(Namespace from, String arguments) {
    return from.run("sh", "-c", "ping -n -c 5 -i 0.05 -W 1 " + arguments + " 2>&1; true");
  }

  private static void assertPings(Namespace from, String arguments) {
    assertThat(ping(from, arguments)).contains(" 5 received").doesNotContain("DUP!");
  }

  private static String filters() {
    return beta.shell(
        "tc qdisc show dev eth0; tc filter show dev eth0 ingress; ip link show eth0 | tail -n +3");
  }

  private static void awaitBypass(boolean open) {
    await()
        .atMost(PATIENCE)
        .until(() -> beta.run("bridge link show dev brd-lan").contains("disabled") == open);
  }

  @Test
  void dockersForwardPolicyDoesNotStopBorrowedTraffic() {
    filter("ip", "drop", "counter");
    assertThat(alpha.run("braid drill")).contains("beta/lan", "passed");

    borrow();

    cluster.awaitPing(BORROWED);
    assertPings(container, "-s 1472 " + Topology.GATEWAY);
    assertPings(container, cluster.address(beta));
    assertPings(beta.network(), BORROWED);
    assertThat(ping(container, ON_LENDER)).contains(" 0 received");
    container.run("sysctl", "-qw", "net.ipv4.icmp_echo_ignore_broadcasts=0");
    assertPings(lan, "-b 10.77.0.255");
    assertPings(beta.network(), "-b 10.77.0.255");
  }

  @Test
  void aConnectionOutlivesTwoFailoversThroughALenderThatDropsInvalidPackets() {
    filter("ip", "accept", "ct state invalid drop");
    Child server = testbed.start("server", lan, List.of("iperf3", "-s", "--forceflush"));
    server.console().await(Pattern.compile("listening"), Guest.BOOT);
    borrow();
    Child client =
        testbed.start(
            "client", container, List.of("iperf3", "-c", Topology.GATEWAY, "-t", "0", "-b", "50M"));
    awaitProgress();
    BridgeCluster.use(alpha, "lan");
    await().until(() -> BridgeCluster.bridge(alpha).path("via").stringValue("").equals("eth0"));
    awaitProgress();

    borrow();

    awaitProgress();
    client.kill();
    server.kill();
  }

  /// Waits for more bytes than a TCP window holds.
  private static void awaitProgress() {
    String counter = "/sys/class/net/eth0/statistics/tx_bytes";
    long start = Long.parseLong(container.run("cat", counter).strip());
    await()
        .atMost(PATIENCE)
        .until(() -> Long.parseLong(container.run("cat", counter).strip()) > start + 10_000_000);
  }

  @Test
  void aRuleThatNamesTheUplinkAlsoProtectsTheLendersGuestsFromBorrowers() {
    borrow();
    assertPings(container, ON_LENDER);

    filter("bridge", "accept", "iifname eth0 ether type ip drop");

    assertThat(ping(container, ON_LENDER)).contains(" 0 received");
    assertPings(container, Topology.GATEWAY);
  }

  /// The lender's rules for its uplink decide about frames for its host and these guests only.
  private static void assertTreatedAsTheLan(String... guests) {
    cluster.awaitPing(BORROWED);
    List<String> targets =
        Stream.concat(Stream.of(cluster.address(beta), ON_LENDER), Stream.of(guests)).toList();
    targets.forEach(target -> assertPings(container, "-s 1472 " + target));
    beta.network()
        .run(
            "nft",
            "table bridge test { chain pre { type filter hook prerouting priority 0;"
                + " iifname eth0 ip saddr "
                + BORROWED
                + " drop; }; }");
    targets.forEach(target -> assertThat(ping(container, target)).contains(" 0 received"));
    filter("ip", "drop", "counter");
    assertPings(container, Topology.GATEWAY);
    container.run("sysctl", "-qw", "net.ipv4.icmp_echo_ignore_broadcasts=0");
    assertPings(lan, "-b 10.77.0.255");
  }

  @Test
  void theRulesHoldWhileAGuestOfTheLendersNodeRuns() {
    borrow();
    beta.run("braid guests add own tap=own");
    try {
      Namespace guest = testbed.namespace("own");
      beta.network().ip("link", "set", "own", "netns", guest.name());
      guest.ip("link", "set", "own", "up");
      guest.address("own", "10.77.0.23/24");
      awaitBypass(false);
      cluster.awaitPing("10.77.0.23");
      assertTreatedAsTheLan("10.77.0.23");
      assertThat(ping(guest, Topology.GATEWAY)).contains(" 0 received");
    } finally {
      beta.run("braid guests remove own");
    }
    awaitBypass(true);
    await().untilAsserted(() -> assertThat(beta.run("ip link")).doesNotContain("brd-host"));
  }

  @Test
  void theRulesHoldOnABridgeThatIsNotProtectedAndItsUplinkGetsNoFilter() {
    beta.run("braid unprotect vmbr0");
    try {
      await().untilAsserted(() -> assertThat(filters()).doesNotContain("clsact", "braid.filter"));
      // The lender's beacons begin anew, from another address.
      await().ignoreExceptions().untilAsserted(LenderFirewallTest::borrow);
      assertTreatedAsTheLan();
      assertThat(cluster.awaitLender(alpha)).isEqualTo(beta);
    } finally {
      beta.run("braid protect vmbr0 flap=0 hold=1s");
    }
    awaitBypass(true);
  }

  @Test
  void otherProgramsFiltersAndShapersWorkBesideTheBypass() {
    borrow();
    String accept = " protocol ip u32 match u32 0 0 flowid 1:1";
    beta.run("tc qdisc add dev eth0 root tbf rate 100mbit burst 100000 limit 1000000");
    try {
      beta.run("tc filter add dev eth0 ingress" + accept);
      beta.run("tc filter add dev eth0 egress" + accept);
      assertTreatedAsTheLan();
      awaitBypass(true);
      beta.run("nft flush ruleset");

      beta.run("tc filter add dev eth0 ingress pref 1" + accept);
      awaitBypass(false);
      assertTreatedAsTheLan();
      assertThat(filters()).contains("tbf", "pref 1 u32");
    } finally {
      beta.shell("tc qdisc del dev eth0 root; tc qdisc del dev eth0 clsact");
    }
    awaitBypass(true);
  }

  @Test
  void aTcxProgramThatComesDuringALoanCutsNoBorrowerOff() {
    borrow();
    cluster.awaitPing(BORROWED);
    awaitBypass(true);

    try (Fd _ = TcxProgram.attach(beta.network().name(), "eth0", TcxProgram.INGRESS)) {
      awaitBypass(false);
      assertTreatedAsTheLan();
      assertThat(cluster.awaitLender(alpha)).isEqualTo(beta);
    }
    awaitBypass(true);
  }

  @Test
  void aRuleSetThatWasSavedInAFailoverLoadsAfterwards() {
    borrow();
    assertThat(beta.run("nft list ruleset")).isBlank();
    alpha.shell("nft add table ip own; nft list ruleset >/run/saved.nft; nft flush ruleset");
    assertThat(alpha.run("cat /run/saved.nft")).contains("braid-vmbr0");
    BridgeCluster.use(alpha, "");
    await().atMost(PATIENCE).until(() -> alpha.run("nft list tables").isBlank());

    alpha.run("nft -f /run/saved.nft");

    assertThat(alpha.run("nft list tables").strip()).isEqualTo("table ip own");
  }

  @Test
  void protectRefusesRulesThatItCannotCarryOverUntilTheyAreAccepted() {
    beta.run("braid unprotect vmbr0");
    await().untilAsserted(() -> assertThat(filters()).doesNotContain("clsact", "braid."));
    beta.shell(
        """
        nft 'table bridge t { chain a { iifname "eth*" accept; }; chain b { oif eth0 accept; }; }'
        nft 'table bridge t { chain other { iifname eth accept; iifname eth0 counter; }; }'
        nft 'table netdev t { chain c { type filter hook ingress device eth0 priority 0; }; }'
        """);
    String accept = "accept=nft/bridge/t/a,nft/bridge/t/b";

    assertThatThrownBy(() -> beta.run("braid protect vmbr0"))
        .hasMessageContaining("chain a of table bridge t treats tapb-vmbr0 otherwise than eth0")
        .hasMessageContaining("'braid protect vmbr0 " + accept + "'");
    assertThat(beta.run("ip link")).doesNotContain("tapb-");

    beta.run("braid protect vmbr0 flap=0 hold=1s " + accept);
    assertThat(beta.run("braid status"))
        .contains("vmbr0 accepts these differences: nft/bridge/t/a");
    assertThat(beta.run("braid drill")).contains("passed");

    beta.run("braid protect vmbr0 accept=nft/bridge/t/a");
    assertThatThrownBy(() -> beta.run("braid drill"))
        .hasMessageContaining("chain b of table bridge t");
    beta.run("nft flush ruleset");
    beta.run("braid protect vmbr0 accept=");
    awaitBypass(true);
  }

  @Test
  void anUpgradeEndsNoFailoverAndTheNextOneIsForbidden() {
    alpha.shell("nft 'table bridge t { chain a { iifname eth0 accept; }; }'");
    alpha.run("braid protect vmbr0 accept=nft/bridge/t/a");
    try {
      alpha.network().ip("link", "set", "eth0", "down");
      cluster.awaitLender(alpha);
      // The next process finds the difference without its acceptance, as after the release.
      alpha.shell("sed -i 's|nft/bridge/t/a|nft/bridge/t/z|' /var/lib/braid/state.json");

      alpha.upgradeNode();

      await()
          .atMost(PATIENCE)
          .until(() -> alpha.ask("status").toString().contains("cannot fail over again"));
      cluster.awaitLender(alpha);
      cluster.awaitPing(BORROWED);
      alpha.network().ip("link", "set", "eth0", "up");
      await()
          .atMost(PATIENCE)
          .until(() -> alpha.ask("status").toString().contains("vmbr0 does not fail over"));
      cluster.awaitPing(BORROWED);
    } finally {
      alpha.network().ip("link", "set", "eth0", "up");
      alpha.run("nft flush ruleset");
      alpha.run("braid protect vmbr0 accept=");
    }
  }

  @Test
  void theKeyRestoresTheFilterAndTheDrillFindsThatItBlocks() {
    borrow();
    beta.run("braid protect vmbr0 filter-borrowed=true");
    try {
      awaitBypass(false);
      assertThat(filters()).doesNotContain("clsact", "braid.");
      assertPings(lan, BORROWED);
      BridgeCluster.use(alpha, "");
      cluster.awaitHealthy();

      filter("ip", "drop", "counter");

      assertThatThrownBy(() -> alpha.run("braid drill"))
          .hasMessageFindingMatch("beta/lan +- +not tried: it passes no IP packets")
          .hasMessageFindingMatch("gamma/lan +[0-9.]+ ms");
    } finally {
      beta.run("braid protect vmbr0 filter-borrowed=");
    }
    awaitBypass(true);
    assertThat(alpha.run("braid drill")).contains("passed");
  }

  @Test
  void theDrillFindsAPathThatDropsFullSizedPackets() {
    lan.run(
        "nft",
        "table bridge test { chain pre { type filter hook prerouting priority 0;"
            + " iifname to-beta ip length > 1400 drop; }; }");

    assertThatThrownBy(() -> alpha.run("braid drill"))
        .hasMessageFindingMatch("beta/lan .* it passes no packets of 1500 bytes");
  }

  /// Isolated ports hide the lender from the check between the node's own ports.
  @Test
  void theDrillPingsTheGatewayThroughEachMember() {
    lan.run(
        "nft",
        "table bridge test { chain in { type filter hook input priority 0;"
            + " iifname to-beta ether type ip drop; }; }");

    assertThatThrownBy(() -> alpha.run("braid drill --full"))
        .hasMessageFindingMatch("beta/lan .* ARP is answered through it, but ping is not");
  }

  /// Whichever member gets the traffic, one of the two cases has the fault at the other.
  @ParameterizedTest
  @ValueSource(strings = {"beta", "gamma"})
  void aDefaultDrillFindsAnyMemberThatDoesNotReachTheGateway(String lender) {
    lan.run(
        "nft",
        "table bridge test { chain in { type filter hook input priority 0; iifname to-"
            + lender
            + " arp saddr ip != "
            + cluster.address(cluster.nodes().hosts().get(lender.equals("beta") ? 1 : 2))
            + " drop; }; }");

    assertThatThrownBy(() -> alpha.run("braid drill"))
        .hasMessageFindingMatch(lender + "/lan +- +no answer through it");
  }

  @Test
  void theBypassOutlastsAnUpgradeAndWhatAdministratorsDo() {
    filter("ip", "drop", "counter");
    borrow();
    for (String command :
        List.of(
            "tc qdisc del dev eth0 clsact",
            "ip link set brd-lan nomaster",
            "ip link set brd-lan down")) {
      beta.run(command);
      cluster.awaitPing(BORROWED);
    }

    beta.upgradeNode();

    awaitBypass(true);
    borrow();
    cluster.awaitPing(BORROWED);
    assertThat(filters()).containsOnlyOnce("braid.filter.1.");
  }

  @Test
  void anIngressQdiscOfTheOperatorStaysAndTheRulesHold() {
    borrow();
    // The node puts its own qdisc back at once, and may be faster than the second command.
    beta.shell(
        "until printf 'qdisc del dev eth0 clsact\\nqdisc add dev eth0 ingress\\n' | tc -batch -;"
            + " do sleep 0.1; done");
    try {
      awaitBypass(false);
      assertTreatedAsTheLan();
      assertThat(filters()).contains("qdisc ingress").doesNotContain("bpf");
    } finally {
      beta.run("tc qdisc del dev eth0 ingress");
    }
    awaitBypass(true);
  }

  @ParameterizedTest
  @CsvSource({
    "bridge link set dev eth0 learning off, bridge link set dev eth0 learning on",
    "ip link set vmbr0 type bridge ageing_time 0, ip link set vmbr0 type bridge ageing_time 30000"
  })
  void aBridgeThatWouldFloodBorrowedFramesDoesNotLendUnlessThatIsAccepted(String set, String undo) {
    beta.run(set);
    try {
      await()
          .atMost(PATIENCE)
          .until(() -> alpha.ask("status").toString().contains("does not learn"));
      assertThatThrownBy(() -> BridgeCluster.use(alpha, "beta/lan"))
          .isInstanceOf(RefusedException.class);
      assertThat(beta.ask("status").required("conditions").toString())
          .contains("nic-not-lent", "braid protect vmbr0 accept=learning/eth0");

      beta.run("braid protect vmbr0 flap=0 hold=1s accept=learning/eth0");
      cluster.awaitHealthy();
      borrow();
      cluster.awaitPing(BORROWED);
      assertThat(BridgeCluster.bridge(beta).toString()).contains("learning/eth0");
    } finally {
      beta.run(undo);
      beta.run("braid protect vmbr0 flap=0 hold=1s accept=");
    }
  }

  @Test
  void cleanRemovesTheFiltersOfAKilledNodeAndNoOthers() {
    beta.run("tc filter add dev eth0 ingress pref 5 protocol ip u32 match ip dport 7 0xffff");
    beta.node().signal("KILL");
    beta.node().awaitExit(Guest.BOOT);
    cluster.awaitPing(ON_LENDER);

    assertThat(beta.run("braid clean")).contains("cleared of the node's tc filters");

    assertThat(filters()).contains("pref 5 u32").doesNotContain("bpf", "braid.");
    beta.run("tc qdisc del dev eth0 clsact");
    beta.startNode();
    beta.awaitNode();
    awaitBypass(true);
  }
}
