package braid.cli.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import braid.daemon.config.ConfigException;
import braid.tck.Conformance;
import braid.tck.clause.Catalogue;
import braid.tck.device.DriverJudge;
import braid.tck.report.Case;
import braid.tck.report.Outcome;
import braid.tck.report.Verdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/// Which failures a run tolerates.
class FailurePolicyTest {
  private static final Case MUST = test("must");
  private static final Case SHOULD = test("should", "should not");
  private static final Case BOTH = test("should", "must");
  private static final Case HOSTILE =
      Case.of("hostile", "2.7", Set.of(Outcome.ENDED), Case.NOT_RUN);
  private static final List<Case> ALL = List.of(MUST, SHOULD, BOTH, HOSTILE);

  @TempDir Path folder;

  private static Case test(String... kinds) {
    List<String> rules =
        Stream.of(kinds)
            .map(kind ->
                Catalogue.all().rules().stream()
                    .filter(rule -> rule.kind().equals(kind))
                    .findFirst()
                    .orElseThrow()
                    .id())
            .toList();
    return Case.keeps(String.join(" and ", kinds), rules, Case.NOT_RUN);
  }

  private static List<Case> tolerated(String... arguments) {
    FailurePolicy policy = new FailurePolicy();
    new CommandLine(policy).setCaseInsensitiveEnumValuesAllowed(true).parseArgs(arguments);
    policy.load(ALL, Conformance::session);
    return ALL.stream().filter(test -> !policy.whyTolerated(test).isEmpty()).toList();
  }

  private Path file(String text) throws IOException {
    return Files.writeString(folder.resolve("expected"), text);
  }

  @Test
  void onlyTheChosenKindsAreTolerated() {
    assertThat(tolerated()).isEmpty();
    assertThat(tolerated("--tolerate", "should")).containsExactly(SHOULD);
    assertThat(tolerated("--tolerate", "hostile,should")).containsExactly(SHOULD, HOSTILE);
  }

  @Test
  void aFileFromWindowsWithCommentsIsRead() throws IOException {
    Path file = file("\uFEFF# known\r\n\r\n  must # see the tracker\r\n" + HOSTILE);
    assertThat(tolerated("--expected-failures", file.toString())).containsExactly(MUST, HOSTILE);
  }

  @Test
  void aMalformedFileIsRefusedWithItsLine() throws IOException {
    Path file = file("must\nmus\0\n");
    assertThatThrownBy(() -> ExpectedFailures.read(file, ALL, Conformance::session))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("expected:2: there is no test 'mus?'");
    assertThatThrownBy(() -> ExpectedFailures.read(Path.of("/dev/zero"), ALL, Conformance::session))
        .hasMessageContaining("1 MiB");
  }

  @Test
  void anEntryIsDroppedOnlyWhenItsTestHasPassed() {
    String text =
        new ExpectedFailures(Set.of(MUST.name(), BOTH.name()))
            .updated(
                List.of(
                    Verdict.skipped(MUST, ""),
                    Verdict.skipped(SHOULD, ""),
                    new Verdict(BOTH, Outcome.KEPT, true, ""),
                    Verdict.failed(HOSTILE, "")));
    assertThat(text.lines().skip(1)).containsExactly("hostile", "must");
  }

  @Test
  void everyTestOfTheKitCanBeWrittenAndReadBack() throws IOException {
    for (List<Case> side : List.of(Conformance.cases(), DriverJudge.cases())) {
      Path file =
          file(
              ExpectedFailures.NONE.updated(
                  side.stream().map(test -> Verdict.failed(test, "")).toList()));
      assertThat(ExpectedFailures.read(file, side, Conformance::session).names())
          .hasSameSizeAs(side);
    }
  }

  @Test
  void theTestsThatToleratedFailuresHideAreCounted() {
    FailurePolicy policy = new FailurePolicy();
    new CommandLine(policy)
        .setCaseInsensitiveEnumValuesAllowed(true)
        .parseArgs("--tolerate", "should");
    assertThat(
            policy.hiddenTests(
                List.of(
                    Verdict.failed(SHOULD, ""),
                    Verdict.failed(MUST, ""),
                    Verdict.skipped(
                        BOTH, "it depends on the test '" + SHOULD.name() + "', which failed"),
                    Verdict.skipped(
                        HOSTILE, "it depends on the test '" + MUST.name() + "', which failed"))))
        .containsExactly("tests hidden by tolerated failures: 1");
  }
}
