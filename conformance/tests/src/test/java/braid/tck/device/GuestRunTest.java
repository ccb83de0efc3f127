package braid.tck.device;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import braid.tck.choice.Effort;
import braid.tck.clause.Catalogue;
import braid.tck.driver.NetDriver;
import braid.tck.driver.Setup;
import braid.tck.program.BootPlan;
import braid.tck.program.JudgedMachine.Step;
import braid.tck.program.QemuComplaint;
import braid.tck.program.QemuComplaint.Heard;
import braid.tck.report.Case;
import braid.tck.report.Column;
import braid.tck.report.Findings;
import braid.tck.report.Matrix;
import braid.tck.report.Matrix.State;
import braid.tck.report.Outcome;
import braid.tck.report.Verdict;
import braid.tck.wire.Bits;
import braid.tck.wire.Packet;
import braid.tck.wire.PayloadBytes;
import braid.tck.wire.Request;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A whole run on guests with planted faults: its boots, its offers and its evidence.
@Tag("extended")
class GuestRunTest {
  private static final String ANSWERS = "the guest answers";
  private static final String FLAGS = "unknown flags are ignored";
  private static final String LENGTH = "a wrong length of headers is borne";
  private static final String SHORT_FRAME = "a frame without a whole header";

  private static final String QUEUE_ENABLE = "queue enable is not set to 0";
  private static final String SET_UP = "a ring is set up before it is started";

  @TempDir Path folder;
  private ScriptedGuest guest;
  private int patienceMillis = 10_000;
  private Duration bootTime = Duration.ofMinutes(1);
  private long withdrawn;
  private boolean findsAddress = true;
  private boolean managed = true;
  private List<Case> named = List.of();
  private Findings findings;
  private List<String> notes;

  @BeforeEach
  void makeGuest() {
    guest = new ScriptedGuest(folder.resolve("s"));
  }

  /// Runs the tests that have one of these texts in their names.
  private void run(String... tests) {
    DriverJudge.Options options =
        new DriverJudge.Options(
            folder.resolve("s"), false, 0x0a09_0902, false, true, false, patienceMillis);
    BootPlan plan = new BootPlan(managed ? guest : null, bootTime, true, withdrawn, findsAddress);
    try (DriverJudge judge = new DriverJudge(options, plan)) {
      judge.select(test -> Stream.of(tests).anyMatch(test.name()::contains));
      judge.generate(Effort.DEFAULT, named);
      if (!managed) {
        guest.start(0);
      }
      notes = judge.run(_ -> {});
      findings = judge.findings();
    } finally {
      guest.stop();
    }
  }

  private Verdict verdict(String name) {
    return findings.verdicts().stream()
        .filter(each -> each.shape().name().equals(name))
        .findFirst()
        .orElseThrow();
  }

  private List<String> failed() {
    return findings.verdicts().stream()
        .filter(each -> !each.passed())
        .map(each -> each.shape().name())
        .toList();
  }

  @Test
  void aGuestThatHasStoppedIsBootedAgainAndTheRunIsComplete() {
    guest.endsAt = packet -> packet.flags() == 0xc0;
    run(FLAGS, LENGTH);
    assertThat(failed()).containsExactly(FLAGS);
    assertThat(verdict(LENGTH).outcome()).isEqualTo(Outcome.KEPT);
    assertThat(findings.gone()).isFalse();
    assertThat(guest.offers.size() - Set.copyOf(guest.offers).size()).as("repeated boots").isOne();
    assertThat(verdict(FLAGS).detail())
        .containsSubsequence(
            "the machine has ended",
            "expected: The driver must ignore flags",
            "just before: the device set the undefined header flags",
            "receive queue 0: 64 entries, available index",
            "last events:",
            "console: a line");
  }

  @Test
  void aFrontEndThatDoesNotReturnEndsTheRunEarly() {
    managed = false;
    patienceMillis = 250;
    guest.endsAt = packet -> packet.flags() == 0xc0;
    run(FLAGS, LENGTH);
    assertThat(failed()).containsExactly(FLAGS);
    assertThat(verdict(LENGTH).leftOut()).isTrue();
    assertThat(findings.gone()).isTrue();
  }

  @Test
  void aFrontEndThatDoesNotReturnForAFurtherOfferIsNotBlamed() {
    managed = false;
    patienceMillis = 250;
    run(ANSWERS);
    assertThat(findings.clean()).isTrue();
    assertThat(notes).hasSize(3).allMatch(note -> note.endsWith("the front-end did not return"));
  }

  @Test
  void aFaultThatNeedsAnotherOfferIsFoundWithIt() {
    guest.setup = Setup.SPLIT.may(Bits.MRG_RXBUF | Bits.GUEST_CSUM | Bits.GUEST_TSO4);
    run(ANSWERS);
    assertThat(failed()).containsExactly("buffers take large frames");
    assertThat(verdict("buffers take large frames").detail())
        .contains("has 2048 bytes and needs 65562", "offer: without MRG_RXBUF");
  }

  @Test
  void offersThatCannotChangeWhatTheDriverAcceptsAreLeftOut() {
    guest.setup = Setup.SPLIT;
    withdrawn =
        BootPlan.features(List.of("VIRTIO_F_RING_PACKED", "ctrl_vq", "STATUS", "GUEST_CSUM"));
    run(ANSWERS);
    assertThat(guest.offers).hasSize(1);
    assertThat(guest.offers.getFirst() & (withdrawn | Bits.MQ | Bits.GUEST_TSO4)).isZero();
    assertThatThrownBy(() -> BootPlan.features(List.of("VERSION_1")))
        .hasMessageContaining("EVENT_IDX");
  }

  @Test
  void eachTwoFeaturesOfRingsAreOfferedWithAndWithoutEachOther() {
    long[] bits = {Bits.PACKED, Bits.IN_ORDER, Bits.INDIRECT, Bits.EVENT_IDX, Bits.MRG_RXBUF};
    guest.setup = Setup.SPLIT.may(LongStream.of(bits).sum());

    run(ANSWERS);

    assertThat(failed()).isEmpty();
    assertThat(guest.offers).hasSizeLessThanOrEqualTo(9);
    for (long one : bits) {
      for (long other : bits) {
        assertThat(guest.offers.stream().map(offer -> offer & (one | other)))
            .contains(0L, one, other, one | other);
      }
    }
  }

  @Test
  void aFaultThatNeedsTwoChoicesIsNamedByThemAndRepeatedByThatName() {
    String name = "generated sessions: traffic is intact with fields=hdr-len flags=unknown";
    guest.setup = Setup.SPLIT;
    guest.starts =
        driver -> {
          driver.start();
          driver.kickOnlyWhenAsked();
        };
    guest.damages = packet -> packet.flags() == 0xc0 && packet.headerLength() != 0;

    run("generated sessions", FLAGS, LENGTH);

    assertThat(failed()).containsExactly(name);
    assertThat(verdict("generated sessions").leftOut()).isTrue();

    String harmless = "generated sessions: traffic is intact with flags=unknown";
    named = Stream.of(name, harmless).map(each -> DriverJudge.session(each).orElseThrow()).toList();
    run(ANSWERS);

    assertThat(failed()).containsExactly(name);
    assertThat(verdict(harmless).outcome()).isEqualTo(Outcome.KEPT);
  }

  @Test
  void aDriverMayDeclineAFurtherOffer() {
    patienceMillis = 100;
    guest.setup = Setup.SPLIT.must(Bits.MAC);
    run(ANSWERS);
    assertThat(findings.clean()).isTrue();
    assertThat(notes).contains("the driver declined the offer 'the least that a device may offer'");
  }

  @Test
  void aGuestThatCrashesInEveryBootEndsTheRunAtTheLimit() {
    guest.endsInSecondStep = true;
    run(
        "ignored",
        "borne",
        "checksums place",
        "merged",
        "recovers",
        "any order",
        "indices wrap",
        "a used",
        "a frame without",
        "beyond what came",
        "used twice");
    assertThat(guest.offers).hasSize(BootPlan.BOOTS_MAX);
    assertThat(findings.gone()).isTrue();
    assertThat(notes).contains("the run ended at its limit of 16 boots");
    assertThat(failed()).contains(FLAGS);
  }

  @Test
  void aPanicFailsAHostileCaseAndTheNextCaseGetsANewBoot() {
    guest.panic = "the console reports a panic";
    run(SHORT_FRAME, "a used id");
    assertThat(failed()).containsExactly(SHORT_FRAME, "a used id that there is not");
    assertThat(verdict(SHORT_FRAME).detail()).startsWith(guest.panic);
    assertThat(findings.gone()).isFalse();
  }

  @Test
  void silenceSkipsAHostileCase() {
    patienceMillis = 100;
    run(SHORT_FRAME);
    assertThat(findings.clean()).isTrue();
    assertThat(verdict(SHORT_FRAME).detail()).contains("fell silent");
  }

  @Test
  void theTraceFailsAnEarlyNotification() {
    guest.steps =
        List.of(
            new Step(Step.Kind.STATUS, 3),
            new Step(Step.Kind.STATUS, 11),
            new Step(Step.Kind.NOTIFICATION, 0),
            new Step(Step.Kind.STATUS, 15));
    run(ANSWERS);
    assertThat(failed()).containsExactly("no notification comes before driver ok");
  }

  @Test
  void aLegacyHeaderWithVersion1IsOneFinding() {
    guest.setup = Setup.SPLIT.buffers(1524);
    guest.sends =
        packet -> Packet.read(Arrays.copyOfRange(packet.bytes(), 2, packet.bytes().length));
    run("");
    assertThat(failed()).containsExactly("packets begin with their header");
    assertThat(verdict(failed().getFirst()).detail())
        .startsWith("the header has 10 bytes and needs 12");
    assertThat(findings.gone()).isTrue();
  }

  @Test
  void anAnnouncedAddressIsTried() {
    guest.address = 0x0a00_0002;
    run(ANSWERS);
    assertThat(verdict(ANSWERS).outcome()).isEqualTo(Outcome.KEPT);
  }

  @Test
  void anAnnouncedAddressIsNamedWhenTheUserGaveAnother() {
    guest.address = 0x0a00_0002;
    findsAddress = false;
    bootTime = Duration.ofSeconds(2);
    run(ANSWERS);
    assertThat(verdict(ANSWERS).detail())
        .contains("announced 10.0.0.2, and the kit asked for 10.9.9.2");
    assertThat(findings.gone()).isTrue();
    assertThat(guest.offers).hasSize(1);
  }

  @Test
  void aFaultThatNeedsTheLargestQueuesIsFoundWithThem() {
    guest.setup = Setup.SPLIT;
    guest.largeSetup = Setup.SPLIT.size(1024).buffers(1000);
    run(ANSWERS);
    assertThat(failed()).containsExactly("buffers take ordinary frames");
    assertThat(verdict(failed().getFirst()).detail())
        .contains("offer: the first, with the largest queues");
  }

  @Test
  void aMachineThatEndsBeforeItUsesTheNicBreaksNoRule() {
    guest.endsAtBoot = true;
    run(ANSWERS);
    assertThat(failed()).isEmpty();
    assertThat(findings.gone()).isTrue();
    assertThat(notes).anyMatch(note -> note.contains("before the guest had started a queue"));
  }

  @Test
  void aMachineWithoutATraceIsNamedAsTheReason() {
    run(ANSWERS);
    assertThat(verdict("no notification comes before driver ok").detail()).contains("Fedora");
    assertThat(verdict("status bits come in their order").leftOut()).isTrue();
  }

  /// vhost-user lets a front-end leave the first kick out since QEMU 11.1.
  @Test
  void aFrontEndThatStartsItsRingsWithoutAKickFailsNoMust() {
    patienceMillis = 500;
    bootTime = Duration.ofSeconds(10);
    guest.setup = Setup.SPLIT.without(Bits.PROTOCOL);
    guest.starts =
        driver -> {
          driver.makeRings();
          driver.refill(driver.rx(0), 64);
          driver.rx(0).kick().drain();
          driver.rings().forEach(driver::tell);
          driver.status(15);
        };
    run(ANSWERS);

    assertThat(verdict(ANSWERS).outcome()).isEqualTo(Outcome.KEPT);
    assertThat(failed()).containsExactly("a ring with waiting buffers gets its first kick");
    assertThat(Catalogue.all().find(verdict(failed().getFirst()).shape().clauses().getFirst()))
        .allMatch(rule -> rule.kind().equals("should"));
  }

  private static void giveKickDescriptors(NetDriver driver) {
    for (NetDriver.Ring ring : driver.rings()) {
      byte[] index = new PayloadBytes().u64(ring.index()).done();
      driver.must(Request.SET_VRING_KICK, index, ring.kick().fd());
    }
  }

  /// Before QEMU 11.1 a ring started only at its first kick.
  @Test
  void aFrontEndMayGiveTheKickDescriptorBeforeTheAddresses() {
    guest.starts =
        driver -> {
          driver.makeRings();
          giveKickDescriptors(driver);
          driver.again();
        };
    run(ANSWERS);

    assertThat(failed()).isEmpty();
    assertThat(verdict(SET_UP).outcome()).isEqualTo(Outcome.KEPT);
  }

  @Test
  void aKickOfARingWithoutAddressesFails() {
    patienceMillis = 250;
    bootTime = Duration.ofSeconds(2);
    guest.starts =
        driver -> {
          driver.makeRings();
          giveKickDescriptors(driver);
        };
    run(ANSWERS);

    assertThat(failed()).contains(SET_UP);
  }

  @Test
  void aRuleAboutAFeatureThatWasNeverNegotiatedIsNotKept() {
    guest.setup = Setup.SPLIT;
    run(ANSWERS);
    Column column = new Column("", false, findings, notes);

    assertThat(List.of("5.1.6.3.1-2", "5.1.4.2-7", "2.2.1-2", "5.1.4.2-13"))
        .map(id -> Matrix.cell(column, Catalogue.all().rule(id)).state())
        .containsExactly(State.KEPT, State.LEFT_OUT, State.KEPT, State.LEFT_OUT);
  }

  @Test
  void aDriverWithoutACallDescriptorGetsNoSpuriousNotification() {
    guest.setup = Setup.SPLIT;
    guest.starts =
        driver -> {
          driver.start();
          for (NetDriver.Ring ring : driver.rings()) {
            driver.must(
                Request.SET_VRING_CALL,
                new PayloadBytes().u64(ring.index() | Request.NO_FD).done());
          }
        };
    run("without reason");

    assertThat(verdict("a notification without reason is borne").leftOut()).isTrue();
  }

  @Test
  void aPassSaysWhichRingFormatItHasNotSeen() {
    guest.setup = Setup.SPLIT;
    guest.packedSetup = Setup.PACKED.must(Bits.IN_ORDER);
    run("receive buffers return in any order");

    assertThat(verdict("receive buffers return in any order").outcome()).isEqualTo(Outcome.KEPT);
    assertThat(verdict("receive buffers return in any order").detail())
        .isEqualTo("not with packed rings: IN_ORDER was negotiated");
  }

  @Test
  void theMachinesComplaintsFailTheirRulesOrBecomeNotes() {
    guest.setup = Setup.SPLIT;
    guest.complaints =
        List.of(
            new Heard(QemuComplaint.QUEUE_DISABLED, "one", true),
            new Heard(QemuComplaint.LOOP, "two", true),
            new Heard(QemuComplaint.OTHER_BUFFER, "three", true));
    run(ANSWERS);

    assertThat(failed()).containsExactly("chains end", QUEUE_ENABLE);
    assertThat(verdict(QUEUE_ENABLE).detail()).startsWith("QEMU complained: one");
    assertThat(notes).singleElement().asString().endsWith("three");
  }

  @ParameterizedTest
  @CsvSource({"true, false, KEPT", "false, false, LEFT_OUT", "true, true, LEFT_OUT"})
  void aMachinesSilenceCountsOnlyWhereItWouldHaveComplained(
      boolean traced, boolean complainsOfSomeDevice, Outcome outcome) {
    guest.setup = Setup.SPLIT;
    guest.steps = traced ? List.of(new Step(Step.Kind.STATUS, 3)) : List.of();
    if (complainsOfSomeDevice) {
      guest.complaints = List.of(new Heard(QemuComplaint.QUEUE_DISABLED, "a line", false));
    }
    run(ANSWERS);

    assertThat(verdict(QUEUE_ENABLE).outcome()).isEqualTo(outcome);
  }

  @Test
  void eachComplaintNamesATestOrNoRule() {
    List<String> tested =
        DriverJudge.cases().stream().flatMap(test -> test.clauses().stream()).toList();

    assertThat(QemuComplaint.values())
        .flatExtracting(kind -> List.of(kind.rule(false), kind.rule(true)))
        .allMatch(rule -> rule.isEmpty() || tested.contains(rule));
  }

  @Test
  void splitRingsAreOfferedWithMergingAndWithoutInOrder() {
    List<Offer> fixed =
        Offer.all(new DriverJudge.Options(folder, false, 1, false, true, false, 1), 0);

    assertThat(Offer.generated(fixed, Effort.DEFAULT))
        .map(offer -> offer.features() & (Bits.PACKED | Bits.IN_ORDER | Bits.MRG_RXBUF))
        .contains(Bits.MRG_RXBUF);
  }

  @Test
  void theTestsWithAPhaseAreThoseThatDoNotOnlyWatch() {
    DriverJudge.Options options = new DriverJudge.Options(folder, false, 1, false, true, false, 1);
    JudgedBoot boot = new JudgedBoot(options, new Offer("", 0), null, new PhaseSchedule(), _ -> {});

    assertThat(boot.phases)
        .map(Phase::rule)
        .hasSameElementsAs(Stream.of(DriverRule.values()).filter(DriverRule::hasPhase).toList());
  }
}
