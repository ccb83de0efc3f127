package braid.vm.conformance;

import braid.tck.clause.Catalogue;
import braid.tck.clause.Rule;
import braid.tck.report.Column;
import braid.tck.report.Matrix;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The tables of docs/appendix/conformance.md. Every rule of the catalogue belongs to one row.
final class SummaryTables {
  private SummaryTables() {}

  /// Returns a Markdown table of the devices or of the drivers.
  static String of(Matrix matrix, boolean device) {
    List<Column> columns = matrix.side(device);
    Map<String, List<Rule>> topics =
        Catalogue.all().rules().stream()
            .filter(Rule::seen)
            .collect(
                Collectors.groupingBy(
                    SummaryTables::topic, LinkedHashMap::new, Collectors.toList()));
    StringBuilder table = new StringBuilder(row("", columns, Column::name));
    table.append("|---".repeat(columns.size() + 1)).append("|\n");
    topics.forEach((topic, rules) ->
        table.append(
            row(
                topic,
                columns,
                column -> count(rules.stream().map(rule -> Matrix.cell(column, rule))))));
    return table
        + row(
            "hostile cases",
            columns,
            column -> count(matrix.hostile().stream().map(name -> Matrix.cell(column, name))));
  }

  private static String topic(Rule rule) {
    if (!rule.document().equals("VIRTIO")) {
      return rule.document();
    }
    String section = rule.section();
    if (section.startsWith("2.7")) {
      return "split virtqueues (2.7)";
    } else if (section.startsWith("2.8")) {
      return "packed virtqueues (2.8)";
    } else if (section.startsWith("5.1.6.5")) {
      return "control queue (5.1.6.5)";
    } else if (section.startsWith("5.1.6")) {
      return "frames (5.1.6 to 5.1.6.4)";
    } else if (section.startsWith("5.1")) {
      return "configuration (5.1.2 to 5.1.5)";
    }
    return "status, features, reset (2, 3, 4, 6)";
  }

  private static String row(String title, List<Column> columns, Function<Column, String> cell) {
    return columns.stream()
        .map(cell)
        .collect(Collectors.joining(" | ", "| " + title + " | ", " |\n"));
  }

  private static String count(Stream<Matrix.Cell> cells) {
    Map<Matrix.State, Long> counts =
        cells.collect(Collectors.groupingBy(Matrix.Cell::state, Collectors.counting()));
    long kept = counts.getOrDefault(Matrix.State.KEPT, 0L);
    long judged = kept + counts.getOrDefault(Matrix.State.BROKEN, 0L);
    return judged == 0 ? "–" : kept + " of " + judged;
  }
}
