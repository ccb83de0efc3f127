package braid.ssi.bond;

import static org.assertj.core.api.Assertions.assertThat;

import braid.port.LinkState;
import braid.ssi.monitor.ArpTarget;
import braid.ssi.monitor.CcmInterval;
import braid.ssi.monitor.Continuity;
import braid.ssi.monitor.EarlyLoss;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Doubt about a target when steady data stops; alone, and in a bond.
class EarlyLossTest {
  private static final long MS = 1_000_000;
  private static final long STEP = MS / 8;

  // With an interval of 10 ms: until the first probe, between two, and until the loss.
  private static final long QUICK = 1_250_000;
  private static final long HURRY = 500_000;
  private static final long LEAST = 2_500_000;

  private static final BondConfig CONFIG =
      Lab.STEADY.withMonitors(Continuity.GUEST, ArpTarget.of("10.0.0.1"));

  /// As in nodes.
  private static final BondConfig OFTEN =
      Lab.STEADY.withMonitors(
          Continuity.GUEST.every(CcmInterval.MS_3_33), ArpTarget.of("10.0.0.1"));

  @RegisterExtension final Pools pools = new Pools();

  private final EarlyLoss earlyLoss = new EarlyLoss(10 * MS, 3);
  private long now = 1_000 * MS;

  @BeforeEach
  void start() {
    earlyLoss.reset(now);
  }

  private void data(int frames, long gap) {
    for (int i = 0; i < frames; i++) {
      now += gap;
      earlyLoss.data(now);
    }
  }

  /// Goes on without frames, asks when due.
  ///
  /// @return questions asked
  private int silent(long nanos) {
    int asked = 0;
    for (long end = now + nanos; now < end && !earlyLoss.lost(now); ) {
      now += STEP;
      earlyLoss.turned(STEP, now);
      if (earlyLoss.due(now)) {
        earlyLoss.asked(now);
        asked++;
      }
    }
    return asked;
  }

  @Test
  void afterSteadyDataThreeQuestionsWithoutAnswerAreLoss() {
    data(60, MS);
    long stopped = now;
    assertThat(silent(20 * MS)).isEqualTo(3);
    assertThat(earlyLoss.lost(now)).isTrue();
    assertThat(now - stopped).isBetween(LEAST, LEAST + STEP);
  }

  @Test
  void anAnswerEndsTheDoubtAndTheSenderIsDone() {
    data(60, MS);
    long end = now + 40 * MS;
    int asked = 0;
    while (now < end) {
      now += STEP;
      if (earlyLoss.due(now)) {
        earlyLoss.asked(now);
        earlyLoss.answered(now);
        asked++;
      }
      assertThat(earlyLoss.lost(now)).isFalse();
    }
    assertThat(asked).as("one each 1.25 ms until 12.5 ms after the last data").isEqualTo(9);
    assertThat(earlyLoss.changesAt(0, now)).isEqualTo(Long.MAX_VALUE);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3, 4})
  void tooLittleDataRaisesNoDoubt(int frames) {
    data(frames, 9 * MS);
    assertThat(silent(50 * MS)).isZero();
  }

  @Test
  void dataWithGapsIsNotSteady() {
    data(60, 20 * MS);
    assertThat(silent(50 * MS)).isZero();
  }

  @Test
  void oneGapDoesNotMakeDataUnsteady() {
    data(90, MS);
    data(1, 29 * MS);
    assertThat(silent(50 * MS)).isEqualTo(3);
  }

  @Test
  void afterALongGapDataMustBecomeSteadyAnew() {
    data(90, MS);
    data(1, 80 * MS);
    data(38, MS);
    assertThat(silent(50 * MS)).isZero();
    data(1, MS);
    data(60, MS);
    assertThat(silent(50 * MS)).isEqualTo(3);
  }

  private void slowAnswer(long nanos) {
    data(60, MS);
    earlyLoss.asked(now);
    now += nanos;
    earlyLoss.answered(now);
    earlyLoss.data(now);
  }

  @ParameterizedTest
  @ValueSource(ints = {4, 8, 9})
  void aTargetSlowToAnswerGetsTwiceThatTime(int millis) {
    slowAnswer(millis * MS);
    long stopped = now;
    assertThat(silent(50 * MS)).isEqualTo(1 + (2 * millis * MS - QUICK) / HURRY);
    assertThat(earlyLoss.lost(now)).isTrue();
    assertThat(now - stopped).isBetween(2 * millis * MS, 2 * millis * MS + HURRY);
  }

  @Test
  void withATargetSlowerThanTheRhythmCanTellThereIsNoDoubt() {
    slowAnswer(9 * MS);
    earlyLoss.asked(now);
    now += 18 * MS;
    earlyLoss.answered(now);
    data(60, MS);
    assertThat(silent(50 * MS)).isZero();
  }

  @Test
  void slownessIsForgotten() {
    slowAnswer(20 * MS);
    data(60, MS);
    for (int i = 0; i < 10; i++) {
      earlyLoss.asked(now);
      earlyLoss.answered(now);
    }
    long stopped = now;
    assertThat(silent(50 * MS)).isEqualTo(3);
    assertThat(now - stopped).isBetween(LEAST, LEAST + STEP);
  }

  @Test
  void steadyDataStaysSteadyOverAStandstillOfOurs() {
    data(60, MS);
    now += 30 * MS;
    earlyLoss.turned(30 * MS, now);
    data(3, MS);
    assertThat(silent(50 * MS)).isEqualTo(3);
  }

  @Test
  void anAnswerThatWaitedForUsDoesNotMakeTheTargetSlow() {
    data(60, MS);
    earlyLoss.asked(now);
    now += 20 * MS;
    earlyLoss.turned(20 * MS, now);
    earlyLoss.answered(now);
    data(60, MS);
    assertThat(silent(50 * MS)).isEqualTo(3);
  }

  @Test
  void aStandstillOfOursIsNoSilenceOfTheirs() {
    data(60, MS);
    assertThat(silent(QUICK)).isEqualTo(1);
    now += 30 * MS;
    earlyLoss.turned(30 * MS, now);
    assertThat(earlyLoss.lost(now)).isFalse();
    assertThat(silent(MS / 2)).isPositive();
    assertThat(earlyLoss.lost(now)).as("too little that we saw").isFalse();
  }

  @Test
  void probesBetweenStandstillsOfOursDoNotAddUpToLoss() {
    data(60, MS);
    assertThat(silent(QUICK)).isEqualTo(1);
    for (int i = 0; i < 3; i++) {
      now += 5 * MS;
      earlyLoss.turned(5 * MS, now);
      assertThat(earlyLoss.lost(now)).isFalse();
      earlyLoss.asked(now);
    }
    assertThat(silent(20 * MS)).isEqualTo(2);
    assertThat(earlyLoss.lost(now)).isTrue();
  }

  @Test
  void withoutQuestionsThereIsNoLoss() {
    data(60, MS);
    now += 8 * MS;
    assertThat(earlyLoss.lost(now)).isFalse();
  }

  @Test
  void timersAreForeseen() {
    data(60, MS);
    for (int i = 1; i <= 3; i++) {
      assertThat(earlyLoss.changesAt(0, now)).isEqualTo(now + (i == 1 ? QUICK : HURRY));
      now = earlyLoss.changesAt(0, now);
      assertThat(earlyLoss.due(now)).isTrue();
      earlyLoss.asked(now);
    }
    now = earlyLoss.changesAt(0, now);
    assertThat(earlyLoss.lost(now)).isTrue();
  }

  private Lab steady(int members) {
    return steady(members, CONFIG);
  }

  private Lab steady(int members, BondConfig config) {
    Lab lab = new Lab(pools, config, members, 1);
    for (int i = 0; i < 200; i++) {
      lab.peerSends();
      lab.run(MS);
    }
    assertThat(lab.bond.activeMember()).isEqualTo("m0");
    return lab;
  }

  @ParameterizedTest(name = "continuity messages often: {0}")
  @ValueSource(booleans = {false, true})
  void underTrafficABlackholeIsNoticedInAFifthOfTheTime(boolean often) {
    Lab lab = steady(2, often ? OFTEN : CONFIG);
    lab.nodes.getFirst().blackhole(true);
    for (int i = 0; i < 8; i++) {
      lab.peerSends();
      lab.run(MS);
    }
    assertThat(lab.bond.activeMember()).isEqualTo("m1");
    assertThat(lab.lastChange().reason()).isEqualTo(Reason.TARGET);
    lab.close();
  }

  @Test
  void aPeerThatJustStopsSendingChangesNothing() {
    Lab lab = steady(2);
    int changes = lab.changes.size();
    lab.run(500 * MS);
    assertThat(lab.changes).hasSize(changes);
    lab.close();
  }

  /// 20 ms: long enough for doubt, too short for the continuity check.
  @Test
  void whatWaitsBehindDataThatOurOwnHostHoldsUpIsNoSilence() {
    Lab lab = steady(2);
    int changes = lab.changes.size();
    lab.nodes.getFirst().member.blocked(true);
    for (int i = 0; i < 40; i++) {
      lab.nodes.getFirst().member.blocked(i < 20);
      lab.peerSends();
      lab.run(MS);
    }
    assertThat(lab.changes).hasSize(changes);
    lab.close();
  }

  @Test
  void aBlackholeWhileOurHostIsSlowIsNoticedAfterwards() {
    Lab lab = steady(2);
    lab.nodes.getFirst().member.blocked(true);
    lab.run(10 * MS);
    lab.nodes.getFirst().blackhole(true);
    lab.run(10 * MS);
    assertThat(lab.bond.activeMember()).isEqualTo("m0");
    lab.nodes.getFirst().member.blocked(false);
    lab.run(40 * MS);
    assertThat(lab.bond.activeMember()).isEqualTo("m1");
    assertThat(lab.lastChange().reason()).isEqualTo(Reason.TARGET);
    lab.close();
  }

  /// Its process gets no processor: what it was sent, and what it would say, waits.
  @ParameterizedTest
  @ValueSource(ints = {4, 5, 6, 7, 8})
  void aNodeThatWaitsForAProcessorDoesNotMakeItsTargetSilent(int millis) {
    for (int start = 0; start < 20; start++) {
      Lab lab = steady(2, OFTEN);
      int changes = lab.changes.size();
      for (int i = 0; i < 100; i++) {
        lab.nodes.getFirst().running = i < start || i >= start + 2 * millis;
        lab.peerSends();
        lab.run(MS / 2);
      }
      assertThat(lab.changes).as("stopped after %s half ms", start).hasSize(changes);
      lab.close();
    }
  }

  /// A NIC of our own has no continuity check, but probes wait for it all the same.
  @ParameterizedTest(name = "held for {0} ms")
  @CsvSource({"4, 0", "8, 1"})
  void probesThatOurOwnNicHasNotTakenAreWaitedForHalfAnInterval(int millis, int failures) {
    Lab lab = steady(2, Lab.STEADY.withMonitors(ArpTarget.of("10.0.0.1")));
    for (int i = 0; i < 100; i++) {
      lab.nodes.getFirst().running = i >= 2 * millis;
      lab.peerSends();
      lab.run(MS / 2);
    }
    assertThat(lab.bond.members().getFirst().failures()).isEqualTo(failures);
    lab.close();
  }

  @Test
  void aNodeThatWasLateBeforeDoesNotDelayTheNextJudgement() {
    Lab lab = steady(2, OFTEN);
    for (int i = 0; i < 200; i++) {
      lab.nodes.getFirst().running = i >= 8;
      lab.peerSends();
      lab.run(MS);
    }
    assertThat(lab.bond.activeMember()).isEqualTo("m0");
    lab.nodes.getFirst().blackhole(true);
    lab.run(7 * MS);
    assertThat(lab.bond.activeMember()).isEqualTo("m1");
    lab.close();
  }

  @Test
  void aProbeBehindOurOwnDataOnASlowWireGetsItsTime() {
    Lab lab = steady(2, OFTEN);
    lab.nodes.getFirst().device.carrier(new LinkState(true, 1));
    lab.hostSendsUpTo(64);
    lab.nodes.getFirst().blackhole(true);
    lab.run(15 * MS);
    assertThat(lab.bond.activeMember()).isEqualTo("m0");
    lab.run(10 * MS);
    assertThat(lab.bond.activeMember()).as("two intervals at most").isEqualTo("m1");
    lab.close();
  }

  @Test
  void aDoubtThatCouldNotBeJudgedInTimeStays() {
    data(60, MS);
    for (int i = 0; i < 25; i++) {
      now += MS;
      if (earlyLoss.due(now)) {
        earlyLoss.asked(now);
      }
    }
    assertThat(earlyLoss.lost(now + MS / 2)).isTrue();
  }

  /// Both are taken off the silence, but not one after the other.
  @Test
  void aStandstillWhileOurHostIsSlowDelaysNothingAfterwards() {
    Lab lab = new Lab(pools, CONFIG, 2, 1);
    lab.run(200 * MS);
    lab.nodes.getFirst().blackhole(true);
    lab.run(2 * MS);
    lab.nodes.getFirst().member.blocked(true);
    lab.run(2 * MS);
    lab.clock.advance(500 * MS);
    lab.turn();
    lab.nodes.getFirst().member.blocked(false);
    lab.run(60 * MS);
    assertThat(lab.bond.activeMember()).isEqualTo("m1");
    assertThat(lab.lastChange().reason()).isEqualTo(Reason.TARGET);
    lab.close();
  }

  /// Seen on a starved machine: each slow turn counted as an interval of silence.
  @Test
  void anAnswerBehindABacklogIsWaitedForThroughSlowTurns() {
    Lab lab = afterSlowTurns(false);
    assertThat(lab.bond.members().getFirst().failures()).isZero();
    lab.close();
  }

  @Test
  void aTargetThatIsGoneIsLostWhenTheBacklogEnds() {
    Lab lab = afterSlowTurns(true);
    assertThat(lab.bond.members().getFirst().failures()).isEqualTo(1);
    lab.close();
  }

  /// A backlog that takes eight turns, and a dozen turns that are each longer than the interval.
  private Lab afterSlowTurns(boolean gone) {
    Lab lab = new Lab(pools, Lab.STEADY.withMonitors(ArpTarget.of("10.0.0.1")), 2, 1);
    lab.nodes.getFirst().reads = 8;
    lab.hostSends();
    lab.run(2_000 * MS);
    lab.hostSends();
    lab.turn();
    for (int i = 0; i < 8 * 8; i++) {
      lab.peerSends();
    }
    lab.peerAnswers = !gone;
    for (int i = 0; i < 12; i++) {
      lab.clock.advance(12 * MS);
      lab.turn();
    }
    lab.run(2 * MS); // until now the other member's broadcast probes came with each turn
    return lab;
  }
}
