package braid.sim.segment;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// Counts the outcomes of generated sites, and compares their excuses with the ceilings.
final class SiteTally {
  private final Map<Excuse, Integer> excused = new EnumMap<>(Excuse.class);
  private final Map<String, List<Long>> failures = new TreeMap<>();
  private long sites;
  private long withoutExcuse;

  void passed(Set<Excuse> excuses) {
    sites++;
    withoutExcuse += excuses.isEmpty() ? 1 : 0;
    excuses.forEach(excuse -> excused.merge(excuse, 1, Integer::sum));
  }

  /// Counts a failure, and returns whether it is the first of its [#kind].
  boolean failed(long seed, AssertionError failure) {
    sites++;
    List<Long> seeds = failures.computeIfAbsent(kind(failure), _ -> new ArrayList<>());
    seeds.add(seed);
    return seeds.size() == 1;
  }

  /// The message of a failure without the names of its host and NIC.
  static String kind(AssertionError failure) {
    return String.valueOf(failure.getMessage())
        .replaceFirst(": [a-z] ", ": a host ")
        .replaceAll("\\b[a-z]\\d\\b", "a NIC");
  }

  /// Prints the failing seeds and the shares of the excuses.
  ///
  /// @return the number of failed sites and of exceeded ceilings
  int report(PrintStream out) {
    failures.forEach((kind, seeds) -> out.println("FAILED " + kind + ": seeds " + seeds));
    int failed = failures.values().stream().mapToInt(List::size).sum();
    out.println(sites + " sites, " + failed + " failed, " + withoutExcuse + " needed no excuse");
    for (Excuse excuse : Excuse.values()) {
      int count = excused.getOrDefault(excuse, 0);
      long allowed = excuse.allowed(sites);
      failed += count > allowed ? 1 : 0;
      out.printf(
          Locale.ROOT,
          "  %-24s %6d (%.3f %%), %s %d%n",
          excuse.text(),
          count,
          100.0 * count / sites,
          count > allowed ? "FAILED: more than" : "at most",
          allowed);
    }
    return failed;
  }
}
