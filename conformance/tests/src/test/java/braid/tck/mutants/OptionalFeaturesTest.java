package braid.tck.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import braid.tck.Conformance;
import braid.tck.report.Case;
import braid.tck.report.Outcome;
import braid.tck.report.Subject;
import braid.tck.report.Verdict;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A correct device without optional features fails nothing, and is still judged.
@Tag("extended")
class OptionalFeaturesTest {
  @TempDir Path folder;

  private static Mutant offering(String features, String protocolFeatures) {
    return new Mutant(
        Path.of("../kit/src/main/java/braid/tck/device/BackEnd.java"),
        "braid.tck.device.BackEnd",
        List.of(
            List.of("(FEATURES & ~conduct.without)", "(" + features + ")"),
            List.of("number(message, PROTOCOL)", "number(message, " + protocolFeatures + ")")),
        List.of(),
        List.of(),
        false);
  }

  @Test
  void aBackEndMayLeaveTheControlQueueToItsFrontEnd() throws Exception {
    Mutant bridge =
        offering("Bits.VERSION_1 | Bits.PROTOCOL | Bits.GUEST_ANNOUNCE | Bits.MQ", "Bits.P_MQ");
    Path near = folder.resolve("near");
    Path far = folder.resolve("far");
    Set<String> names =
        Set.of(
            "each feature is offered with those that it needs",
            "a buffer is used, second transmit queue");
    List<Case> cases =
        Conformance.cases().stream().filter(each -> names.contains(each.name())).toList();
    try (AutoCloseable _ = bridge.in(ReferenceTarget.class, "braid.tck.device").apply(near, far)) {
      assertThat(
              Conformance.run(new Subject(near, 10_000, false).withFar(far), cases, _ -> {})
                  .verdicts())
          .map(Verdict::outcome)
          .containsExactly(Outcome.KEPT, Outcome.KEPT);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"Bits.VERSION_1", "Bits.VERSION_1 | Bits.PROTOCOL | Bits.SUSPEND"})
  void aDeviceThatOffersOnlyThisPasses(String features) throws Exception {
    Mutant plain = offering(features, "0");
    Path near = folder.resolve("near");
    Path far = folder.resolve("far");
    // The reference device shares this process, which must not lose pages that it has mapped.
    List<Case> cases =
        Conformance.cases().stream().filter(each -> !each.name().contains("shrunk")).toList();
    try (AutoCloseable _ = plain.in(ReferenceTarget.class, "braid.tck.device").apply(near, far)) {
      List<Verdict> verdicts =
          Conformance.run(new Subject(near, 10_000, false).withFar(far), cases, _ -> {}).verdicts();
      assertThat(verdicts).filteredOn(verdict -> !verdict.passed()).isEmpty();
      assertThat(verdicts)
          .filteredOn(verdict -> !verdict.leftOut())
          .hasSizeGreaterThan(150)
          .noneMatch(verdict -> verdict.shape().clauses().toString().contains("REPLY_ACK"));
    }
  }
}
