package braid.tck.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import braid.tck.Conformance;
import braid.tck.clause.Catalogue;
import braid.tck.clause.Rule;
import braid.tck.device.DriverJudge;
import braid.tck.report.Case;
import braid.tck.report.Subject;
import braid.tck.report.Verdict;
import braid.tck.rules.DeviceRules;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The kit on our device and our driver, in this process: it finds nothing, and it finds each fault
/// that is planted in them.
@Tag("extended")
class OurFaultsTest {
  private static final int PATIENCE_MILLIS = 5_000;
  private static final int SHORT_MILLIS = 500;
  private static final int REACH_MILLIS = 3_000;
  private static final int GUEST = 0x0a09_0902;
  private static final int TRIES = 10;

  /// These run only for their own faults: a burst may also fill the transmit ring, and the wrap is
  /// slow.
  private static final Set<String> ON_DEMAND = Set.of("2.6-3", "2.6-8");

  @TempDir Path folder;

  private Subject subject(int patience) {
    return new Subject(folder.resolve("near"), patience, false).withFar(folder.resolve("far"));
  }

  @Test
  void ourDeviceKeepsAllRules() throws Exception {
    try (AutoCloseable _ = new OurDevice().apply(folder.resolve("near"), folder.resolve("far"))) {
      for (Case each : DeviceRules.all()) {
        Verdict verdict = Conformance.run(each, subject(PATIENCE_MILLIS));
        assertThat(verdict.passed() && !verdict.leftOut()).as(verdict.toString()).isTrue();
      }
    }
  }

  /// The long tests below would notice a change of the sources only much later.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "our-device.yaml",
        "our-driver.yaml",
        "driver-traffic.yaml",
        "reference-device.yaml"
      })
  void eachFaultCanStillBePlanted(String file) throws IOException {
    assertThat(Mutant.read(file))
        .isNotEmpty()
        .allSatisfy(
            each -> assertThat(each.mutated()).isNotEqualTo(Files.readString(each.source())));
  }

  @TestFactory
  @Tag("long")
  Stream<DynamicTest> faultsOfOurDeviceAreFound() throws IOException {
    return Mutant.chosen("our-device.yaml")
        .map(mutant -> DynamicTest.dynamicTest(mutant.toString(), () -> isFound(mutant)));
  }

  private void isFound(Mutant mutant) throws Exception {
    var target = mutant.in(OurDevice.class, "braid.host", "braid.virtio");
    try (AutoCloseable _ = target.apply(folder.resolve("near"), folder.resolve("far"))) {
      List<Case> cases = Conformance.cases().stream().filter(each -> !each.needsEcho()).toList();
      ReferenceDeviceTest.assertFound(cases, mutant, subject(SHORT_MILLIS), false);
    }
  }

  private DriverJudge judge(boolean packed, int patience) {
    return new DriverJudge(
        new DriverJudge.Options(
            folder.resolve("near"), false, GUEST, packed, !packed, false, patience));
  }

  @Test
  void ourDriverKeepsAllRules() throws Exception {
    Set<String> seen = new TreeSet<>();
    for (boolean packed : new boolean[] {false, true}) {
      try (DriverJudge judge = judge(packed, PATIENCE_MILLIS);
          AutoCloseable _ = new OurDriver().apply(folder.resolve("near"), folder)) {
        assertThat(judge.reaches(PATIENCE_MILLIS)).as("%s", judge.refusals()).isTrue();
        judge.judge(_ -> {});
        assertThat(judge.findings().verdicts()).allMatch(Verdict::passed);
        assertThat(judge.refusals()).isEmpty();
        judge.findings().verdicts().stream()
            .filter(verdict -> !verdict.leftOut())
            .forEach(verdict -> seen.addAll(verdict.shape().clauses()));
      }
    }
    // A driver that left a feature out would pass, too.
    for (Mutant mutant : Mutant.read("our-driver.yaml")) {
      assertThat(seen).as("rules that came up").containsAll(mutant.breaks());
    }
    for (String section : List.of("2.6", "5.1.6.4")) {
      assertThat(Catalogue.all().find(section)).extracting(Rule::id).isSubsetOf(seen);
    }
  }

  @TestFactory
  @Tag("long")
  Stream<DynamicTest> faultsOfOurDriverAreFound() throws IOException {
    return Mutant.chosen("our-driver.yaml")
        .map(mutant -> DynamicTest.dynamicTest(mutant.toString(), () -> shows(mutant)));
  }

  /// The property `braid.faults`, a regular expression, chooses some of them.
  @TestFactory
  @Tag("long")
  Stream<DynamicTest> eachFaultUnderTrafficGivesOneFinding() throws IOException {
    return Mutant.chosen("driver-traffic.yaml")
        .map(mutant -> DynamicTest.dynamicTest(mutant.toString(), () -> givesOneFinding(mutant)));
  }

  /// Runs only the fault's own test, which a slow guest may have skipped but must not pass.
  private void doesNotPass(Mutant mutant) throws Exception {
    Predicate<Case> own = test -> test.clauses().containsAll(mutant.breaks());
    try (DriverJudge judge = judge(mutant.packed(), SHORT_MILLIS)) {
      // A second phase keeps the wrap within its limit of time.
      judge.select(
          own.or(test ->
              mutant.breaks().contains("2.6-8")
                  && test.name().equals("unknown flags are ignored")));
      judge(
          mutant.in(OurDriver.class, "braid.guest", "braid.virtio"),
          judge,
          () -> brokenRules(judge).containsAll(mutant.breaks()));
      assertThat(judge.findings().verdicts())
          .filteredOn(verdict -> own.test(verdict.shape()))
          .isNotEmpty()
          .allMatch(verdict -> verdict.leftOut() || !verdict.passed());
    }
  }

  private void givesOneFinding(Mutant mutant) throws Exception {
    if (MutantLoader.SLOW) {
      doesNotPass(mutant);
      return;
    }
    try (DriverJudge judge = judge(mutant.packed(), SHORT_MILLIS)) {
      judge.select(
          test -> !ON_DEMAND.containsAll(test.clauses()) || test.clauses().equals(mutant.breaks()));
      judge(mutant.in(OurDriver.class, "braid.guest", "braid.virtio"), judge, () -> false);
      List<Verdict> failed =
          judge.findings().verdicts().stream().filter(verdict -> !verdict.passed()).toList();
      assertThat(failed).hasSize(1);
      assertThat(failed.getFirst().shape().clauses()).as("%s", failed).containsAll(mutant.breaks());
    }
  }

  private void judge(
      BiFunction<Path, Path, AutoCloseable> target, DriverJudge judge, BooleanSupplier enough)
      throws Exception {
    try (AutoCloseable _ = target.apply(folder.resolve("near"), folder)) {
      if (judge.reaches(REACH_MILLIS)) {
        judge.judge(_ -> {
          if (enough.getAsBoolean()) {
            judge.cancel();
          }
        });
      }
    } catch (RuntimeException e) {
      // It gave up, since the device refused what it did.
      assertThat(e).hasMessageContaining("refuses");
    }
  }

  /// What a driver changes behind the device's back is seen only if the device looks in between.
  private void shows(Mutant mutant) throws Exception {
    Set<String> found = new TreeSet<>();
    for (int i = 0; i < TRIES && !found.containsAll(mutant.breaks()); i++) {
      found.addAll(broken(mutant));
    }
    assertThat(found).as("rules that it breaks").containsAll(mutant.breaks());
  }

  private Set<String> broken(Mutant mutant) throws Exception {
    var target = mutant.in(OurDriver.class, "braid.guest", "braid.virtio");
    try (DriverJudge judge = judge(mutant.packed(), SHORT_MILLIS)) {
      judge(target, judge, () -> brokenRules(judge).containsAll(mutant.breaks()));
      return brokenRules(judge);
    }
  }

  private static Set<String> brokenRules(DriverJudge judge) {
    return judge.findings().verdicts().stream()
        .filter(verdict -> !verdict.passed())
        .flatMap(verdict -> verdict.shape().clauses().stream())
        .collect(Collectors.toSet());
  }
}
