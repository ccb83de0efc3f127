package braid.tck.run;

import braid.tck.hostile.KitGuest;
import braid.tck.report.Case;
import braid.tck.report.Coverage;
import braid.tck.report.NotApplicable;
import braid.tck.report.Outcome;
import braid.tck.report.RuleViolation;
import braid.tck.report.Subject;
import braid.tck.report.Verdict;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;

/// Turns the outcome of one test into a verdict.
public final class SingleCase {
  private static final Case GOOD_GUEST =
      Case.keeps(
          "a well-behaved guest is served",
          List.of(),
          subject -> {
            KitGuest.visit(subject);
            return Outcome.KEPT;
          });

  private SingleCase() {}

  /// Runs the test. After a hostile one, the back-end must also serve a well-behaved guest.
  public static Verdict run(Case test, Subject subject) {
    AtomicReference<Coverage> used = new AtomicReference<>(Coverage.NONE);
    Subject observed = subject.observedBy(more -> used.accumulateAndGet(more, Coverage::plus));
    Verdict verdict = judge(test, observed);
    return verdict.leftOut() ? verdict : verdict.in(Objects.requireNonNull(used.get()));
  }

  private static Verdict judge(Case test, Subject subject) {
    Outcome outcome;
    try {
      outcome = test.body().run(subject);
    } catch (NotApplicable e) {
      return Verdict.skipped(test, String.valueOf(e.getMessage()));
    } catch (RuleViolation | IllegalStateException e) {
      return Verdict.failed(test, String.valueOf(e.getMessage()));
    } catch (RuntimeException e) {
      return Verdict.failed(test, e.toString());
    }
    if (!test.allowed().contains(outcome)) {
      return new Verdict(
          test, outcome, false, "allowed: " + test.allowed().stream().sorted().toList());
    }
    if (outcome == Outcome.KEPT) {
      return new Verdict(test, outcome, true, "");
    }
    Verdict next = goodGuest(subject.observedBy(_ -> {}));
    if (next.leftOut()) {
      return Verdict.skipped(test, next.detail());
    }
    return new Verdict(
        test,
        outcome,
        next.passed(),
        next.passed() ? "" : "the next guest found: " + next.detail());
  }

  /// Tests whether the back-end moves the frames of a well-behaved guest.
  public static Verdict goodGuest(Subject subject) {
    return run(GOOD_GUEST, subject);
  }
}
