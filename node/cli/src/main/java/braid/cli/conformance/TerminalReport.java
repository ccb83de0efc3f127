package braid.cli.conformance;

import braid.tck.clause.Catalogue;
import braid.tck.clause.Rule;
import braid.tck.report.Column;
import braid.tck.report.Matrix;
import braid.tck.report.Verdict;
import braid.tck.report.VirtqueueFormat;
import java.io.Console;
import java.io.PrintWriter;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Prints a run's progress and results. Any thread may call it.
final class TerminalReport {
  private static final int PROGRESS_COLUMNS = 79;
  private static final String ERASE_LINE = "\r\033[K";

  private final PrintWriter out;
  private final NetworkIsolation isolation;
  private final boolean verbose;
  private final boolean interactive;
  private boolean running = true;

  @SuppressWarnings("SystemConsoleNull") // JDK 25 returns null again without a terminal.
  TerminalReport(PrintWriter out, NetworkIsolation isolation, boolean verbose) {
    this.out = out;
    this.verbose = verbose;
    this.isolation = isolation;
    Console console = System.console();
    interactive = console != null && console.isTerminal();
  }

  /// On a terminal, shows a line until the next one replaces it.
  synchronized void progress(String line) {
    if (interactive && running) {
      out.print(ERASE_LINE + line.substring(0, Math.min(line.length(), PROGRESS_COLUMNS)));
      out.flush();
    }
  }

  /// Prints a line that stays.
  synchronized void say(String line) {
    if (running) {
      progress("");
      out.println(line);
      out.flush();
    }
  }

  /// Prints a line that only `--verbose` shows.
  void step(String line) {
    if (verbose) {
      say(line);
    }
  }

  /// Ignores all further lines of the run, which after a signal may go on for a moment.
  synchronized void endProgress() {
    progress("");
    running = false;
  }

  synchronized void results(Column column) {
    List<Verdict> verdicts = column.findings().verdicts();
    Stream<Verdict> failures =
        verdicts.stream()
            .filter(each -> !each.passed())
            .sorted(
                Comparator.comparing((Verdict each) -> !column.failsRun(each))
                    .thenComparing(each -> each.shape().hostile())
                    .thenComparing(each -> FailurePolicy.isShould(each.shape())));
    group(failures, each -> heading(column, each))
        .forEach((heading, failed) -> failures(column, heading, failed));
    if (verbose) {
      out.printf("%nPassed checks by section:%n");
      sections(verdicts);
      group(verdicts.stream().filter(Verdict::leftOut), Verdict::detail)
          .forEach((reason, tests) -> out.printf("%3d skipped: %s%n", tests.size(), reason));
    }
    out.println();
    UnjudgedAreas.lines(column).forEach(out::println);
    ringFormats(column);

    column.notes().forEach(out::println);
    long failed = column.findings().failed();
    long tolerated = failed - verdicts.stream().filter(column::failsRun).count();
    Matrix.Sum sum = Matrix.sum(column);
    out.printf(
        "%d tests, %d failed, %d left out; %d rules kept, %d broken, %d did not come up%s%s%n",
        verdicts.size(),
        failed,
        verdicts.stream().filter(Verdict::leftOut).count(),
        sum.kept(),
        sum.broken(),
        sum.open(),
        tolerated > 0 ? "; failures tolerated: " + tolerated : "",
        column.findings().gone() ? "; the run ended early" : "");
    out.flush();
  }

  /// Says for which ring formats the passes hold.
  private void ringFormats(Column column) {
    Stream<Verdict> partial =
        column.findings().verdicts().stream()
            .filter(each -> each.passed() && !each.leftOut() && !each.detail().isEmpty());
    group(partial, each -> each.detail().lines().findFirst().orElse(""))
        .forEach((gap, tests) ->
            out.printf(
                "passed: %s – %s%n",
                tests.stream().map(each -> each.shape().name()).collect(Collectors.joining("; ")),
                gap));
    List<Set<VirtqueueFormat>> kept =
        Catalogue.all().rules().stream()
            .map(rule -> Matrix.cell(column, rule))
            .filter(cell -> cell.state() == Matrix.State.KEPT)
            .map(cell -> cell.coverage().rings())
            .filter(rings -> !rings.isEmpty())
            .toList();
    if (!kept.isEmpty()) {
      out.printf(
          "rules kept with both ring formats: %d; only with split rings: %d; only with packed rings: %d%n",
          Collections.frequency(kept, Set.of(VirtqueueFormat.values())),
          Collections.frequency(kept, Set.of(VirtqueueFormat.SPLIT)),
          Collections.frequency(kept, Set.of(VirtqueueFormat.PACKED)));
    }
  }

  private static String heading(Column column, Verdict failed) {
    String rules = FailurePolicy.isShould(failed.shape()) ? "SHOULD rules" : "MUST rules";
    String tolerated = column.remark(failed).tolerated();
    return "Failures of the %s in %s%s:"
        .formatted(
            column.party(failed),
            failed.shape().hostile() ? "hostile cases" : rules,
            tolerated.isEmpty() ? "" : " [" + tolerated + "]");
  }

  /// Tests that fail with the same evidence are shown as one finding.
  private void failures(Column column, String heading, List<Verdict> failed) {
    out.printf("%n%s%n", heading);
    if (!verbose && !column.failsRun(failed.getFirst())) {
      failed.forEach(each -> out.println("     " + each.shape()));
      return;
    }
    for (List<Verdict> alike :
        group(failed.stream(), each -> each.outcome() + each.detail()).values()) {
      out.println(alike.getFirst().toString().replace("\n", "\n     "));
      out.println(
          "     repeat"
              + (isolation.complete() ? ": " : ", only in an isolated network: ")
              + column.remark(alike.getFirst()).repeat());
      alike.stream().skip(1).forEach(each -> out.println("     also in: " + each.shape()));
    }
  }

  private static Map<String, List<Verdict>> group(
      Stream<Verdict> verdicts, Function<Verdict, String> key) {
    return verdicts.collect(Collectors.groupingBy(key, LinkedHashMap::new, Collectors.toList()));
  }

  private void sections(List<Verdict> verdicts) {
    Map<String, int[]> counts = new TreeMap<>();
    for (Verdict verdict : verdicts) {
      if (!verdict.leftOut()) {
        for (String clause : verdict.judgedClauses()) {
          Rule rule = Catalogue.all().rule(clause);
          int[] count =
              counts.computeIfAbsent(rule == null ? clause : rule.section(), _ -> new int[2]);
          count[0] += verdict.passed() ? 1 : 0;
          count[1]++;
        }
      }
    }
    counts.forEach(
        (section, count) -> out.printf("%-50s %3d of %3d%n", section, count[0], count[1]));
  }
}
