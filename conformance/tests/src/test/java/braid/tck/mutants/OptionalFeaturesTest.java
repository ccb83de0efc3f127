package braid.tck.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import braid.tck.Conformance;
import braid.tck.report.Case;
import braid.tck.report.Subject;
import braid.tck.report.Verdict;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A correct device without optional features fails nothing, and is still judged.
@Tag("extended")
class OptionalFeaturesTest {
  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"Bits.VERSION_1", "Bits.VERSION_1 | Bits.PROTOCOL | Bits.SUSPEND"})
  void aDeviceThatOffersOnlyThisPasses(String features) throws Exception {
    Mutant plain =
        new Mutant(
            Path.of("../kit/src/main/java/braid/tck/device/BackEnd.java"),
            "braid.tck.device.BackEnd",
            List.of(
                List.of("(FEATURES & ~conduct.without)", "(" + features + ")"),
                List.of("number(message, PROTOCOL)", "number(message, 0)")),
            List.of(),
            List.of(),
            false);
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
