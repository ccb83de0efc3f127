package braid.bench.all;

import braid.bench.all.ResultStore.Origin;
import braid.bench.all.SuiteEntry.Table;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/// Writes stored results into the documentation, each with the commit at which it was measured.
final class Publisher {
  private static final String RATIOS = "ratios";
  private static final String CHART = "pictures/ratios.svg";

  private final MarkedPage numbers;
  private final MarkedPage appendix;
  private final MarkedPage readme;
  private final List<SuiteEntry> suite;
  private final ResultStore store;
  private final PrintStream out;

  /// @param root  of the source tree
  /// @param suite all benchmarks that have tables in the pages, also those that do not run now
  Publisher(Path root, List<SuiteEntry> suite, ResultStore store, PrintStream out) {
    this.numbers = new MarkedPage(root.resolve("docs/numbers.md"));
    this.appendix = new MarkedPage(root.resolve("docs/appendix/results.md"));
    this.readme = new MarkedPage(root.resolve("README.md"));
    this.suite = suite;
    this.store = store;
    this.out = out;
  }

  /// Checks that the pages have a place for everything.
  ///
  /// @throws IllegalStateException if a marker is missing
  void check(List<SuiteEntry> entries) throws IOException {
    for (SuiteEntry entry : entries.stream().filter(suite::contains).toList()) {
      for (Table table : entry.tables()) {
        pageOf(table.marker()).check(table.marker());
      }
    }
    numbers.check(RATIOS);
    for (Headlines.Section section : Headlines.SECTIONS) {
      readme.check(section.marker());
    }
  }

  /// A table goes to the page that has its marker, so it can be moved without a change of the code.
  private MarkedPage pageOf(String marker) throws IOException {
    if (numbers.has(marker) && appendix.has(marker)) {
      throw new IllegalStateException(
          "the table %s is in both %s and %s; remove one"
              .formatted(marker, numbers.file(), appendix.file()));
    }
    return numbers.has(marker) ? numbers : appendix;
  }

  /// Replaces all tables of a benchmark, or none if its result is incomplete. Those of a benchmark
  /// outside the suite are printed.
  void tables(SuiteEntry entry) throws IOException {
    Origin origin = store.origin(entry);
    String caption =
        "%s at commit %s, on %s; %s, load average %s."
            .formatted(
                entry.commands().stream()
                    .map(command -> "`./dev bench " + command + "`")
                    .collect(Collectors.joining(",\n")),
                origin.commit(),
                origin.date(),
                origin.processor(),
                origin.load());
    List<JsonNode> results = store.results(entry);
    Map<String, String> parts = new LinkedHashMap<>();
    entry
        .tables()
        .forEach(
            table -> parts.put(table.marker(), table.render().apply(results) + "\n" + caption));
    for (Map.Entry<String, String> part : parts.entrySet()) {
      if (suite.contains(entry)) {
        pageOf(part.getKey()).replace(part.getKey(), part.getValue());
      } else {
        out.println(part.getValue());
      }
    }
  }

  /// Replaces each list of the README's figures whose benchmarks all have a result.
  void headlines() throws IOException {
    for (Headlines.Section section : Headlines.SECTIONS) {
      List<String> sources = section.sources();
      if (available("the README's " + section.marker(), sources)) {
        readme.replace(
            section.marker(), section.render().apply(results(sources)) + "\n" + caption(sources));
      }
    }
  }

  /// Replaces the chart, if all its benchmarks have a result.
  void chart() throws IOException {
    if (available("the chart", RatioChart.SOURCES)) {
      Files.writeString(
          numbers.file().resolveSibling(CHART), RatioChart.of(results(RatioChart.SOURCES)).text());
      numbers.replace(
          RATIOS,
          "![Braid's rates as multiples of their peers'](%s)\n\n%s"
              .formatted(CHART, caption(RatioChart.SOURCES)));
    }
  }

  private List<SuiteEntry> stored(List<String> names) {
    return suite.stream()
        .filter(entry -> names.contains(entry.name()) && store.has(entry))
        .toList();
  }

  private boolean available(String what, List<String> names) {
    List<String> stored = stored(names).stream().map(SuiteEntry::name).toList();
    List<String> missing = names.stream().filter(name -> !stored.contains(name)).toList();
    out.println(
        what
            + (missing.isEmpty()
                ? ": made of the results of " + String.join(",", names)
                : ": unchanged, because there is no result of " + String.join(",", missing)));
    return missing.isEmpty();
  }

  private Map<String, List<JsonNode>> results(List<String> names) {
    Map<String, List<JsonNode>> results = new HashMap<>();
    stored(names).forEach(entry -> results.put(entry.name(), store.results(entry)));
    return results;
  }

  /// It names every commit, so a run that was completed after a change is recognizable.
  private String caption(List<String> names) {
    return stored(names).stream()
        .map(store::origin)
        .map(origin -> "commit " + origin.commit() + " (" + origin.processor() + ")")
        .distinct()
        .collect(Collectors.joining(" and ", "`./dev bench all` at ", "."));
  }
}
