package braid.tck.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import braid.tck.Conformance;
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

/// The kit's device passes the kit, and each test fails on one with a fault: a test that
/// cannot fail shows nothing.
@Tag("extended")
class ReferenceDeviceTest {
  private static final int PATIENCE_MILLIS = 2_000;

  /// A device with a fault may not answer at all; a good one does in a few milliseconds.
  private static final int SHORT_MILLIS = 400;

  /// The device lacks this feature. A fault for it is planted in our device.
  private static final String HASH_REPORT = "a frame comes with its hash";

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
        assertThat(verdict.passed()).as(verdict.toString()).isTrue();
        assertThat(verdict.leftOut())
            .as(verdict.toString())
            .isEqualTo(each.name().equals(HASH_REPORT));
      }
    }
  }

  /// The property `braid.faults`, a regular expression, chooses some of them.
  @TestFactory
  @Tag("long")
  Stream<DynamicTest> itsFaultsAreFound() throws IOException {
    complete = System.getProperty("braid.faults", "").isEmpty() && !MutantLoader.SLOW;
    return Mutant.chosen("reference-device.yaml")
        .map(mutant -> DynamicTest.dynamicTest(mutant.toString(), () -> isFound(mutant)));
  }

  private void isFound(Mutant mutant) throws Exception {
    var target = mutant.in(ReferenceTarget.class, "braid.tck.device");
    try (AutoCloseable _ = target.apply(folder.resolve("near"), folder.resolve("far"))) {
      SEEN_RED.addAll(
          assertFound(DeviceRules.all(), mutant, subject(SHORT_MILLIS), !MutantLoader.SLOW));
    }
  }

  /// Runs the tests that have to find a fault, and returns the names of those that failed.
  ///
  /// @param everyQueue a test that finds it also runs on the queues on which it has never failed
  static Set<String> assertFound(
      List<Case> cases, Mutant mutant, Subject subject, boolean everyQueue) {
    Set<String> missing = new TreeSet<>(mutant.breaks());
    missing.addAll(mutant.tests());
    Set<String> sentences = new TreeSet<>();
    Set<String> failed = new TreeSet<>();
    for (Case each : cases) {
      String sentence = each.name().split(", ", -1)[0];
      boolean named = mutant.tests().contains(sentence);
      boolean related = named || each.clauses().stream().anyMatch(mutant.breaks()::contains);
      boolean needed =
          missing.contains(sentence) || each.clauses().stream().anyMatch(missing::contains);
      boolean again =
          everyQueue && related && sentences.contains(sentence) && !SEEN_RED.contains(each.name());
      if (!needed && !again) {
        continue;
      }
      Verdict verdict = Conformance.run(each, subject);
      if (!verdict.passed()) {
        each.clauses().forEach(missing::remove);
        missing.remove(sentence);
        sentences.add(sentence);
        failed.add(each.name());
        System.out.println("found by: " + verdict);
      }
    }
    assertThat(missing).as("rules and tests that miss the fault").isEmpty();
    return failed;
  }

  @AfterAll
  static void eachTestHasFailedOnce() {
    if (complete) {
      Stream<String> never =
          DeviceRules.all().stream()
              .map(Case::name)
              .filter(name -> !SEEN_RED.contains(name) && !name.equals(HASH_REPORT));
      assertThat(never).as("tests that find no planted fault").isEmpty();
    }
  }
}
