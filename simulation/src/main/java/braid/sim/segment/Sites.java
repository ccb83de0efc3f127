package braid.sim.segment;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Checks the failover plan on generated sites.
public final class Sites {
  private static final int REPORTED_MAX = 12;
  private static final int TRACE_LINES = 14;

  private Sites() {}

  /// Runs so many seeds, and prints the failures and a summary.
  ///
  /// @return how many of them broke a property
  public static int run(long first, long count, PrintStream out) {
    Map<Undecidable, Integer> undecidable = new EnumMap<>(Undecidable.class);
    int failed = 0;
    for (long seed = first; seed < first + count; seed++) {
      Site site = SiteGenerator.site(seed);
      try {
        SiteRun.check(site).forEach(why -> undecidable.merge(why, 1, Integer::sum));
      } catch (AssertionError e) {
        failed++;
        out.println(
            "seed " + seed + ": " + (failed <= REPORTED_MAX ? explain(site, e) : e.getMessage()));
      }
    }
    out.println(count + " sites, " + failed + " failed; undecidable for a time: " + undecidable);
    return failed;
  }

  /// The smallest site that breaks the same property, and what its nodes thought until then.
  static String explain(Site site, AssertionError failure) {
    String property = property(failure);
    Site small =
        SiteShrinker.shrink(
            site, next -> failure(next).map(Sites::property).equals(Optional.of(property)));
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

  private static String property(AssertionError failure) {
    return String.valueOf(failure.getMessage()).split(":", 2)[0];
  }
}
