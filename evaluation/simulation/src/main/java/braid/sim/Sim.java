package braid.sim;

import braid.sim.segment.FullSites;
import braid.sim.segment.Sites;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/// Runs simulations from the command line; reports progress on standard error.
public final class Sim {
  private static final int FAILURES_MAX = 5;
  private static final int NODES_LEAST = 10;
  private static final int NODES_MOST = 4096;
  private static final long PROGRESS_NANOS = 10_000_000_000L;
  private static final String USAGE =
      """
      usage: sim [--seed N | --seeds N [--from N]]
             sim --nodes N [--seed N]
             sim --sites N [--from N]
             sim --full-sites N [--from N]
        --seed N    replays one seed, and tells its story when it fails
        --seeds N   runs so many (500)
        --from N    begins at this seed (1)
        --nodes N   one large cluster instead, 10 to 4096 nodes with 4 NICs each: a rack
                    loses power, a switch cuts a part off, a tenth of the NICs flap
        --sites N   checks the failover plan on so many generated sites instead, and
                    fails too if the oracle excuses too many of them. A tenth as many
                    sites with full ports follow
        --full-sites N  checks only so many sites with full ports
      Ends with 0, with 1 when a seed failed, with 2 when the arguments are wrong.\
      """;

  @Option(names = "--seed")
  private @Nullable Long seed;

  @Option(names = "--seeds")
  private long seeds = 500;

  @Option(names = "--from")
  private long first = 1;

  @Option(names = "--nodes")
  private long nodes;

  @Option(names = "--sites")
  private long sites;

  @Option(names = "--full-sites")
  private long fullSites;

  private Sim() {}

  /// Ends with status 1 when a seed failed, 2 when the arguments are wrong.
  ///
  /// @param args as `--help` says
  public static void main(String[] args) {
    if (List.of(args).contains("--help")) {
      System.out.println(USAGE);
      System.exit(0);
    }
    Sim sim = new Sim();
    try {
      new CommandLine(sim).setOverwrittenOptionsAllowed(true).parseArgs(args);
    } catch (CommandLine.ParameterException e) {
      usage(String.valueOf(e.getMessage()));
    }
    sim.runAndExit();
  }

  private void runAndExit() {
    long from = seed == null ? first : seed;
    long count = seed == null ? seeds : 1;
    if (from < 0 || count < 0 || sites < 0 || fullSites < 0) {
      usage("seeds and counts are numbers from 0 on");
    }
    if (nodes != 0 && (nodes < NODES_LEAST || nodes > NODES_MOST)) {
      usage("--nodes needs a number from " + NODES_LEAST + " to " + NODES_MOST);
    }
    if (sites > 0 || fullSites > 0) {
      int failed = sites > 0 ? Sites.run(from, sites, System.out) : 0;
      failed +=
          FullSites.run(from, fullSites > 0 ? fullSites : Math.ceilDiv(sites, 10), System.out);
      System.exit(failed == 0 ? 0 : 1);
    }
    System.exit((nodes == 0 ? run(from, count) : large((int) nodes, from)) ? 0 : 1);
  }

  private static boolean large(int nodes, long seed) {
    long started = System.nanoTime();
    try {
      String text = LargeClusterRun.run(nodes, seed, System.err::println).text();
      System.out.println(text + ", in %.0f s".formatted((System.nanoTime() - started) / 1e9));
      return true;
    } catch (Violation violation) {
      System.out.println("FAILED seed " + seed + ": " + violation.getMessage());
      return false;
    }
  }

  private static void usage(String why) {
    System.err.println(why);
    System.err.println(USAGE);
    System.exit(2);
  }

  private static boolean run(long from, long count) {
    Summary summary = new Summary();
    List<Long> failed = new ArrayList<>();
    long started = System.nanoTime();
    long tell = started + PROGRESS_NANOS;
    for (long seed = from; seed < from + count && failed.size() < FAILURES_MAX; seed++) {
      try {
        summary.add(Simulation.run(seed));
      } catch (Simulation.Failure failure) {
        failed.add(seed);
        System.out.println("FAILED " + failure.getMessage());
        if (count == 1) {
          failure.printStackTrace(System.out);
        }
      }
      if (System.nanoTime() >= tell) {
        tell += PROGRESS_NANOS;
        System.err.println(
            "%d of %d seeds, %d failed".formatted(seed - from + 1, count, failed.size()));
      }
    }
    System.out.println(summary.text(System.nanoTime() - started));
    if (!failed.isEmpty()) {
      System.out.println("failed seeds: " + failed + "; each replays alone with --seed N");
    }
    return failed.isEmpty();
  }

  /// Sums over runs.
  static final class Summary {
    private final Map<Fault, Integer> faults = new EnumMap<>(Fault.class);
    private int runs;
    private long frames;
    private long dropped;
    private long repeated;
    private long virtual;
    private long events;
    private Simulation.@Nullable Outcome slowestFailover;
    private Simulation.@Nullable Outcome slowestConvergence;

    Summary() {}

    void add(Simulation.Outcome outcome) {
      runs++;
      frames += outcome.frames();
      dropped += outcome.dropped();
      repeated += outcome.repeated();
      virtual += outcome.virtual();
      events += outcome.events();
      outcome.faults().forEach((kind, n) -> faults.merge(kind, n, Integer::sum));
      if (slowestFailover == null || outcome.failover() > slowestFailover.failover()) {
        slowestFailover = outcome;
      }
      if (slowestConvergence == null || outcome.convergence() > slowestConvergence.convergence()) {
        slowestConvergence = outcome;
      }
    }

    String text(long nanos) {
      String kinds =
          faults.entrySet().stream()
              .map(e -> e.getKey() + " " + e.getValue())
              .collect(Collectors.joining(", "));
      int all = faults.values().stream().mapToInt(Integer::intValue).sum();
      String worst =
          slowestFailover == null || slowestConvergence == null
              ? ""
              : "worst failover %.1f ms (seed %d), worst convergence %.1f ms (seed %d)%n"
                  .formatted(
                      slowestFailover.failover() / 1e6,
                      slowestFailover.seed(),
                      slowestConvergence.convergence() / 1e6,
                      slowestConvergence.seed());
      return "%d seeds, %d faults (%s)%n%d frames, %d dropped where no way was left, %d repeated%n%s%.0f s of virtual time, %d events, in %.1f s"
          .formatted(
              runs,
              all,
              kinds,
              frames,
              dropped,
              repeated,
              worst,
              virtual / 1e9,
              events,
              nanos / 1e9);
    }
  }
}
