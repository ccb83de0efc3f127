package braid.cli.conformance;

import braid.tck.clause.Catalogue;
import braid.tck.clause.Rule;
import braid.tck.report.Case;
import braid.tck.report.Verdict;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options that say which failures do not fail a run.
final class FailurePolicy {
  /// The values of `--tolerate`.
  enum Kind {
    SHOULD,
    HOSTILE
  }

  @Option(
      names = "--tolerate",
      split = ",",
      paramLabel = "KIND",
      description =
          "Report these failures without failing the run: 'should' for SHOULD rules, 'hostile' for hostile cases.")
  private Set<Kind> tolerated = EnumSet.noneOf(Kind.class);

  @Option(
      names = "--expected-failures",
      paramLabel = "FILE",
      description =
          "Tolerate the failures of the tests in this file, and report those that now pass.")
  private @Nullable Path file;

  private ExpectedFailures expected = ExpectedFailures.NONE;

  /// Reads the file of expected failures, if there is one.
  void load(List<Case> all, Function<String, Optional<Case>> session) {
    if (file != null) {
      expected = ExpectedFailures.read(file, all, session);
    }
  }

  ExpectedFailures expected() {
    return expected;
  }

  /// Returns why a failure of this test does not fail the run, or nothing if it does.
  String whyTolerated(Case test) {
    if (expected.contains(test)) {
      return "expected failure";
    }
    if (test.hostile()) {
      return tolerated.contains(Kind.HOSTILE) ? "tolerated hostile case" : "";
    }
    return isShould(test) && tolerated.contains(Kind.SHOULD) ? "tolerated SHOULD rule" : "";
  }

  /// Returns whether all of a test's rules are recommendations.
  static boolean isShould(Case test) {
    List<Rule> rules =
        test.clauses().stream().flatMap(clause -> Catalogue.all().find(clause).stream()).toList();
    return !rules.isEmpty() && rules.stream().allMatch(rule -> rule.kind().startsWith("should"));
  }

  /// Returns a sentence for each expected failure that has passed.
  List<String> unexpectedPasses(List<Verdict> verdicts) {
    return verdicts.stream()
        .filter(each -> each.passed() && !each.leftOut() && expected.contains(each.shape()))
        .map(each -> "'%s' now passes: remove it from %s".formatted(each.shape().name(), file))
        .toList();
  }

  /// Returns a sentence that counts the tests which tolerated failures have kept from running, if
  /// any failure is tolerated. The reason of such a test quotes the name of the failed one.
  List<String> hiddenTests(List<Verdict> verdicts) {
    List<String> tolerated =
        verdicts.stream()
            .filter(each -> !each.passed() && !whyTolerated(each.shape()).isEmpty())
            .map(each -> "'" + each.shape().name() + "'")
            .toList();
    long hidden =
        verdicts.stream()
            .filter(each -> each.leftOut() && tolerated.stream().anyMatch(each.detail()::contains))
            .count();
    return tolerated.isEmpty()
        ? List.of()
        : List.of("tests hidden by tolerated failures: " + hidden);
  }
}
