package braid.sim.segment;

import static braid.sim.segment.SegmentWorld.require;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Checks generated sites whose ports are full. Until the fault, no bond may give a member up, and
/// nothing excuses that. From then on the [SiteOracle] judges as on any site.
public final class FullSites {
  private static final int TURNS = 3;
  private static final int EXPLAINED = 3;
  private static final int TRACE_LINES = 8;
  private static final int CHECK_MILLIS = 250;

  private FullSites() {}

  /// Runs so many seeds. It explains the first failures, and prints a summary.
  ///
  /// @return the number of sites that broke a property
  public static int run(long first, long count, PrintStream out) {
    List<Long> failed = new ArrayList<>();
    for (long seed = first; seed < first + count; seed++) {
      FullSite site = FullSite.generate(seed, TURNS);
      try {
        check(site, _ -> {});
      } catch (AssertionError e) {
        failed.add(seed);
        if (failed.size() <= EXPLAINED) {
          out.println("seed " + seed + " with full ports: " + e.getMessage());
          out.println(site + "\n" + lastViews(site));
        }
      }
    }
    if (!failed.isEmpty()) {
      out.println("FAILED with full ports: seeds " + failed);
    }
    out.println(count + " sites with full ports, " + failed.size() + " failed");
    return failed.size();
  }

  /// Runs a site until the time for a recovery from its fault is over.
  ///
  /// @param prepare sees the run once the site has settled
  /// @throws AssertionError that names the broken property
  static void check(FullSite site, Consumer<SiteRun> prepare) {
    try (SiteRun run = new SiteRun(site.site())) {
      prepare.accept(run);
      site.loads().forEach(run::schedule);
      run.world.nodes.forEach(node -> node.givenUp = 0);
      int faultAt = site.fault().atMillis();
      for (int at = faultAt % CHECK_MILLIS; at <= faultAt; at += CHECK_MILLIS) {
        run.until(at);
        for (BeaconNode node : run.world.nodes) {
          require(node.givenUp == 0, () -> "no harm: " + node.name + " gives a working member up");
        }
      }
      run.until(faultAt + FullSite.RECOVERY_MILLIS);
    }
  }

  private static String lastViews(FullSite site) {
    List<String> lines = new ArrayList<>();
    try {
      check(site, run -> run.trace(lines::add));
    } catch (AssertionError e) {
      lines.add(String.valueOf(e.getMessage()));
    }
    return String.join("\n", lines.subList(Math.max(0, lines.size() - TRACE_LINES), lines.size()));
  }
}
