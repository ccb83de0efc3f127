package braid.sim.segment;

import static org.assertj.core.api.Assertions.assertThat;

import braid.sim.segment.Overload.Direction;
import braid.sim.segment.Overload.Onset;
import braid.sim.segment.Overload.Sender;
import braid.sim.segment.SiteFault.Kind;
import braid.ssi.monitor.ProbeBudget;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Three protected bridges in virtual time. The port of the first is full, and may then fail.
class FullPortsInVirtualTimeTest {
  private static final int FAULT_MILLIS = 6_000;

  /// The routine requests to the LAN's hosts still count towards the limit for ARP at this time.
  private static final int AFTER_ROUTINE_ARP_MILLIS = 8_000;

  /// The time in which a port with light traffic is left.
  private static final int QUIET_MILLIS = 30;

  private SiteRun run;

  private void start(List<Site.Pc> pcs, SiteFault... faults) {
    Site site = Site.of(Collections.nCopies(3, Site.Host.PLAIN), Site.Gateway.PLAIN, pcs, faults);
    run = new SiteRun(site.with(false, true, site.reselect(), 2));
  }

  private void start(Kind fault) {
    start(List.of(), new SiteFault(fault, 0, 0, FAULT_MILLIS));
  }

  private void fill(
      Direction direction, Sender sender, Onset onset, int megabits, int queue, int millis) {
    run.schedule(
        new Overload(
            0,
            direction,
            sender,
            onset,
            megabits,
            queue,
            1.5,
            true,
            Overload.FRAME_BYTES,
            false,
            0,
            millis));
  }

  @AfterEach
  void close() {
    if (run != null) {
      run.close();
    }
  }

  private void isLeftWithin(int millis) {
    run.until(FAULT_MILLIS);
    assertThat(run.world.nodes).allMatch(node -> node.changes == 0);
    run.until(FAULT_MILLIS + millis);
    assertThat(run.world.nodes.getFirst().failedOver()).isTrue();
  }

  @Test
  void generatedSitesGiveNoMemberUp() {
    ByteArrayOutputStream report = new ByteArrayOutputStream();
    int failed = FullSites.run(1, 20, new PrintStream(report, true, StandardCharsets.UTF_8));

    assertThat(failed).as(report.toString(StandardCharsets.UTF_8)).isZero();
  }

  @ParameterizedTest
  @CsvSource({
    "2181, a reply waits behind one large frame",
    "4184, queues at both ends drop most probes to the host of the gateway",
    "4751, probes wait in the send queues of both hosts",
    "12496, all probes of a peer have been equally late",
    "16945, an ARP reply that has waited seems to answer the retry"
  })
  void rareSitesGiveNoMemberUp(long seed, String rarity) {
    ByteArrayOutputStream report = new ByteArrayOutputStream();
    int failed = FullSites.run(seed, 1, new PrintStream(report, true, StandardCharsets.UTF_8));

    assertThat(failed).as(rarity + ": " + report.toString(StandardCharsets.UTF_8)).isZero();
  }

  @Test
  void quickNeighboursLeaveTheRetriesOfASlowGatewayRoomInTheLimitForArp() {
    startWithNeighbours();
    run.network.gatewayJack.queueNanos = 8 * SegmentWorld.MS;
    run.until(AFTER_ROUTINE_ARP_MILLIS + QUIET_MILLIS + 50);
    assertThat(run.world.nodes.getFirst().failedOver()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(ints = {10, 20, 24, 30})
  void largeFramesThatStillArriveAfterAFaultDoNotUseUpTheLimitForArp(int pauseMillis) {
    startWithNeighbours();
    SwitchedLans.Jack jack = run.world.nics.getFirst().jack;
    int fault = AFTER_ROUTINE_ARP_MILLIS;
    for (int at = fault - 1_000; at < fault + 160; at++) {
      run.until(at);
      if (at < fault) {
        jack.countReceived(2, Overload.FRAME_BYTES);
      } else if (at % pauseMillis == 0) {
        jack.countReceived(1, 30_000);
      }
    }
    run.until(fault + 350);
    assertThat(run.world.nodes.getFirst().failedOver()).isTrue();
  }

  @Test
  void earlierSuspicionsDelayTheVerdictOnlyUntilAllPeersAreLost() {
    startWithNeighbours();
    run.until(AFTER_ROUTINE_ARP_MILLIS - 10);
    ProbeBudget budget = run.world.nics.getFirst().budget;
    while (budget.freeAt(4) <= run.world.clock.nanos()) {
      budget.sent(run.world.clock.nanos());
    }
    run.until(AFTER_ROUTINE_ARP_MILLIS + 400);
    assertThat(run.world.nodes.getFirst().failedOver()).isTrue();
  }

  private void startWithNeighbours() {
    List<Site.Pc> pcs = Collections.nCopies(2, Site.Pc.PLAIN);
    start(pcs, new SiteFault(Kind.SILENT, 0, 0, AFTER_ROUTINE_ARP_MILLIS));
  }

  @ParameterizedTest
  @CsvSource({"IN,TCP", "OUT,TCP", "BOTH,TCP", "IN,UDP", "OUT,UDP", "BOTH,UDP"})
  void aSuddenLimitCausesNoFailoverAndDoesNotDelayALaterOne(Direction direction, Sender sender) {
    start(Kind.SILENT);
    fill(direction, sender, Onset.LIMIT, 2, 300, 4_000);
    isLeftWithin(QUIET_MILLIS + 20);
  }

  @ParameterizedTest
  @CsvSource({
    "IN,TCP,10,30",
    "IN,TCP,10000,300",
    "IN,UDP,2,300",
    "IN,UDP,1000,5",
    "OUT,TCP,10,30",
    "OUT,TCP,1000,30",
    "OUT,UDP,1000,20",
    "BOTH,TCP,100,30"
  })
  void aFullPortThatFallsSilentCostsAtMost100MillisecondsMore(
      Direction direction, Sender sender, int megabits, int queueMillis) {
    start(Kind.SILENT);
    fill(direction, sender, Onset.BURST, megabits, queueMillis, 10_000);
    isLeftWithin(QUIET_MILLIS + 100);
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 5, 10})
  void aShaperThatHoldsALargerFrameThanEverCausesNoFailover(int megabits) {
    start(List.of());
    run.schedule(
        new Overload(
            0,
            Direction.IN,
            Sender.TCP,
            Onset.BURST,
            megabits,
            100,
            2,
            true,
            3_000,
            false,
            0,
            9_000));
    run.until(FAULT_MILLIS);
    // Nothing arrives for the time of 64 KiB. The oracle would take that for a fault.
    SwitchedLans.Jack jack = run.world.nics.getFirst().jack;
    jack.dropsIn = true;
    run.world.pass(520 / megabits * SegmentWorld.MS);
    jack.dropsIn = false;
    run.world.pass(300 * SegmentWorld.MS);
    assertThat(run.world.nodes).allMatch(node -> node.changes == 0);
  }

  @Test
  void aPortThatOnlyReceivesIsLeftWhileAFloodFillsIt() {
    start(Kind.SENDS_NOTHING);
    fill(Direction.IN, Sender.UDP, Onset.BURST, 100, 30, 10_000);
    isLeftWithin(600);
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 50, 1000})
  void aPortThatOnlyReceivesIsLeftSoonerIfItsDataFillsNoQueue(int megabits) {
    start(Kind.SENDS_NOTHING);
    receive(run.world.nodes.getFirst().nics.getFirst(), megabits);
    isLeftWithin(QUIET_MILLIS + 100);
  }

  private void receive(BeaconNic nic, int megabits) {
    nic.jack.countReceived(megabits, 125);
    run.world.after(SegmentWorld.MS, () -> receive(nic, megabits));
  }

  @ParameterizedTest
  @CsvSource({"100, 600", "2000, 600", "30000, 1200"})
  void aFullPortIsLeftOnlyAfterItsFaultWhenReadingsTakeTime(int micros, int withinMillis) {
    start(Kind.SENDS_NOTHING);
    run.world.nics.forEach(nic -> nic.host.readNanos = micros * 1_000L);
    fill(Direction.IN, Sender.UDP, Onset.BURST, 100, 30, 10_000);
    isLeftWithin(withinMillis);
  }

  @ParameterizedTest
  @CsvSource({"100, 32", "2000, 40", "60000000, 600"})
  void aQuietPortIsLeftHoweverLongAReadingTakes(int micros, int withinMillis) {
    start(Kind.SENDS_NOTHING);
    run.world.nics.forEach(nic -> nic.host.readNanos = micros * 1_000L);
    isLeftWithin(withinMillis);
  }

  @ParameterizedTest
  @EnumSource
  void countersThatLagCauseNoFailoverWhileAQueueFills(Direction direction) {
    start(List.of());
    run.world.nics.forEach(nic -> nic.host.updateNanos = 2 * SegmentWorld.SECOND);
    fill(direction, Sender.UDP, Onset.GRADUAL, 100, 100, 10_000);
    run.until(12_000);
    assertThat(run.world.nodes).allMatch(node -> node.changes == 0);
  }
}
