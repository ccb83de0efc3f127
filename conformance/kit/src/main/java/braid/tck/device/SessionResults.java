package braid.tck.device;

import braid.tck.choice.Effort;
import braid.tck.choice.SessionPlan;
import braid.tck.report.Case;
import braid.tck.report.Verdict;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The generated sessions of a driver that are tests of their own, over all boots: those that have
/// failed, and those that the user has named. Any thread may call it.
final class SessionResults {
  private static final String PREFIX =
      DriverRule.GENERATED_SESSIONS.sentence() + ": traffic is intact with ";

  volatile Effort effort = Effort.DEFAULT;

  private final Map<SessionPlan, Verdict> verdicts = new LinkedHashMap<>();

  /// Returns the test of one session.
  static Case test(SessionPlan plan) {
    return Case.keeps(PREFIX + plan, SessionPhase.rules(plan), Case.NOT_RUN);
  }

  /// Returns the plan of the test with this name, if it is one of a session.
  static Optional<SessionPlan> plan(String name) {
    return name.startsWith(PREFIX)
        ? SessionPlan.parse(name.substring(PREFIX.length()), SessionPhase.CHOICES)
        : Optional.empty();
  }

  /// Has each boot run this session, if it is possible there.
  void request(SessionPlan plan) {
    add(plan, Verdict.skipped(test(plan), "no boot came to this session, with its features"));
  }

  synchronized void add(SessionPlan plan, Verdict verdict) {
    verdicts.merge(plan, verdict, (before, next) -> Verdict.combine(List.of(before, next)));
  }

  /// Returns the plans that have failed, or else those that have not.
  synchronized List<SessionPlan> plans(boolean failed) {
    return verdicts.entrySet().stream()
        .filter(each -> each.getValue().passed() != failed)
        .map(Map.Entry::getKey)
        .toList();
  }

  synchronized List<Verdict> verdicts() {
    return List.copyOf(verdicts.values());
  }
}
