package braid.tck.report;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// What the kit has found about a back-end.
///
/// @param verdicts one for each case
/// @param skipped  cases without a verdict; the kit's own runs have none
/// @param gone     the run ended early, as when the other side no longer answers
public record Findings(List<Verdict> verdicts, int skipped, boolean gone) {
  /// Copies the list.
  public Findings {
    verdicts = List.copyOf(verdicts);
  }

  /// The cases of a clause.
  ///
  /// @param passed of them
  /// @param all    that were run
  public record Count(int passed, int all) {
    private Count plus(boolean another) {
      return new Count(passed + (another ? 1 : 0), all + 1);
    }
  }

  /// By clause, in the order of their names.
  public Map<String, Count> byClause() {
    Map<String, Count> counts = new TreeMap<>();
    for (Verdict verdict : verdicts) {
      if (!verdict.leftOut()) {
        for (String clause : verdict.judgedClauses()) {
          counts.compute(
              clause,
              (_, before) -> (before == null ? new Count(0, 0) : before).plus(verdict.passed()));
        }
      }
    }
    return counts;
  }

  /// Cases that failed.
  public long failed() {
    return verdicts.stream().filter(verdict -> !verdict.passed()).count();
  }

  /// Nothing is wrong with the back-end.
  public boolean clean() {
    return !gone && failed() == 0;
  }

  /// Writes them as JUnit XML, which build servers show: a test suite for the kit, a class for each
  /// clause, a test for each case.
  public void writeJunit(Path file) throws IOException {
    JunitReport.write(new Column("", true, this, List.of()), file);
  }
}
