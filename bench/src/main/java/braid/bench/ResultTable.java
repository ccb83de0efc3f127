package braid.bench;

import braid.vm.Environment;
import braid.vm.ResultFile;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// Repeated measurements by row and column, printed as medians; the JSON has every value.
final class ResultTable {
  private final Map<String, Map<String, List<Double>>> rows = new LinkedHashMap<>();

  void add(String row, String column, double value) {
    rows.computeIfAbsent(row, _ -> new LinkedHashMap<>())
        .computeIfAbsent(column, _ -> new ArrayList<>())
        .add(value);
  }

  /// Prints it in Markdown.
  ///
  /// @param json where to write it as well, null for nowhere
  void report(String bench, PrintStream out, @Nullable Path json) throws IOException {
    List<String> columns =
        rows.values().stream().flatMap(row -> row.keySet().stream()).distinct().toList();
    out.println("| | " + String.join(" | ", columns) + " |");
    out.println("|---".repeat(columns.size() + 1) + "|");
    rows.forEach(
        (name, row) ->
            out.println(
                columns.stream()
                    .map(column -> median(row.get(column)))
                    .collect(Collectors.joining(" | ", "| " + name + " | ", " |"))));
    out.println("medians; load average " + Environment.load());
    if (json != null) {
      ObjectNode result = JsonNodeFactory.instance.objectNode().put("bench", bench);
      result.set("values", JsonMapper.shared().valueToTree(rows));
      ResultFile.write(json, result.set("environment", Environment.describe()));
    }
  }

  private static String median(@Nullable List<Double> values) {
    if (values == null) {
      return "";
    }
    double median = Spread.of(values, value -> value).median();
    return String.format(Locale.ROOT, median < 20 ? "%.2f" : "%,.0f", median);
  }
}
