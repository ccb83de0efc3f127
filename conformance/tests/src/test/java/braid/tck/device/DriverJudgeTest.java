package braid.tck.device;

import static org.assertj.core.api.Assertions.assertThat;

import braid.tck.mutants.OurDriver;
import braid.tck.report.Case;
import braid.tck.report.Verdict;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The verdicts of runs that are cut short.
class DriverJudgeTest {
  private static final int PATIENCE_MILLIS = 60_000;

  @TempDir Path folder;

  private DriverJudge judge() {
    return new DriverJudge(
        new DriverJudge.Options(
            folder.resolve("s"), false, 0x0a09_0902, false, true, false, PATIENCE_MILLIS));
  }

  private static List<String> failures(DriverJudge judge) {
    return judge.findings().verdicts().stream()
        .filter(verdict -> !verdict.passed())
        .map(verdict -> verdict.shape().name() + ": " + verdict.detail())
        .toList();
  }

  @Test
  void anAbsentDriverFailsOneTestAndPassesNone() {
    try (DriverJudge judge = judge()) {
      assertThat(judge.reaches(1)).isFalse();
      assertThat(failures(judge))
          .containsExactly(
              "the guest answers: no reply to ARP in 1 ms; no front-end has connected");
      assertThat(judge.findings().verdicts())
          .filteredOn(Verdict::passed)
          .allMatch(Verdict::leftOut);
      assertThat(judge.findings().verdicts()).map(Verdict::shape).isEqualTo(DriverJudge.cases());
      assertThat(DriverJudge.cases()).map(Case::name).doesNotHaveDuplicates();
    }
  }

  @Test
  void aCancelledRunFailsNothing() {
    try (DriverJudge judge = judge()) {
      judge.cancel();
      assertThat(judge.reaches(Long.MAX_VALUE)).isFalse();
      assertThat(judge.findings().verdicts()).allMatch(Verdict::leftOut);
      assertThat(judge.findings().verdicts().getLast().detail())
          .isEqualTo("the run was interrupted");
    }
  }

  @Test
  void theEndOfTheMachineFailsOnlyTheSelectedTestInProgress() throws Exception {
    try (DriverJudge judge = judge();
        AutoCloseable _ = new OurDriver().apply(folder.resolve("s"), folder)) {
      judge.select(test -> test.hostile() || test.name().startsWith("a full "));
      assertThat(judge.reaches(PATIENCE_MILLIS)).isTrue();
      judge.abort("QEMU has ended");
      List<String> phases = new ArrayList<>();
      judge.judge(phases::add);
      judge.misbehave(phases::add);
      assertThat(phases).containsExactly("a full receive ring");
      assertThat(failures(judge))
          .singleElement()
          .asString()
          .startsWith("a full receive ring recovers: QEMU has ended\nexpected: ");
      assertThat(judge.findings().verdicts().getLast().detail()).contains("after the failure of");
    }
  }
}
