package braid.sim.segment;

import static org.assertj.core.api.Assertions.assertThat;

import braid.sim.segment.Overload.Direction;
import braid.sim.segment.Overload.Onset;
import braid.sim.segment.Overload.Sender;
import braid.sim.segment.SiteFault.Kind;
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

  /// The time in which a port with light traffic is left.
  private static final int QUIET_MILLIS = 30;

  private SiteRun run;

  private void start(SiteFault... faults) {
    Site site =
        Site.of(Collections.nCopies(3, Site.Host.PLAIN), Site.Gateway.PLAIN, List.of(), faults);
    run = new SiteRun(site.with(false, true, site.reselect(), 2));
  }

  private void start(Kind fault) {
    start(new SiteFault(fault, 0, 0, FAULT_MILLIS));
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
  @EnumSource
  void countersThatLagCauseNoFailoverWhileAQueueFills(Direction direction) {
    start();
    run.world.nics.forEach(nic -> nic.host.updateNanos = 2 * SegmentWorld.SECOND);
    fill(direction, Sender.UDP, Onset.GRADUAL, 100, 100, 10_000);
    run.until(12_000);
    assertThat(run.world.nodes).allMatch(node -> node.changes == 0);
  }
}
