package braid.tck.report;

import braid.tck.clause.Catalogue;
import braid.tck.clause.Rule;
import java.util.List;
import java.util.stream.Stream;

/// The result of a case.
///
/// @param shape   the case
/// @param outcome its outcome
/// @param passed  the case allows that, and the back-end serves the next front-end
/// @param detail  what went wrong, or why it was left out; of a pass, why a ring format that the
///                other side uses was not judged, which is mostly empty
/// @param coverage the sessions for which it holds
public record Verdict(
    Case shape, Outcome outcome, boolean passed, String detail, Coverage coverage) {
  /// Makes a verdict that names no session.
  public Verdict(Case shape, Outcome outcome, boolean passed, String detail) {
    this(shape, outcome, passed, detail, Coverage.NONE);
  }

  /// Makes one verdict of those on a test in several sessions, of which there is at least one. It
  /// fails if any has failed, and otherwise passes if any has passed.
  public static Verdict combine(List<Verdict> all) {
    List<Verdict> failed = all.stream().filter(each -> !each.passed).toList();
    if (!failed.isEmpty()) {
      return failed.getFirst().in(coverageOf(failed));
    }
    List<Verdict> passed = all.stream().filter(each -> !each.leftOut()).toList();
    Stream<Verdict> reasons = all.stream().filter(each -> each.leftOut() && !each.detail.isEmpty());
    if (passed.isEmpty()) {
      return reasons.findFirst().orElse(all.getFirst());
    }
    Coverage judged = coverageOf(passed);
    String gap =
        reasons
            .flatMap(each ->
                each.coverage.rings().stream()
                    .filter(format -> !judged.rings().contains(format))
                    .map(format -> "not with %s rings: %s".formatted(format, each.detail)))
            .findFirst()
            .orElse("");
    return new Verdict(passed.getFirst().shape, passed.getFirst().outcome, true, gap, judged);
  }

  /// Returns the union of their coverages.
  static Coverage coverageOf(List<Verdict> verdicts) {
    return verdicts.stream().map(Verdict::coverage).reduce(Coverage.NONE, Coverage::plus);
  }

  /// Returns the same verdict for these sessions.
  public Verdict in(Coverage sessions) {
    return new Verdict(shape, outcome, passed, detail, sessions);
  }

  /// Returns the test's rules and sections for which it counts. A failure counts against all. A
  /// pass is no evidence for a rule about a feature that none of its sessions negotiated.
  public List<String> judgedClauses() {
    return shape.clauses().stream().filter(clause -> !passed || cameUp(clause)).toList();
  }

  private boolean cameUp(String clause) {
    Rule rule = Catalogue.all().rule(clause);
    return !leftOut()
        && (rule == null || rule.needs().isEmpty() || coverage.features().contains(rule.needs()));
  }

  /// Returns the verdict on a test that did not run, or whose subject did not come up.
  public static Verdict skipped(Case test, String reason) {
    return new Verdict(test, Outcome.LEFT_OUT, true, reason);
  }

  /// Returns the verdict on a test that has failed.
  public static Verdict failed(Case test, String evidence) {
    return new Verdict(test, Outcome.WRONG, false, evidence);
  }

  /// It was not tried.
  public boolean leftOut() {
    return outcome == Outcome.LEFT_OUT;
  }

  @Override
  public String toString() {
    return (leftOut() ? "     " : passed ? "pass " : "FAIL ")
        + shape.name()
        + ": "
        + outcome
        + " ("
        + String.join(", ", shape.clauses())
        + ")"
        + (detail.isEmpty() ? "" : " – " + detail);
  }
}
