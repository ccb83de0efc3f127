package braid.cli.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import braid.tck.Conformance;
import braid.tck.report.Case;
import braid.tck.report.Column;
import braid.tck.report.Findings;
import braid.tck.report.Outcome;
import braid.tck.report.Remark;
import braid.tck.report.Verdict;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// What a CI job's log shows of a run.
class TerminalReportTest {
  private static final String KNOWN = "a buffer is used";
  private static final String NEW = "a buffer is used, packed ring";

  /// A run without a far end, in which two tests fail and one of them is expected to.
  private static List<String> log(boolean verbose) {
    List<Verdict> verdicts = Conformance.cases().stream().map(TerminalReportTest::verdict).toList();
    Column column =
        new Column(
            "s",
            true,
            new Findings(verdicts, 0, false),
            List.of(),
            Map.of(KNOWN, new Remark(false, "expected failure", "")));
    StringWriter text = new StringWriter();
    new TerminalReport(new PrintWriter(text), NetworkIsolation.UNNEEDED, verbose).results(column);
    return text.toString().lines().toList();
  }

  private static Verdict verdict(Case test) {
    if (Set.of(KNOWN, NEW).contains(test.name())) {
      return Verdict.failed(test, "evidence of " + test.name() + ".");
    }
    return test.toString().matches(".*(receive|gateway|5\\.1\\.6\\.[34]).*")
        ? Verdict.skipped(test, "no far end (--echo)")
        : new Verdict(test, Outcome.KEPT, true, "");
  }

  @Test
  void aNewFailureComesFirstAndAnExpectedOneTakesALine() {
    List<String> log = log(false);
    assertThat(log).hasSizeLessThan(15);
    assertThat(String.join("\n", log))
        .containsSubsequence(
            "evidence of " + NEW,
            "[expected failure]",
            KNOWN,
            "not judged: received frames",
            "--echo")
        .doesNotContain("evidence of " + KNOWN + ".");
    assertThat(log.getLast()).matches("\\d+ tests, 2 failed, .*; failures tolerated: 1");
  }

  @Test
  void verboseShowsAll() {
    assertThat(String.join("\n", log(true)))
        .contains("evidence of " + KNOWN + ".", "Passed checks by section", " skipped: no far end");
  }
}
