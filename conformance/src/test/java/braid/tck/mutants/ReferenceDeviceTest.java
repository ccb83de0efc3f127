package braid.tck.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import braid.tck.Conformance;
import braid.tck.clause.Catalogue;
import braid.tck.clause.Rule;
import braid.tck.report.Case;
import braid.tck.report.Subject;
import braid.tck.report.Verdict;
import braid.tck.rules.DeviceRules;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/// The kit's device passes the kit, and each rule's tests fail on one with a fault: a test that
/// cannot fail shows nothing.
@Tag("extended")
class ReferenceDeviceTest {
  private static final int PATIENCE_MILLIS = 2_000;

  /// A device with a fault may not answer at all; a good one does in a few milliseconds.
  private static final int SHORT_MILLIS = 400;

  private static final Set<String> SEEN_RED = new TreeSet<>();
  private static boolean complete;

  @TempDir Path folder;

  private Subject subject(int patience) {
    return new Subject(folder.resolve("near"), patience, false).withFar(folder.resolve("far"));
  }

  @Test
  void itPassesEveryTest() throws Exception {
    try (AutoCloseable _ =
        new ReferenceTarget().apply(folder.resolve("near"), folder.resolve("far"))) {
      for (Case each : DeviceRules.all()) {
        Verdict verdict = Conformance.run(each, subject(PATIENCE_MILLIS));
        assertThat(verdict.passed() && !verdict.leftOut()).as(verdict.toString()).isTrue();
      }
    }
  }

  @TestFactory
  @Tag("long")
  Stream<DynamicTest> itsFaultsAreFound() throws IOException {
    List<Mutant> mutants = Mutant.read("reference-device.yaml");
    complete = true;
    return mutants.stream()
        .map(mutant -> DynamicTest.dynamicTest(mutant.toString(), () -> isFound(mutant)));
  }

  private void isFound(Mutant mutant) throws Exception {
    var target = mutant.in(ReferenceTarget.class, "braid.tck.device");
    Set<String> found;
    try (AutoCloseable _ = target.apply(folder.resolve("near"), folder.resolve("far"))) {
      found = red(DeviceRules.all(), mutant, subject(SHORT_MILLIS));
    }
    SEEN_RED.addAll(found);
    assertThat(found).as("rules whose tests fail").containsAll(mutant.breaks());
  }

  /// Runs the tests of the rules that a fault breaks.
  ///
  /// @return rules of those that failed
  static Set<String> red(List<Case> cases, Mutant mutant, Subject subject) {
    Set<String> found = new TreeSet<>();
    for (Case each : cases) {
      boolean wanted = each.clauses().stream().anyMatch(mutant.breaks()::contains);
      if (wanted && !found.containsAll(each.clauses())) {
        if (!Conformance.run(each, subject).passed()) {
          found.addAll(each.clauses());
        }
      }
    }
    return found;
  }

  @AfterAll
  static void eachRulesTestHasFailedOnce() {
    if (complete) {
      List<String> rules =
          Catalogue.all().rules().stream()
              .filter(rule -> rule.device() && rule.seen())
              .map(Rule::id)
              .toList();
      Set<String> never = new TreeSet<>(rules);
      never.removeAll(SEEN_RED);
      never.remove("Payload-1"); // the hostile cases' own
      assertThat(never).as("rules without a fault that their test finds").isEmpty();
    }
  }
}
