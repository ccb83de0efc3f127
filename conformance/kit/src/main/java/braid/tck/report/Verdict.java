package braid.tck.report;

/// The result of a case.
///
/// @param shape   the case
/// @param outcome its outcome
/// @param passed  the case allows that, and the back-end serves the next front-end
/// @param detail  what went wrong, or why it was left out; empty when it passed
public record Verdict(Case shape, Outcome outcome, boolean passed, String detail) {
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
