package braid.bench.all;

import braid.bench.all.ResultStore.Origin;
import braid.vm.measure.Environment;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Runs benchmarks one after the other. Each one's tables are written as soon as it has succeeded,
/// so neither a failure nor an interruption loses an earlier result.
final class SuiteRun {
  /// Runs one command of a benchmark.
  @FunctionalInterface
  interface Launcher {
    /// Returns when it has succeeded.
    ///
    /// @param args what follows `./dev bench`
    /// @param log  gets its output
    /// @throws IllegalStateException if it fails or takes too long
    void run(List<String> args, Path log, Duration timeout)
        throws IOException, InterruptedException;
  }

  @FunctionalInterface
  private interface Step {
    void run() throws IOException, InterruptedException;
  }

  private final ResultStore store;
  private final Publisher publisher;
  private final Launcher launcher;
  private final String commit;
  private final PrintStream out;
  private final Map<String, String> failures = new LinkedHashMap<>();

  /// @param commit of the code that is measured
  SuiteRun(
      ResultStore store, Publisher publisher, Launcher launcher, String commit, PrintStream out) {
    this.store = store;
    this.publisher = publisher;
    this.launcher = launcher;
    this.commit = commit;
    this.out = out;
  }

  /// Runs them, and names those that have failed.
  ///
  /// @param resume a stored result is used, and not measured again
  /// @return the exit code
  /// @throws IllegalStateException before anything has run, if a page lacks a marker
  int run(List<SuiteEntry> entries, boolean resume) throws IOException, InterruptedException {
    publisher.check(entries);
    if (!resume) {
      // All at once, or a resumption would take results of an earlier run for those of this one.
      for (SuiteEntry entry : entries) {
        store.discard(entry);
      }
    }
    for (SuiteEntry entry : entries) {
      attempt(
          entry.name(),
          () -> {
            if (store.has(entry)) {
              out.println(
                  entry.name() + ": already measured at commit " + store.origin(entry).commit());
            } else {
              measure(entry);
            }
            publisher.tables(entry);
          });
    }
    attempt("the README's figures", publisher::headlines);
    attempt("the chart", publisher::chart);
    if (failures.isEmpty()) {
      return 0;
    }
    out.printf("%nThese have failed, and the documentation keeps their old figures:%n");
    failures.forEach((name, reason) -> out.println("  " + name + ": " + reason));
    out.println("With --resume, only benchmarks without a result run again.");
    return 1;
  }

  private void attempt(String name, Step step) throws InterruptedException {
    try {
      step.run();
    } catch (IOException | RuntimeException e) {
      String reason = e instanceof IllegalStateException ? "" + e.getMessage() : e.toString();
      failures.put(name, reason);
      out.println(name + ": FAILED: " + reason);
    }
  }

  private void measure(SuiteEntry entry) throws IOException, InterruptedException {
    store.discard(entry);
    long began = System.nanoTime();
    for (int i = 0; i < entry.commands().size(); i++) {
      String command = entry.commands().get(i);
      out.println(entry.name() + ": bench " + command);
      List<String> args = new ArrayList<>(List.of(command.split(" ", -1)));
      args.addAll(List.of("--json", store.json(entry, i).toString()));
      launcher.run(args, store.log(entry, i), entry.timeout());
    }
    // A result that cannot be published must not reach the README or the chart either.
    entry.tables().forEach(table -> table.check(store.results(entry)));
    String today = LocalDate.now(ZoneOffset.UTC).toString();
    String processor = Figures.text(Environment.describe(), "cpu");
    store.complete(entry, new Origin(commit, today, processor, Environment.load()));
    out.printf(
        "%s: done in %d s (expected: %d)%n",
        entry.name(), Duration.ofNanos(System.nanoTime() - began).toSeconds(), entry.seconds());
  }
}
