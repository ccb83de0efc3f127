package braid.bench.all;

import braid.bench.Bench;
import braid.bench.BenchArguments;
import braid.vm.BraidProgram;
import braid.vm.Testbed;
import braid.vm.TestbedException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// The command line of `bench all`.
///
/// Exit codes: 0 done, 1 a benchmark has failed or a page lacks a marker, 2 wrong arguments.
final class BenchAll {
  private static final String USAGE =
      """
      usage: bench all [--only LIST] [--resume] [--list]

        Runs the benchmarks one after the other. Replaces their tables and the chart in
        docs/numbers.md and its appendix, and the figures in README.md.
        Results and logs are in target/bench-all.

        --only LIST  only these benchmarks, with commas between their names
        --resume     use the results that are there, and run only the benchmarks without one
        --list       show the names, the expected times and the commands, and run nothing
      """;

  /// The parsed arguments.
  record Options(List<SuiteEntry> entries, boolean resume, boolean list) {
    /// @throws IllegalArgumentException if an argument is wrong
    static Options parse(List<String> args) {
      BenchArguments given = new BenchArguments(args, "--resume", "--list", "--only=");
      return new Options(
          given.value("--only").map(Options::select).orElse(Suite.ENTRIES),
          given.has("--resume"),
          given.has("--list"));
    }

    private static List<SuiteEntry> select(String list) {
      List<SuiteEntry> all =
          Stream.concat(Suite.ENTRIES.stream(), Suite.UNPUBLISHED.stream()).toList();
      List<String> known = all.stream().map(SuiteEntry::name).toList();
      List<String> names = List.of(list.split(",", -1));
      for (String name : names) {
        if (!known.contains(name)) {
          throw new IllegalArgumentException(
              "--only wants some of %s, not '%s'".formatted(String.join(",", known), name));
        }
      }
      return all.stream().filter(entry -> names.contains(entry.name())).toList();
    }
  }

  private BenchAll() {}

  /// See the class.
  public static void main(String[] args) {
    try {
      System.exit(run(List.of(args)));
    } catch (IllegalStateException | TestbedException | IOException e) {
      System.err.println("bench all: " + e.getMessage());
      System.exit(1);
    } catch (InterruptedException _) {
      System.err.println("bench all: interrupted; --resume continues");
    }
  }

  static int run(List<String> args) throws IOException, InterruptedException {
    if (args.contains("--help")) {
      System.out.print(USAGE);
      return 0;
    }
    Options options;
    try {
      options = Options.parse(args);
    } catch (IllegalArgumentException e) {
      System.err.println("bench all: " + e.getMessage());
      System.err.println("'./dev bench all --help' shows the options");
      return 2;
    }
    list(options.entries);
    if (options.list) {
      return 0;
    }
    Path root = BraidProgram.source("docs/numbers.md").resolveSibling("..").normalize();
    ResultStore store = new ResultStore(root.resolve("target/bench-all"));
    Publisher publisher = new Publisher(root, Suite.ENTRIES, store, System.out);
    return new SuiteRun(store, publisher, BenchmarkProcess::run, commit(root), System.out)
        .run(options.entries, options.resume);
  }

  /// Shows the plan. A wrong option is found now, and not when its benchmark has its turn.
  private static void list(List<SuiteEntry> entries) {
    for (SuiteEntry entry : entries) {
      entry.commands().forEach(command -> Bench.check(List.of(command.split(" ", -1))));
      System.out.printf(
          "%-18s %4d s  %s%n", entry.name(), entry.seconds(), String.join("; ", entry.commands()));
    }
    int seconds = entries.stream().mapToInt(SuiteEntry::seconds).sum();
    System.out.printf("about %d min on two cores%n", Math.ceilDiv(seconds, 60));
  }

  /// Changed pages do not count as a modification, because the run itself changes them.
  private static String commit(Path root) {
    String at = root.toString();
    try {
      String commit = Testbed.run(List.of("git", "-C", at, "log", "-1", "--format=%h")).strip();
      String changes =
          Testbed.run(List.of("git", "-C", at, "status", "--porcelain", ":!docs", ":!*.md"));
      return changes.isBlank() ? commit : commit + " (modified)";
    } catch (TestbedException _) {
      return "unknown"; // The source tree is no checkout.
    }
  }
}
