package braid.bench;

import braid.vm.measure.Environment;
import braid.vm.measure.ResultFile;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// Repeated measurements by row and column, printed as medians; the JSON has every value.
public final class ResultTable {
  private final Map<String, Map<String, List<Double>>> rows = new LinkedHashMap<>();

  ResultTable() {}

  /// Reads the JSON that [#report] has written.
  public static ResultTable read(JsonNode result) {
    ResultTable table = new ResultTable();
    for (Map.Entry<String, JsonNode> row : result.required("values").properties()) {
      for (Map.Entry<String, JsonNode> cell : row.getValue().properties()) {
        cell.getValue().forEach(value -> table.add(row.getKey(), cell.getKey(), value.asDouble()));
      }
    }
    return table;
  }

  void add(String row, String column, double value) {
    rows.computeIfAbsent(row, _ -> new LinkedHashMap<>())
        .computeIfAbsent(column, _ -> new ArrayList<>())
        .add(value);
  }

  /// Prints it in Markdown.
  ///
  /// @param json where to write it as well, null for nowhere
  void report(String bench, PrintStream out, @Nullable Path json) throws IOException {
    out.print(medians());
    out.println("medians; load average " + Environment.load());
    if (json != null) {
      ObjectNode result = JsonNodeFactory.instance.objectNode().put("bench", bench);
      result.set("values", JsonMapper.shared().valueToTree(rows));
      ResultFile.write(json, result.set("environment", Environment.describe()));
    }
  }

  /// The median of each cell.
  public MarkdownTable medians() {
    List<String> columns =
        rows.values().stream().flatMap(row -> row.keySet().stream()).distinct().toList();
    MarkdownTable table =
        new MarkdownTable("", Stream.concat(columns.stream(), Stream.of("rounds")).toList());
    rows.forEach((name, row) -> {
      int rounds = row.values().stream().mapToInt(List::size).min().orElse(0);
      Stream<String> cells = columns.stream().map(column -> median(row.get(column)));
      table.row(name, Stream.concat(cells, Stream.of(Integer.toString(rounds))).toList());
    });
    return table;
  }

  private static String median(@Nullable List<Double> values) {
    return values == null ? "" : MarkdownTable.figure(Spread.of(values, value -> value).median());
  }
}
