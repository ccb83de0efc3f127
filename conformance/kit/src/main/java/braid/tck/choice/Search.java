package braid.tck.choice;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Runs the plans of some [Combinations], and reduces each failure to the fewest unusual choices.
///
/// A failure hides no other: the combinations of a failed session are drawn again without the
/// choices that made it fail.
///
/// @param <C> a check that a session can fail
public final class Search<C> {
  /// What runs the sessions.
  public interface Target<C> {
    /// Runs one, and returns the evidence for each check that it has failed.
    ///
    /// @param brief waits may be short, because such a failure is confirmed before it counts
    Map<C, String> run(SessionPlan plan, boolean brief);

    /// Whether a failure of this check ends its session or costs a wait, so that its choices are not
    /// tried again.
    boolean excludes(C check);

    /// Whether a further session shall run.
    boolean goesOn();
  }

  /// A failed check.
  ///
  /// @param repeats if so, the plan fails no longer without any one of its picks. Otherwise it is
  ///                the whole plan, and has failed only once
  public record Finding<C>(C check, SessionPlan plan, String evidence, boolean repeats) {}

  private final Combinations combinations;
  private final Target<C> target;
  private final List<Finding<C>> findings = new ArrayList<>();
  private final Set<String> tried = new HashSet<>();

  /// Prepares a search.
  public Search(Combinations combinations, Target<C> target) {
    this.combinations = combinations;
    this.target = target;
  }

  /// Runs the usual plan, the suspects, all combinations, and then random plans for a time.
  ///
  /// @param suspects have failed elsewhere. Trying them alone saves shrinking a whole plan
  public void run(List<SessionPlan> suspects, Duration extra) {
    if (combinations.allows(SessionPlan.USUAL)) {
      examine(SessionPlan.USUAL);
    }
    for (SessionPlan suspect : suspects) {
      if (!suspect.equals(SessionPlan.USUAL) && combinations.allows(suspect) && target.goesOn()) {
        examine(suspect);
      }
    }
    for (SessionPlan plan = combinations.next();
        plan != null && target.goesOn();
        plan = combinations.next()) {
      examine(plan);
    }
    long end = System.nanoTime() + extra.toNanos();
    while (System.nanoTime() - end < 0
        && combinations.allows(SessionPlan.USUAL)
        && target.goesOn()) {
      examine(combinations.any());
    }
  }

  private void examine(SessionPlan plan) {
    Map<C, String> failures = target.run(plan, false);
    failures.forEach((check, evidence) -> {
      if (findings.stream()
          .noneMatch(known -> known.check.equals(check) && plan.includes(known.plan))) {
        add(reduce(check, plan, evidence));
      }
    });
    if (combinations.allows(plan)) {
      combinations.cover(plan);
    }
    if (failures.keySet().stream().noneMatch(target::excludes)) {
      tried.addAll(plan.picks());
    }
  }

  private void add(Finding<C> finding) {
    findings.add(finding);
    if (finding.repeats && target.excludes(finding.check)) {
      combinations.exclude(finding.plan);
    } else if (finding.repeats) {
      combinations.avoid(finding.plan);
    }
  }

  private Finding<C> reduce(C check, SessionPlan plan, String evidence) {
    SessionPlan least = shrink(check, plan, target.excludes(check));
    if (least.equals(plan) && plan.picks().size() < 2) {
      return new Finding<>(check, plan, evidence, true);
    }
    String again = failure(check, least, false);
    if (again == null && failure(check, plan, false) != null) {
      least = shrink(check, plan, false);
      again = failure(check, least, false);
    }
    return again == null
        ? new Finding<>(check, plan, evidence, false)
        : new Finding<>(check, least, again, true);
  }

  private SessionPlan shrink(C check, SessionPlan plan, boolean brief) {
    return new SessionPlan(
        Shrinker.of(plan.picks(), fewer -> failure(check, new SessionPlan(fewer), brief) != null));
  }

  private @Nullable String failure(C check, SessionPlan plan, boolean brief) {
    return target.goesOn() ? target.run(plan, brief).get(check) : null;
  }

  /// Returns the failures so far.
  public List<Finding<C>> findings() {
    return List.copyOf(findings);
  }

  /// Returns the unusual picks of the sessions that ran to their end.
  public SessionPlan tried() {
    return new SessionPlan(List.copyOf(tried));
  }
}
