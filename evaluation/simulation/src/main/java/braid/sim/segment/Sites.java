package braid.sim.segment;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Checks the failover plan on generated sites.
public final class Sites {

  private static final int TRACE_LINES = 14;

  private Sites() {}

  /// Runs so many seeds. It explains the first failure of each kind, and prints a summary.
  ///
  /// @return the number of sites that broke a property, and of excuses above their ceilings
  public static int run(long first, long count, PrintStream out) {
    SiteTally tally = new SiteTally();
    for (long seed = first; seed < first + count; seed++) {
      Site site = SiteGenerator.site(seed);
      try {
        tally.passed(SiteRun.check(site));
      } catch (AssertionError e) {
        if (tally.failed(seed, e)) {
          out.println("seed " + seed + ": " + explain(site, e));
        }
      }
    }
    return tally.report(out);
  }

  /// The smallest site that fails in the same way, and what its nodes thought until then.
  static String explain(Site site, AssertionError failure) {
    String kind = SiteTally.kind(failure);
    Site small =
        SiteShrinker.shrink(
            site, next -> failure(next).map(SiteTally::kind).equals(Optional.of(kind)));
    List<String> lines = new ArrayList<>();
    String message = String.valueOf(failure.getMessage());
    try (SiteRun run = new SiteRun(small)) {
      run.trace(lines::add);
      try {
        run.finish();
      } catch (AssertionError e) {
        run.traceViews();
        message = String.valueOf(e.getMessage());
      }
    } catch (AssertionError e) {
      message = String.valueOf(e.getMessage());
    }
    List<String> last = lines.subList(Math.max(0, lines.size() - TRACE_LINES), lines.size());
    return message + "\n" + small + "\n" + String.join("\n", last);
  }

  private static Optional<AssertionError> failure(Site site) {
    try {
      SiteRun.check(site);
      return Optional.empty();
    } catch (AssertionError e) {
      return Optional.of(e);
    }
  }
}
