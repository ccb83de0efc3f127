package braid.tck;

import static org.assertj.core.api.Assertions.assertThat;

import braid.tck.clause.Catalogue;
import braid.tck.clause.Rule;
import braid.tck.device.DriverRule;
import braid.tck.report.Case;
import braid.tck.rules.DeviceRules;
import braid.tck.wire.FeatureCoverage;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The catalogue and the tests fit: no test names a rule that there is not, and each rule has
/// either a test or the reason why none can see it.
class CatalogueTest {
  private static final Catalogue ALL = Catalogue.all();

  private static Set<String> rules(Predicate<Rule> which) {
    return ALL.rules().stream()
        .filter(which)
        .map(Rule::id)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private static Set<String> tested(Stream<? extends Collection<String>> clauses) {
    return clauses.flatMap(Collection::stream).collect(Collectors.toCollection(TreeSet::new));
  }

  private static Set<String> ofDevices() {
    return tested(Conformance.cases().stream().map(Case::clauses));
  }

  private static Set<String> ofDrivers() {
    return tested(Stream.of(DriverRule.values()).map(DriverRule::clauses));
  }

  @Test
  void testsNameRulesThatThereAre() {
    assertThat(tested(DeviceRules.all().stream().map(Case::clauses)))
        .isSubsetOf(rules(Rule::device));
    assertThat(ofDrivers()).isSubsetOf(rules(rule -> !rule.device()));
    assertThat(ofDevices().stream().filter(reference -> ALL.find(reference).isEmpty())).isEmpty();
  }

  private static Set<String> less(Set<String> all, Set<String> known) {
    Set<String> rest = new TreeSet<>(all);
    rest.removeAll(known);
    return rest;
  }

  @Test
  void eachRuleHasATestOrTheReasonWhyNot() {
    Set<String> devices = ofDevices();
    // Hostile cases name a section.
    devices.addAll(rules(rule -> devices.contains(rule.section())));
    assertThat(less(rules(rule -> rule.device() && rule.seen()), devices))
        .as("rules of devices without a test")
        .isEmpty();
    assertThat(less(rules(rule -> !rule.device() && rule.seen()), ofDrivers()))
        .as("rules of drivers without a test")
        .isEmpty();
  }

  @Test
  void whatCannotBeSeenHasNoTest() {
    Set<String> tested = ofDevices();
    tested.addAll(ofDrivers());
    tested.retainAll(rules(rule -> !rule.seen()));
    // These were released as tests that could not fail. They keep their names, and are left out.
    assertThat(tested)
        .containsExactlyInAnyOrder(
            "5.1.4.2-2", "5.1.4.2-6", "5.1.6.2.1-16", "6.1-4", "BACKEND_CONFIG_CHANGE_MSG-2");
  }

  @Test
  void rulesAreComplete() {
    List<Rule> rules = ALL.rules();
    assertThat(rules).hasSizeGreaterThan(400);
    assertThat(rules.stream().map(Rule::id)).doesNotHaveDuplicates();
    assertThat(rules.stream().filter(rule -> rule.text().isBlank())).isEmpty();
  }

  @Test
  void aFirstPairThatBeginsEnabledBreaksNoMust() {
    Case test =
        Conformance.session(
                "generated sessions, split ring: the ring begins disabled with start=disabled")
            .orElseThrow();

    assertThat(test.clauses()).flatMap(ALL::find).map(Rule::kind).containsOnly("should");
  }

  @Test
  void whatARuleNeedsIsAFeatureThatTheKitCanName() {
    assertThat(ALL.rules().stream().map(Rule::needs).filter(name -> !name.isEmpty()))
        .hasSize(10)
        .isSubsetOf(FeatureCoverage.ofFeatures(-1, -1).features());
  }
}
