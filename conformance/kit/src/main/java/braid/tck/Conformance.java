package braid.tck;

import braid.tck.hostile.HostileCases;
import braid.tck.report.Case;
import braid.tck.report.Findings;
import braid.tck.report.Subject;
import braid.tck.report.Verdict;
import braid.tck.rules.DeviceRules;
import braid.tck.run.DeviceRun;
import braid.tck.run.SingleCase;
import braid.tck.session.GeneratedSessions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Runs cases against a back-end, one after the other.
public final class Conformance {
  private Conformance() {}

  /// All cases.
  public static List<Case> cases() {
    return Stream.of(DeviceRules.all(), DeviceRules.ofGateways(), HostileCases.all())
        .flatMap(List::stream)
        .toList();
  }

  /// Returns the test of one generated session, if this is the name of such a failure.
  public static Optional<Case> session(String name) {
    return GeneratedSessions.named(name);
  }

  /// Runs cases until all are through or the back-end is gone.
  ///
  /// @param wanted which ones; those that do not fit the subject are left out
  /// @param told   gets each verdict at once
  public static Findings run(Subject subject, List<Case> wanted, Consumer<Verdict> told) {
    DeviceRun run = new DeviceRun(subject, wanted, null, Duration.ZERO);
    run.run(told);
    return run.findings();
  }

  /// Runs one case, then lets a well-behaved guest on the same socket move some frames: one
  /// front-end must not affect the next.
  public static Verdict run(Case shape, Subject subject) {
    return SingleCase.run(shape, subject);
  }
}
