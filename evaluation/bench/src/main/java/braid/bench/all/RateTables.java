package braid.bench.all;

import static braid.bench.all.Figures.figure;
import static braid.bench.all.Figures.text;

import braid.bench.MarkdownTable;
import braid.bench.Spread;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/// The tables of the benchmarks that measure rates in turn with their peers. They leave out a
/// state of the machine in which a comparison has too few [Samples].
final class RateTables {
  /// Two columns of a result.
  record Pair(String ours, String peer) {
    Spread ratio(JsonNode result, String row) {
      return Figures.pathRatio(result, row, ours, peer);
    }
  }

  static final Pair POOLED = new Pair("three pooled ports", "one port");
  private static final Pair REMOTE = new Pair("tap, remote NIC", "VXLAN");
  private static final Pair REMOTE_BY_NETTY = new Pair("tap, remote NIC, io_uring", "VXLAN");

  private static final List<Pair> PATHS =
      List.of(
          new Pair("tap, offloaded", "Linux bridge"),
          new Pair("tap, own NIC", "Linux bridge"),
          REMOTE,
          new Pair("vhost-user, remote NIC", "VXLAN"));

  private RateTables() {}

  /// Of `path`: each figure as a multiple of the kernel's with the same wiring.
  static MarkdownTable pathRatios(JsonNode result) {
    MarkdownTable table =
        new MarkdownTable(
            "ratio of",
            Stream.concat(
                    PATHS.stream().map(pair -> pair.ours + " / " + pair.peer), Stream.of("rounds"))
                .toList());
    for (String row : result.required("values").propertyNames()) {
      Stream<String> ratios = PATHS.stream().map(pair -> pair.ratio(result, row).toString());
      table.row(row, Stream.concat(ratios, Stream.of(Figures.rounds(result, row))).toList());
    }
    return table;
  }

  static MarkdownTable pooling(JsonNode result) {
    MarkdownTable table =
        new MarkdownTable("TCP, Gbit/s", List.of(POOLED.ours, POOLED.peer, "ratio", "rounds"));
    addRows(table, "", result, POOLED);
    return table;
  }

  static MarkdownTable gigabit(JsonNode result) {
    MarkdownTable table =
        new MarkdownTable("transport", List.of(REMOTE.ours, REMOTE.peer, "ratio", "rounds"));
    addRows(table, "`worker`: ", result, REMOTE);
    addRows(table, "`io_uring`: ", result, REMOTE_BY_NETTY);
    return table;
  }

  private static void addRows(MarkdownTable table, String prefix, JsonNode result, Pair pair) {
    for (String row : result.required("values").propertyNames()) {
      JsonNode cells = result.required("values").required(row);
      table.row(
          prefix + row,
          List.of(
              MarkdownTable.figure(Figures.spread(cells.required(pair.ours)).median()),
              MarkdownTable.figure(Figures.spread(cells.required(pair.peer)).median()),
              pair.ratio(result, row).toString(),
              Figures.rounds(result, row)));
    }
  }

  /// Of `ssi`, `guest`, `gso`, `uplink`, `latency`, `tail` and `scale`: a row for each peer.
  static MarkdownTable comparison(JsonNode result) {
    // Our side has no ratio, and its peers follow it.
    List<JsonNode> sides = Figures.rows(List.of(result)).toList();
    Column own = Column.of(sides.stream().filter(side -> !isPeer(side)), "Braid");
    Column others = Column.of(sides.stream().filter(RateTables::isPeer), "compared with");
    MarkdownTable table =
        new MarkdownTable("", List.of(own.heading, others.heading, "ratio", "rounds"));
    for (int i = 0; i < sides.size(); i++) {
      JsonNode ours = sides.get(i);
      if (isPeer(ours)) {
        continue;
      }
      String task = text(ours, "task") + ", " + text(ours, "unit");
      List<JsonNode> peers = sides.stream().skip(i + 1L).takeWhile(RateTables::isPeer).toList();
      if (peers.isEmpty()) {
        table.row(task, List.of(own.cell(ours), "", "", rounds(ours)));
      }
      for (JsonNode peer : Figures.enough(ours, "rounds") ? peers : List.<JsonNode>of()) {
        String ratio = Figures.number(ours, "value_median") > 0 ? ratio(peer) : "";
        table.row(task, List.of(own.cell(ours), others.cell(peer), ratio, rounds(ours)));
      }
    }
    return table;
  }

  private static boolean isPeer(JsonNode side) {
    return side.has("ratio_median");
  }

  /// The state of the machine is named only if all rounds had the same.
  private static String rounds(JsonNode side) {
    String state = text(side, "state");
    return text(side, "rounds") + (state.equals("MIXED") ? "" : " " + state);
  }

  /// A column of values. A name that all its sides share is the heading; otherwise each cell has
  /// one.
  private record Column(String heading, boolean namesInCells) {
    static Column of(Stream<JsonNode> sides, String generalHeading) {
      List<String> names = sides.map(side -> text(side, "side")).distinct().toList();
      return names.size() == 1
          ? new Column(names.getFirst(), /* namesInCells= */ false)
          : new Column(generalHeading, /* namesInCells= */ true);
    }

    String cell(JsonNode side) {
      String name = namesInCells ? text(side, "side") + ": " : "";
      double value = Figures.number(side, "value_median");
      if (value < 0) {
        // A cost is the difference of two samples, and the noise was larger.
        return name + "not measurable";
      }
      return name + (value == 0 ? "none" : MarkdownTable.figure(value));
    }
  }

  /// There is no ratio to a peer whose value is 0.
  private static String ratio(JsonNode row) {
    return Double.isFinite(Figures.number(row, "ratio_max")) ? Figures.ratio(row).toString() : "";
  }

  /// Of `ring`, `frontend` and `switch`. A load that has too few pairs in every state keeps a row
  /// without figures, because it might have been the worst.
  static MarkdownTable dpdk(List<JsonNode> results) {
    MarkdownTable table =
        new MarkdownTable(
            "what, on which rings",
            List.of(
                "bytes", "cores", "pairs", "Braid, Mpps", "DPDK, Mpps", "ratio", "of our base"));
    Map<List<String>, List<JsonNode>> loads =
        Figures.rows(results)
            .collect(
                Collectors.groupingBy(
                    row -> List.of(text(row, "path"), text(row, "size")),
                    LinkedHashMap::new,
                    Collectors.filtering(
                        row -> Figures.enough(row, "pairs"), Collectors.toList())));
    loads.forEach((load, states) -> {
      states.forEach(row -> table.row(load.getFirst(), dpdkCells(row)));
      if (states.isEmpty()) {
        table.row(load.getFirst(), List.of(load.getLast(), "", "too few", "", "", "", ""));
      }
    });
    JsonNode worst =
        loads.values().stream()
            .flatMap(List::stream)
            .min(Comparator.comparingDouble(row -> Figures.ratio(row).median()))
            .orElseThrow(() -> new IllegalStateException("no row has enough pairs"));
    table.row("**the worst row:** " + text(worst, "path"), dpdkCells(worst));
    return table;
  }

  private static List<String> dpdkCells(JsonNode row) {
    return List.of(
        text(row, "size"),
        text(row, "state"),
        text(row, "pairs"),
        figure(row, "ours_mpps"),
        figure(row, "peer_mpps"),
        ratio(row),
        row.has("relative_median") ? Figures.spread(row, "relative").toString() : "");
  }
}
