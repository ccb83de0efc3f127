package braid.cli.conformance;

import braid.tck.report.Case;
import braid.tck.report.Column;
import braid.tck.report.Findings;
import braid.tck.report.Remark;
import braid.tck.report.Verdict;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;

/// The options that judging a device and judging a driver share, and their effect on the results.
public final class RunOptions {
  @Option(names = "--list", description = "Show the tests, and run none.")
  private boolean list;

  @Option(
      names = "--verbose",
      description =
          "Also show each step, the results by section, why tests were skipped, and the evidence of tolerated failures.")
  private boolean verbose;

  @Mixin private final TestSelection selection = new TestSelection();
  @Mixin private final FailurePolicy policy = new FailurePolicy();
  @Mixin private final ReportFiles files = new ReportFiles();

  @Spec private @Nullable CommandSpec shared;

  @Spec(Spec.Target.MIXEE)
  private @Nullable CommandSpec command;

  /// Made by picocli.
  public RunOptions() {}

  /// Checks the options, and lists or runs the chosen tests.
  ///
  /// @param listed  the tests of this side
  /// @param session makes the test of a generated session from the name of its failure
  /// @param prepare gets the chosen tests
  /// @return the exit code
  public int run(
      List<Case> listed,
      Function<String, Optional<Case>> session,
      Function<List<Case>, JudgedSide> prepare) {
    PrintWriter out = Objects.requireNonNull(command).commandLine().getOut();
    policy.load(listed, session);
    Map<String, Case> known = new LinkedHashMap<>();
    listed.forEach(test -> known.put(test.name(), test));
    Stream.concat(selection.texts(), policy.expected().names().stream().sorted())
        .flatMap(name -> session.apply(ExpectedFailures.withoutRules(name)).stream())
        .forEach(test -> known.putIfAbsent(test.name(), test));
    List<Case> all = List.copyOf(known.values());
    List<Case> chosen = selection.choose(all);
    if (list) {
      chosen.forEach(out::println);
      out.flush();
      return 0;
    }
    files.check();
    NetworkIsolation isolation = isolation();
    TerminalReport terminal = new TerminalReport(out, isolation, verbose);
    return ReportedRun.run(
        prepare.apply(chosen),
        terminal,
        found -> {
          Column column = apply(all, found, isolation);
          terminal.results(column);
          files.write(column, policy.expected());
          return column.findings().gone()
                  || column.findings().verdicts().stream().anyMatch(column::failsRun)
              ? 1
              : 0;
        });
  }

  /// Makes an empty file for the output of the program that the kit starts.
  public Path newLog() {
    return files.newLog();
  }

  private Column apply(List<Case> known, Column found, NetworkIsolation isolation) {
    boolean incomplete = found.findings().gone();
    Map<String, Verdict> byName = new LinkedHashMap<>();
    found.findings().verdicts().forEach(verdict -> byName.put(verdict.shape().name(), verdict));
    List<String> notes = new ArrayList<>(found.notes());
    List<Verdict> verdicts = new ArrayList<>();
    Map<String, Remark> remarks = new HashMap<>();
    Set<String> names = known.stream().map(Case::name).collect(Collectors.toSet());
    Stream<Case> discovered =
        byName.values().stream().map(Verdict::shape).filter(test -> !names.contains(test.name()));
    List<Case> all = Stream.concat(known.stream(), discovered).toList();
    for (Case test : all) {
      Verdict verdict = byName.get(test.name());
      String whySkipped = names.contains(test.name()) ? selection.whySkipped(test) : "";
      if (verdict == null || !whySkipped.isEmpty()) {
        if (verdict != null && !verdict.passed() && incomplete) {
          notes.add("the run may have ended because of this: " + verdict.detail());
        }
        verdict = Verdict.skipped(test, whySkipped);
      }
      verdicts.add(verdict);
      remarks.put(
          test.name(),
          new Remark(
              found.remark(verdict).frontEnd(),
              policy.whyTolerated(verdict.shape()),
              repeat(isolation.prefix(), TestSelection.textFor(test, all))));
    }
    notes.addAll(selection.notes());
    notes.addAll(policy.unexpectedPasses(verdicts));
    notes.addAll(policy.hiddenTests(verdicts));
    if (!isolation.complete() && !verdicts.stream().allMatch(Verdict::passed)) {
      notes.add(NetworkIsolation.WARNING);
    }
    if (incomplete) {
      notes.addAll(files.notesIfIncomplete());
    }
    return new Column(
        found.name(), found.device(), new Findings(verdicts, 0, incomplete), notes, remarks);
  }

  private NetworkIsolation isolation() {
    CommandSpec whole = Objects.requireNonNull(command);
    ParseResult given = whole.commandLine().getParseResult();
    // The kit isolates a gateway itself, and a driver's frames end in the kit.
    boolean unneeded =
        whole.findOption("--gateway") == null
            || (given.hasMatchedOption("--gateway") && !given.hasMatchedOption("--isolated"));
    return unneeded
        ? NetworkIsolation.UNNEEDED
        : NetworkIsolation.find(given.hasMatchedOption("--start"));
  }

  /// Returns the user's command with `--only` in place of the options of this class.
  private String repeat(List<String> isolation, String test) {
    CommandSpec whole = Objects.requireNonNull(command);
    ParseResult given = whole.commandLine().getParseResult();
    List<String> words = new ArrayList<>(isolation);
    words.addAll(List.of("braid", "conformance", whole.name()));
    for (OptionSpec option : given.matchedOptionsSet()) {
      if (Objects.requireNonNull(shared).findOption(option.longestName()) == null) {
        words.add(option.longestName());
        if (option.arity().max() > 0 && !option.originalStringValues().isEmpty()) {
          // The only option with several values splits them at commas.
          words.add(String.join(",", option.originalStringValues()));
        }
      }
    }
    words.addAll(List.of("--only", test));
    if (given.hasMatchedPositional(0)) {
      words.add("--");
      words.addAll(given.matchedPositional(0).originalStringValues());
    }
    return ShellWords.join(words);
  }
}
