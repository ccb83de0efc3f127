package braid.bench.all;

import braid.bench.MarkdownTable;
import braid.bench.Spread;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/// Reads figures from the benchmarks' JSON. A figure that is missing is an exception, never a zero.
final class Figures {
  private Figures() {}

  /// The results of a benchmark's commands.
  static List<JsonNode> of(Map<String, List<JsonNode>> results, String benchmark) {
    return Objects.requireNonNull(results.get(benchmark), benchmark);
  }

  /// The elements of the lists `results`.
  static Stream<JsonNode> rows(List<JsonNode> results) {
    return results.stream().flatMap(result -> result.required("results").valueStream());
  }

  static String text(JsonNode object, String key) {
    return object.required(key).asString();
  }

  static double number(JsonNode object, String key) {
    return object.required(key).asDouble();
  }

  /// A number as a table shows it.
  static String figure(JsonNode object, String key) {
    return MarkdownTable.figure(number(object, key));
  }

  /// An outage as a table shows it.
  static String millis(double value) {
    return String.format(Locale.ROOT, value < 100 ? "%.1f" : "%,.0f", value);
  }

  /// The spread of an array of numbers.
  static Spread spread(JsonNode values) {
    return Spread.of(values.valueStream().toList(), JsonNode::asDouble);
  }

  /// The spread that a row has under this name.
  static Spread spread(JsonNode row, String name) {
    return new Spread(
        number(row, name + "_median"), number(row, name + "_min"), number(row, name + "_max"));
  }

  /// The ratio of a row to its peer.
  static Spread ratio(JsonNode row) {
    return spread(row, "ratio");
  }

  /// The ratio of two columns of `bench path`, round by round.
  static Spread pathRatio(JsonNode result, String row, String ours, String peer) {
    JsonNode cells = result.required("values").required(row);
    return Spread.of(
        IntStream.range(0, cells.required(ours).size()).boxed().toList(),
        round ->
            cells.required(ours).required(round).asDouble()
                / cells.required(peer).required(round).asDouble());
  }

  /// The row of a comparison that has a task's ratio.
  static JsonNode taskRow(List<JsonNode> results, String task) {
    return commonest(
        results, "rounds", task, row -> text(row, "task").equals(task) && row.has("ratio_median"));
  }

  /// The row of a ring benchmark for a path and a frame size.
  static JsonNode ringRow(List<JsonNode> results, String path, int bytes) {
    return commonest(
        results,
        "pairs",
        path + " with " + bytes + " bytes",
        row -> text(row, "path").equals(path) && text(row, "size").equals(Integer.toString(bytes)));
  }

  /// Whether a row has enough samples for a comparison.
  ///
  /// @param samples the key of their number
  static boolean enough(JsonNode row, String samples) {
    return number(row, samples) >= Samples.COMPARISON.least;
  }

  /// The number of rounds in a row of `path`, `workers` or `fairness`, which must be enough.
  static String rounds(JsonNode result, String row) {
    return Samples.COMPARISON.require(
        result
            .required("values")
            .required(row)
            .valueStream()
            .mapToInt(JsonNode::size)
            .min()
            .orElse(0),
        row);
  }

  /// A figure has a row for each state of the machine. The state with the most samples counts,
  /// whatever its value is.
  private static JsonNode commonest(
      List<JsonNode> results, String samples, String what, Predicate<JsonNode> wanted) {
    return rows(results)
        .filter(wanted)
        .filter(row -> enough(row, samples))
        .max(Comparator.comparingDouble(row -> number(row, samples)))
        .orElseThrow(() -> new IllegalStateException("the result lacks enough samples of " + what));
  }
}
