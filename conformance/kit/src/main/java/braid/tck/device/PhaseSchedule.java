package braid.tck.device;

import braid.tck.report.Case;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Which phases a run still has to go through, over all of its boots. The judging thread changes
/// it, and any thread may call [#whyUndecided].
final class PhaseSchedule {
  static final String NOT_SELECTED = "not selected";

  volatile Predicate<Case> selected = _ -> true;

  /// The titles of the phases that are over with the current offer.
  private final Set<String> done = new HashSet<>();

  /// The titles of the failed phases that no further offer repeats.
  private final Set<String> failed = new HashSet<>();

  /// The rules of those phases, each with the test that has the finding.
  private final Map<DriverRule, DriverRule> findings = new ConcurrentHashMap<>();

  /// The tests whose phase has failed or was missed.
  private final Map<DriverRule, String> undecided = new ConcurrentHashMap<>();

  /// The test that has the finding of a basic phase with the current offer.
  private @Nullable DriverRule basicFinding;

  final SessionResults sessions = new SessionResults();

  /// Whether a phase of this test has failed, with any offer.
  boolean hasFailed(DriverRule rule) {
    return findings.containsKey(rule);
  }

  boolean isSelected(DriverRule rule) {
    return selected.test(rule.shape());
  }

  /// Whether the wrap is the only selected phase, so that it may take any time.
  boolean onlyWrapIsSelected(List<Phase> phases) {
    return phases.stream()
        .allMatch(
            phase -> isSelected(phase.rule()) == (phase.rule() == DriverRule.RING_INDICES_WRAP));
  }

  /// Most tests have no phase of their own and watch all traffic. If only such tests are selected,
  /// every phase runs, because any of them may provoke the fault.
  private boolean isWanted(Phase phase) {
    boolean watched =
        Stream.of(DriverRule.values())
            .filter(rule -> !rule.hasPhase() && rule.dependsOnTraffic())
            .anyMatch(this::isSelected);
    boolean general = phase.rule() == DriverRule.THE_GUEST_KEEPS_ANSWERING;
    return isSelected(phase.rule())
        || (phase.rule() == DriverRule.GENERATED_SESSIONS && !sessions.plans(false).isEmpty())
        || (watched
            && (general
                || Stream.of(DriverRule.values())
                    .filter(DriverRule::hasPhase)
                    .noneMatch(this::isSelected)));
  }

  /// Returns the phases that are not over with the current offer.
  List<Phase> remaining(List<Phase> phases) {
    return phases.stream().filter(phase -> !done.contains(phase.title())).toList();
  }

  /// Returns why a phase does not run, or nothing if it does.
  Optional<String> whySkipped(Phase phase, boolean merges) {
    if (!isWanted(phase)) {
      return Optional.of(NOT_SELECTED);
    }
    return Stream.concat(
            Stream.ofNullable(basicFinding),
            findings.entrySet().stream()
                .filter(each ->
                    phase.reliesOn(each.getKey(), merges)
                        || (failed.contains(phase.title()) && each.getKey() == phase.rule()))
                .map(Map.Entry::getValue))
        .findFirst()
        .map(PhaseSchedule::after);
  }

  static String after(DriverRule failed) {
    return "not judged after the failure of '" + failed.sentence() + "'";
  }

  void done(Phase phase) {
    done.add(phase.title());
  }

  /// Notes that a phase has failed.
  ///
  /// @param finding the test that reports it
  void failed(Phase phase, DriverRule finding) {
    undecided.putIfAbsent(phase.rule(), after(finding));
    if (phase.isBasic()) {
      basicFinding = finding;
    } else {
      failed.add(phase.title());
      findings.put(phase.rule(), finding);
    }
  }

  /// Whether frames of some size have failed, so that the other phases keep to small ones.
  boolean needsSmallFrames() {
    return findings.containsKey(DriverRule.FRAMES_OF_EVERY_SIZE_STAY_INTACT);
  }

  /// Notes that a test cannot pass, as when the run has ended before one of its phases.
  void leaveUndecided(DriverRule rule, String reason) {
    undecided.putIfAbsent(rule, reason);
  }

  /// Returns why a test cannot pass although another of its phases did, or null.
  @Nullable String whyUndecided(DriverRule rule) {
    return undecided.get(rule);
  }

  /// Begins the phases again.
  void nextOffer() {
    done.clear();
    basicFinding = null;
  }
}
