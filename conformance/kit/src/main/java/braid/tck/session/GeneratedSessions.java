package braid.tck.session;

import braid.tck.choice.Choice;
import braid.tck.choice.Combinations;
import braid.tck.choice.Effort;
import braid.tck.choice.Search;
import braid.tck.choice.Search.Finding;
import braid.tck.choice.SessionPlan;
import braid.tck.driver.Ends;
import braid.tck.driver.Gateway;
import braid.tck.driver.NetDriver;
import braid.tck.driver.QueueDependent;
import braid.tck.driver.QueueKind;
import braid.tck.driver.Setup;
import braid.tck.report.Case;
import braid.tck.report.Coverage;
import braid.tck.report.NotApplicable;
import braid.tck.report.Outcome;
import braid.tck.report.RuleViolation;
import braid.tck.report.Subject;
import braid.tck.report.Verdict;
import braid.tck.wire.Request;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The test that draws sessions for one queue in one ring format.
///
/// Each failure that repeats becomes a test of its own, whose name has the check and the unusual
/// choices, and from which [#named] makes that test again.
public record GeneratedSessions(QueueKind queue, boolean packed) implements Case.Body {
  /// After so many failures a search ends, and fails for that.
  private static final int FINDINGS_MAX = 32;

  private static final int BRIEF_MILLIS_MIN = 200;

  /// Looks after the back-end between two sessions.
  public interface Supervisor {
    /// Makes the back-end ready for another session.
    ///
    /// @return how it has ended or hung in the last one, or null
    @Nullable String afterSession(boolean failed);

    /// Whether another session is possible.
    boolean goesOn();
  }

  private static Stream<GeneratedSessions> each() {
    return Stream.of(false, true)
        .flatMap(
            packed -> Stream.of(QueueKind.values()).map(q -> new GeneratedSessions(q, packed)));
  }

  /// Returns a test for each queue and ring format.
  public static List<Case> all() {
    return each().map(GeneratedSessions::test).toList();
  }

  /// Returns the search that a test stands for, if it is one of [#all].
  public static Optional<GeneratedSessions> of(Case test) {
    return test.body() instanceof QueueDependent(_, _, GeneratedSessions sessions)
        ? Optional.of(sessions)
        : Optional.empty();
  }

  /// Returns the test of one session, if this is the name of such a failure.
  public static Optional<Case> named(String name) {
    return each()
        .flatMap(sessions -> Stream.of(Check.values()).map(check -> sessions.named(name, check)))
        .flatMap(Optional::stream)
        .findFirst();
  }

  private Optional<Case> named(String name, Check check) {
    if (!name.startsWith(prefix(check)) || check == Check.THE_SESSION_IS_POSSIBLE) {
      return Optional.empty();
    }
    return SessionPlan.parse(name.substring(prefix(check).length()), choices())
        .filter(plan -> DeviceChoices.conflicts(queue, false).stream().noneMatch(plan::includes))
        .map(plan -> test(check, plan));
  }

  private String name() {
    return "generated sessions, %s ring%s"
        .formatted(packed ? "packed" : "split", queue == QueueKind.TRANSMIT ? "" : queue.suffix());
  }

  private String prefix(Check check) {
    return name() + ": " + check + " with ";
  }

  private List<Choice> choices() {
    return DeviceChoices.ALL.stream()
        .map(choice -> choice.limitedTo(pick -> DeviceChoices.fits(pick, queue, packed)))
        .toList();
  }

  /// It lists only the rules that no other test has, so that choosing a rule stays quick.
  private Case test() {
    Set<Check> own = EnumSet.of(Check.TRAFFIC_IS_INTACT, Check.THE_RING_STARTS_WITHOUT_A_KICK);
    if (DeviceChoices.fits("start=disabled", queue, packed)) {
      own.add(Check.THE_RING_BEGINS_DISABLED);
    }
    return test(name(), rules(own, SessionPlan.USUAL), this);
  }

  private Case test(Check check, SessionPlan plan) {
    return test(
        prefix(check) + plan,
        rules(Set.of(check), check == Check.TRAFFIC_IS_INTACT ? plan : SessionPlan.USUAL),
        subject -> {
          LegalSession.require(subject, queue, packed, check, plan.toString());
          return Outcome.KEPT;
        });
  }

  private Case test(String name, List<String> rules, Case.Body body) {
    return Case.keeps(name, rules, new QueueDependent(queue, packed, body));
  }

  private List<String> rules(Collection<Check> checks, SessionPlan plan) {
    return Stream.concat(
            plan.picks().stream().flatMap(pick -> DeviceChoices.rules(pick, packed).stream()),
            checks.stream().map(check -> check.rule(packed)))
        .distinct()
        .toList();
  }

  /// Runs the default sessions until the first failure.
  @Override
  public Outcome run(Subject subject) {
    Supervisor untilFailure =
        new Supervisor() {
          @Override
          public @Nullable String afterSession(boolean failed) {
            return null;
          }

          @Override
          public boolean goesOn() {
            return true;
          }
        };
    Verdict last =
        new Run(subject, untilFailure, 1).verdicts(Effort.DEFAULT, new ArrayList<>()).getFirst();
    if (!last.passed()) {
      throw new RuleViolation(last.shape().name() + ": " + last.detail());
    }
    if (last.leftOut()) {
      throw new NotApplicable(last.detail());
    }
    return Outcome.KEPT;
  }

  /// Runs the sessions.
  ///
  /// @param suspects the plans that have failed on other queues, to which this adds its own
  /// @return a verdict for each failure that repeats, and at last that of this test
  public List<Verdict> search(
      Subject subject, Effort effort, List<SessionPlan> suspects, Supervisor supervisor) {
    return new Run(subject, supervisor, FINDINGS_MAX).verdicts(effort, suspects);
  }

  /// One search, with what its sessions have seen.
  private final class Run implements Search.Target<Check> {
    private final Subject subject;
    private final Supervisor supervisor;
    private final int findingsMax;
    private final Set<Check> applied = EnumSet.noneOf(Check.class);
    private Coverage coverage = Coverage.NONE;
    private @Nullable Search<Check> search;

    Run(Subject subject, Supervisor supervisor, int findingsMax) {
      this.subject = subject.observedBy(subject.observer().andThen(this::covered));
      this.supervisor = supervisor;
      this.findingsMax = findingsMax;
    }

    private void covered(Coverage more) {
      coverage = coverage.plus(more);
    }

    @Override
    public Map<Check, String> run(SessionPlan plan, boolean brief) {
      int patience = subject.patienceMillis();
      int millis = brief ? Math.min(patience, Math.max(BRIEF_MILLIS_MIN, patience / 10)) : patience;
      LegalSession session = LegalSession.run(subject.patient(millis), queue, packed, plan);
      applied.addAll(session.applied);
      String death = supervisor.afterSession(session.failures.containsKey(Check.TRAFFIC_IS_INTACT));
      if (death != null) {
        session.failures.merge(Check.TRAFFIC_IS_INTACT, death, (seen, _) -> death + "; " + seen);
      }
      return session.failures;
    }

    @Override
    public boolean excludes(Check check) {
      return check == Check.TRAFFIC_IS_INTACT
          || check == Check.THE_RING_STARTS_WITHOUT_A_KICK
          || check == Check.THE_SESSION_IS_POSSIBLE;
    }

    @Override
    public boolean goesOn() {
      return supervisor.goesOn() && failures().count() < findingsMax;
    }

    private Stream<Finding<Check>> failures() {
      List<Finding<Check>> all = search == null ? List.of() : search.findings();
      return all.stream().filter(finding -> finding.check() != Check.THE_SESSION_IS_POSSIBLE);
    }

    List<Verdict> verdicts(Effort effort, List<SessionPlan> suspects) {
      // The other queues count as a choice, so that each value meets them.
      boolean firstPair = queue == QueueKind.TRANSMIT || queue == QueueKind.RECEIVE;
      Combinations combinations =
          new Combinations(offered(), effort.strength() - (firstPair ? 0 : 1), effort.seed());
      DeviceChoices.conflicts(queue, Ends.echoes(subject)).forEach(combinations::exclude);
      Search<Check> begun = new Search<>(combinations, this);
      search = begun;
      begun.run(suspects.stream().distinct().toList(), effort.extra());
      List<Verdict> verdicts = new ArrayList<>();
      for (Finding<Check> failure : failures().filter(Finding::repeats).toList()) {
        suspects.add(failure.plan());
        verdicts.add(Verdict.failed(test(failure.check(), failure.plan()), failure.evidence()));
      }
      verdicts.add(summary(begun));
      verdicts.replaceAll(verdict -> verdict.leftOut() ? verdict : verdict.in(coverage));
      return verdicts;
    }

    /// Returns the choices without the values that need what the device or its far end lacks.
    private List<Choice> offered() {
      boolean farEnd = Ends.possible(subject);
      boolean anyFrame = farEnd && Gateway.of(subject) == null;
      long features;
      long protocol;
      try (NetDriver driver = NetDriver.connect(subject, Setup.SPLIT)) {
        driver.agreeOnProtocol();
        features = driver.link().get(Request.GET_FEATURES);
        protocol = driver.protocolOffered();
      }
      return choices().stream()
          .map(choice ->
              choice.limitedTo(pick -> {
                Setup needs = DeviceChoices.with(Setup.SPLIT, pick);
                return (needs.must() & ~features) == 0
                    && (needs.protocol() & ~protocol) == 0
                    && (anyFrame || !pick.startsWith("frames="))
                    && (farEnd || !pick.equals("start=disabled"));
              }))
          .toList();
    }

    private Verdict summary(Search<Check> ended) {
      Optional<Finding<Check>> once = failures().filter(each -> !each.repeats()).findFirst();
      if (once.isPresent()) {
        Case session = test(once.get().check(), once.get().plan());
        return Verdict.failed(
            test(name(), session.clauses(), GeneratedSessions.this),
            "%s\nthis failure was not repeated. Its session is '%s'"
                .formatted(once.get().evidence(), session.name()));
      }
      long failed = failures().count();
      if (failed >= findingsMax) {
        return Verdict.failed(test(), "the search ended at its limit of " + failed + " failures");
      }
      if (failed > 0) {
        return Verdict.skipped(test(), "its failures have names of their own");
      }
      if (!applied.contains(Check.TRAFFIC_IS_INTACT)) {
        return Verdict.skipped(
            test(),
            ended.findings().stream()
                .filter(finding -> finding.plan().equals(SessionPlan.USUAL))
                .map(Finding::evidence)
                .findFirst()
                .orElse(LegalSession.whyUnseen(Check.TRAFFIC_IS_INTACT)));
      }
      Case seen = test(name(), rules(applied, ended.tried()), GeneratedSessions.this);
      return new Verdict(seen, Outcome.KEPT, true, "");
    }
  }
}
