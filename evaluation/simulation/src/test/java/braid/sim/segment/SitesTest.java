package braid.sim.segment;

import static braid.sim.segment.SiteFault.Kind.CABLE;
import static braid.sim.segment.SiteFault.Kind.EARLY_PORT;
import static braid.sim.segment.SiteFault.Kind.FLAPPING;
import static braid.sim.segment.SiteFault.Kind.GATEWAY_DOWN;
import static braid.sim.segment.SiteFault.Kind.HOSTILE_GUEST;
import static braid.sim.segment.SiteFault.Kind.HUNG_SWITCH;
import static braid.sim.segment.SiteFault.Kind.LOSS;
import static braid.sim.segment.SiteFault.Kind.REBOOT;
import static braid.sim.segment.SiteFault.Kind.SATURATED;
import static braid.sim.segment.SiteFault.Kind.SILENT;
import static braid.sim.segment.SiteFault.Kind.SPLIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import braid.sim.segment.Site.Address;
import braid.sim.segment.Site.Gateway;
import braid.sim.segment.Site.Host;
import braid.sim.segment.Site.Pc;
import braid.sim.segment.Site.Place;
import braid.ssi.plan.PlanFinding;
import braid.ssi.plan.PlanRule;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Protected bridges in virtual time. Each scenario also runs to its end under the oracle.
class SitesTest {
  private static final Host PLAIN = Host.PLAIN;
  private static final Host DHCP = new Host(true, false, Address.DHCP, false, false, false);
  private static final Gateway GUEST = new Gateway(Place.GUEST, false);
  private static final Gateway STRICT = new Gateway(Place.OUTSIDE, true);
  private static final List<Pc> ONE_PC = List.of(Pc.PLAIN);

  private SiteRun run;

  private void start(List<Host> hosts, Gateway gateway, List<Pc> pcs, SiteFault... faults) {
    run = new SiteRun(Site.of(hosts, gateway, pcs, faults));
  }

  /// The second host keeps only a PC when the link between the switches is cut.
  private void splitIsolatedPorts(Host second) {
    Site site =
        Site.of(
            List.of(PLAIN, second),
            Gateway.PLAIN,
            List.of(new Pc(true, false)),
            SiteFault.of(SPLIT, 0));
    run = new SiteRun(site.with(true, false, site.reselect(), 2));
  }

  @AfterEach
  void finish() {
    if (run != null) {
      try (SiteRun started = run) {
        started.finish();
      }
    }
  }

  private static List<Host> hosts(int count) {
    return Collections.nCopies(count, PLAIN);
  }

  private BeaconNode node(int index) {
    return run.world.nodes.get(index);
  }

  private List<String> nicsInUse() {
    return run.world.nodes.stream().map(node -> node.active().name).toList();
  }

  private List<PlanFinding.Kind> findings(int node) {
    return node(node).plan().findings().stream().map(PlanFinding::kind).toList();
  }

  private int moves() {
    return run.world.nodes.stream().mapToInt(node -> node.changes).sum();
  }

  @Test
  void generatedSitesKeepTheFourPropertiesWithFewExcuses() {
    ByteArrayOutputStream report = new ByteArrayOutputStream();
    int failed = Sites.run(1, 300, new PrintStream(report, true, StandardCharsets.UTF_8));

    assertThat(failed).as(report.toString(StandardCharsets.UTF_8)).isZero();
  }

  @Test
  void aFailingSiteShrinksToWhatItsFailureNeeds() {
    Host odd = new Host(true, true, Address.DHCP, true, true, true);
    Site site =
        Site.of(
            List.of(odd, odd, odd, odd),
            STRICT,
            ONE_PC,
            SiteFault.of(CABLE, 0),
            new SiteFault(LOSS, 3, 7, 1_500));

    Site small =
        SiteShrinker.shrink(site, it -> it.faults().stream().anyMatch(one -> one.kind() == LOSS));

    assertThat(small)
        .hasToString(
            """
              host a: a protected bridge
              host b: a protected bridge
              LAN: a gateway
              at 1.500 s: the cable of b loses 7 % each way\
            """);
  }

  @Test
  void anIdleSilentPortIsLeftWithinHalfASecond() {
    start(hosts(2), Gateway.PLAIN, List.of(), SiteFault.of(SILENT, 0));
    run.until(500);
    assertThat(nicsInUse()).containsExactly("b0", "b0");
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void theHostOfAGatewayThatIsAGuestLeavesItsSilentPortAndTheOthersStay(int count) {
    start(hosts(count), GUEST, ONE_PC, SiteFault.of(SILENT, 0));
    run.until(30_000);
    assertThat(node(0).failedOver()).isTrue();
    assertThat(run.world.nodes.subList(1, count)).allMatch(node -> node.changes == 0);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void withoutALanHostTheGatewaysHostStaysTheOtherBorrowsAndBothWarn(int silent) {
    start(hosts(2), GUEST, List.of(), SiteFault.of(SILENT, silent));
    run.until(3_000);
    assertThat(nicsInUse()).containsExactly("a0", "a0");
    run.until(59_000);
    assertThat(moves()).isOne();
    assertThat(findings(0)).containsExactly(PlanFinding.Kind.LAN_UNCONFIRMED);
    assertThat(findings(1)).containsExactly(PlanFinding.Kind.LAN_UNCONFIRMED);
  }

  @Test
  void aGatewayThatFailsTogetherWithAPortIsNotTheOnlyWitness() {
    start(hosts(2), Gateway.PLAIN, ONE_PC, SiteFault.of(SILENT, 0), SiteFault.of(GATEWAY_DOWN, 0));
    run.until(1_000);
    assertThat(nicsInUse()).containsExactly("b0", "b0");
    run.until(15_000);
    assertThat(findings(1)).containsExactly(PlanFinding.Kind.GATEWAY_SILENT);
  }

  @Test
  void aBridgeDoesNotReturnToItsDeadPortWhenTheLastWitnessFailsToo() {
    start(
        hosts(2),
        Gateway.PLAIN,
        List.of(),
        SiteFault.of(SILENT, 0),
        new SiteFault(GATEWAY_DOWN, 0, 0, 10_000));
    run.until(59_000);
    assertThat(nicsInUse()).containsExactly("b0", "b0");
    assertThat(moves()).isOne();
  }

  @Test
  void aBridgeWithItsOwnMacAsksAGatewayThatIgnoresForeignSenders() {
    Host ownMac = new Host(true, true, Address.STATIC, false, false, false);
    start(List.of(ownMac, ownMac), STRICT, List.of(), SiteFault.of(SILENT, 0));
    run.until(1_000);
    assertThat(nicsInUse()).containsExactly("b0", "b0");
    assertThat(node(1).changes).isZero();
  }

  @Test
  void aHostThatBootsWithoutACableGetsItsLeaseAndLaterLendsAgain() {
    start(
        List.of(DHCP, DHCP),
        Gateway.PLAIN,
        List.of(),
        SiteFault.of(CABLE, 0),
        new SiteFault(REBOOT, 0, 5, 2_000),
        new SiteFault(CABLE, 1, 0, 70_000));
    run.until(10_000);
    assertThat(node(0).nics.getFirst().address).as("its lease").isNotZero();
    run.until(70_010);
    assertThat(nicsInUse()).containsExactly("a0", "a0");
  }

  @Test
  void aHostThatBootsWithASilentPortAndNoRouteIsRememberedByTheOthers() {
    start(
        List.of(DHCP, DHCP),
        Gateway.PLAIN,
        List.of(),
        SiteFault.of(SILENT, 0),
        new SiteFault(REBOOT, 0, 5, 2_000));
    run.until(12_000);
    assertThat(nicsInUse()).containsExactly("b0", "b0");
  }

  @Test
  void aHungSwitchIsAFaultOnEveryHostAndItsReturnMovesNobody() {
    start(hosts(3), Gateway.PLAIN, List.of(), SiteFault.of(HUNG_SWITCH, 0));
    run.until(10_000);
    for (int i = 0; i < 3; i++) {
      assertThat(findings(i)).containsExactly(PlanFinding.Kind.LAN_UNREACHABLE);
      assertThat(node(i).plan().bridge()).isEqualTo(PlanRule.NO_STANDBY);
    }
    int moves = moves();
    run.until(63_000);
    assertThat(moves()).isEqualTo(moves);
    assertThat(run.world.nodes).allMatch(SiteOracle::healthOk);
  }

  @Test
  void hostsThatAreCutOffFromTheGatewayLeaveTheirSwitchAlthoughAPcAnswersThere() {
    Host second = new Host(true, false, Address.STATIC, true, false, false);
    start(
        List.of(second, second, PLAIN),
        STRICT,
        List.of(new Pc(true, false)),
        SiteFault.of(SPLIT, 0));
    run.until(59_000);
    assertThat(nicsInUse()).containsOnly("c0");
  }

  @ParameterizedTest
  @ValueSource(ints = {5, 15, 30})
  void aLossyCableIsLeftWithinThirtySecondsAndShown(int percent) {
    start(hosts(3), Gateway.PLAIN, List.of(), new SiteFault(LOSS, 0, percent, 0));
    run.until(30_000);
    assertThat(node(0).failedOver()).isTrue();
    assertThat(node(0).plan().member("a0").lossPercent()).isBetween(percent, 3 * percent);
    assertThat(node(0).plan().member("a0").finding().kind())
        .isEqualTo(PlanFinding.Kind.MEMBER_LOSSY);
    assertThat(node(1).changes + node(2).changes).isZero();
  }

  @Test
  void aCableThatLosesFramesAgainSoonAfterItsReturnIsNotTriedForTenMinutes() {
    start(
        hosts(3),
        Gateway.PLAIN,
        List.of(),
        new SiteFault(LOSS, 0, 15, 0),
        new SiteFault(LOSS, 0, 15, 120_000));
    run.until(119_000);
    assertThat(node(0).failedOver()).isFalse();
    run.until(300_000);
    assertThat(node(0).plan().member("a0").rule()).isEqualTo(PlanRule.LOSSY_AGAIN);
    assertThat(moves()).isEqualTo(3);
  }

  @Test
  void theGatewayShowsWhichOfTwoCablesIsLossy() {
    start(hosts(2), Gateway.PLAIN, List.of(), new SiteFault(LOSS, 1, 5, 0));
    run.until(30_000);
    assertThat(nicsInUse()).containsExactly("a0", "a0");
  }

  @ParameterizedTest
  @ValueSource(ints = {5, 30, 80})
  void aSaturatedUplinkIsNotLeft(int queueMillis) {
    start(hosts(3), Gateway.PLAIN, List.of(), new SiteFault(SATURATED, 0, queueMillis, 0));
    run.until(60_000);
    assertThat(moves()).isZero();
  }

  @Test
  void aLenderWhoseFirewallDropsBorrowedTrafficIsReportedAndUsedLast() {
    Host docker = new Host(true, false, Address.STATIC, false, false, true);
    start(List.of(PLAIN, docker, PLAIN), Gateway.PLAIN, List.of(), SiteFault.of(CABLE, 0));
    assertThat(node(0).plan().member("b0").finding().kind())
        .isEqualTo(PlanFinding.Kind.MEMBER_LIMITED);
    run.until(10);
    assertThat(node(0).active().name).isEqualTo("c0");
  }

  @Test
  void aFailoverToALenderThatDropsBorrowedTrafficIsAFault() {
    Host docker = new Host(true, false, Address.STATIC, false, false, true);
    start(List.of(PLAIN, docker, docker), Gateway.PLAIN, List.of(), SiteFault.of(CABLE, 0));
    run.until(5_000);
    assertThat(findings(0)).containsExactly(PlanFinding.Kind.LAN_UNREACHABLE);
    assertThat(node(0).plan().standby()).isFalse();
  }

  @Test
  void aHostThatBootsOnASwitchThatIsCutOffKeepsTheSegmentOfItsNeighbour() {
    Host second = new Host(true, false, Address.STATIC, true, false, false);
    start(
        List.of(PLAIN, second, second),
        Gateway.PLAIN,
        List.of(),
        new SiteFault(REBOOT, 2, 10, 0),
        new SiteFault(SPLIT, 0, 0, 5_000));
    run.until(20_000);
    assertThat(nicsInUse()).containsOnly("a0");
  }

  @Test
  void aGatewaySideThatHasRestartedIsRecognizedByTheGatewaysMac() {
    Host second = new Host(true, false, Address.STATIC, true, false, false);
    start(
        List.of(PLAIN, second, second),
        Gateway.PLAIN,
        List.of(),
        SiteFault.of(SPLIT, 0),
        new SiteFault(REBOOT, 0, 15, 5_000));
    run.until(30_000);
    assertThat(nicsInUse()).containsOnly("a0");
  }

  @Test
  void anIsolatedPortWithoutAnswersIsNoStandby() {
    Site site =
        Site.of(
            hosts(2),
            Gateway.PLAIN,
            List.of(),
            SiteFault.of(SILENT, 1),
            new SiteFault(REBOOT, 1, 5, 1_000));
    run = new SiteRun(site.with(true, false, site.reselect(), 2));
    run.until(20_000);
    assertThat(node(0).plan().bridge()).isEqualTo(PlanRule.NO_STANDBY);
  }

  @Test
  void anIsolatedPortThatKeepsOnlyAPcIsLeftForOneThatReachesTheGateway() {
    splitIsolatedPorts(new Host(true, false, Address.STATIC, true, false, false));
    run.until(8_000);
    assertThat(nicsInUse()).containsOnly("a0");
  }

  @Test
  void aFlappingPortIsNotLeftForALenderThatPassesNoIpPackets() {
    Host docker = new Host(true, false, Address.STATIC, false, false, true);
    start(List.of(docker, PLAIN), Gateway.PLAIN, List.of(), new SiteFault(FLAPPING, 1, 750, 0));
    run.until(59_000);
    assertThat(node(1).changes).isZero();
  }

  static Stream<Arguments> rareSites() throws IOException {
    return StoredSites.read("rare-sites.txt");
  }

  /// These need rules that only about one site in ten thousand depends on.
  @ParameterizedTest(name = "{0}")
  @MethodSource("rareSites")
  void rareSitesKeepTheFourProperties(String title, String site) {
    assertThatCode(() -> StoredSites.check(site)).as(title).doesNotThrowAnyException();
  }

  @Test
  void aPrintedSiteCanBeStored() {
    for (int seed = 1; seed <= 100; seed++) {
      Site site = SiteGenerator.site(seed);
      assertThat(StoredSites.parse(site.toString())).isEqualTo(site);
    }
  }

  @Test
  void anExcuseAboveItsCeilingFailsTheRun() {
    SiteTally tally = new SiteTally();
    for (int i = 0; i < 300; i++) {
      tally.passed(i < 60 ? Set.of(Excuse.NO_WITNESS) : Set.of());
    }
    ByteArrayOutputStream report = new ByteArrayOutputStream();

    assertThat(tally.report(new PrintStream(report, true, StandardCharsets.UTF_8))).isOne();
    assertThat(report.toString(StandardCharsets.UTF_8)).containsPattern("no witness +60 .*FAILED");
  }

  @Test
  void theManualGivesTheCeilingOfEveryExcuse() throws IOException {
    List<String> page = Files.readAllLines(Path.of("../..", "docs", "testing.md"));
    for (Excuse excuse : Excuse.values()) {
      assertThat(page)
          .filteredOn(line -> line.startsWith("| " + excuse.text() + " |"))
          .singleElement()
          .asString()
          .endsWith("| " + excuse.ceilingPercent + " % |");
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 2})
  void theFirstPortThatARebootedSwitchForwardsIsBorrowedAlthoughAllWitnessesAreAway(int pcs) {
    start(
        hosts(3), STRICT, Collections.nCopies(pcs, Pc.PLAIN), new SiteFault(EARLY_PORT, 0, 20, 0));
    run.until(24_000);
    assertThat(nicsInUse()).containsOnly("a0");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aHostThatWasJustResolvedConfirmsAPortUnlessAnotherReachesTheGateway(boolean gatewayUp) {
    SegmentWorld world = new SegmentWorld(new SplittableRandom(1));
    BeaconNic nic = world.node().nic(0);
    world.node().nic(0);
    world.nics.forEach(each -> each.gateway = SiteNetwork.GATEWAY);
    SwitchedLans.Jack gateway = world.lans.host(0, SiteNetwork.GATEWAY);
    SwitchedLans.Jack server = world.lans.host(1, SiteNetwork.GATEWAY + 9);
    world.run(5 * SegmentWorld.SECOND);
    nic.jack.lan = server.lan;
    gateway.carrier = gatewayUp;
    world.run(5 * SegmentWorld.SECOND);

    world.lans.arp(server, SiteNetwork.GATEWAY + 9, nic.jack.mac);
    world.run(2 * SegmentWorld.SECOND);
    assertThat(nic.report().rule()).isEqualTo(gatewayUp ? PlanRule.HOSTS_LOST : PlanRule.ANSWERED);

    gateway.carrier = true;
    world.run(5 * SegmentWorld.SECOND);
    assertThat(nic.node.active().name).as("once the gateway answers elsewhere").isEqualTo("b0");
  }

  @Test
  void theManualListsEveryRuleInTheOrderOfTheCode() throws IOException {
    assertThat(rulesIn("beacons.md", "")).isEqualTo(rules(true));
    assertThat(rulesIn("detection.md", "\\|[^|]*")).isEqualTo(rules(false));
  }

  /// @param before matches the columns before that of the rule
  private static List<String> rulesIn(String page, String before) throws IOException {
    return Pattern.compile("(?m)^" + before + "\\| `([a-z-]+)` \\|[^|]+\\|[^|]+\\|$")
        .matcher(Files.readString(Path.of("../..", "docs", page)))
        .results()
        .map(row -> row.group(1))
        .toList();
  }

  private static List<String> rules(boolean ranking) {
    return Stream.of(PlanRule.values())
        .filter(rule -> (rule.stage() == PlanRule.Stage.RANK) == ranking)
        .map(PlanRule::text)
        .toList();
  }

  @Test
  void anIsolatedLenderThatLosesTheGatewayIsNoStandbyEvenBeforeItIsDemoted() {
    splitIsolatedPorts(new Host(false, false, Address.STATIC, true, false, false));
    run.until(5_000);
    assertThat(node(0).plan().bridge()).isEqualTo(PlanRule.NO_STANDBY);
  }

  @Test
  void aGuestThatImitatesTheGatewayAndFloodsArpMovesNobody() {
    start(hosts(2), Gateway.PLAIN, ONE_PC, SiteFault.of(HOSTILE_GUEST, 0));
    run.until(63_000);
    assertThat(moves()).isZero();
  }

  @Test
  void aForgedReplyThatComesFirstDoesNotReplaceTheGateway() {
    start(hosts(2), Gateway.PLAIN, ONE_PC);
    SwitchedLans.Jack gateway = run.network.gatewayJack;
    SwitchedLans.Jack pc = run.network.pcs.getFirst();
    BeaconNic nic = node(1).nics.getFirst();
    byte[] forged = new ArpResponder(pc.mac, SiteNetwork.GATEWAY, false).reply(nic.hostMac);
    gateway.queueNanos = 3 * SegmentWorld.MS;
    for (int millis = 0; millis <= 6_000; millis += 2) {
      run.world.lans.send(pc, forged);
      run.until(millis);
      assertThat(nic.report().gatewayMac()).isEqualTo(gateway.mac);
    }
  }
}
