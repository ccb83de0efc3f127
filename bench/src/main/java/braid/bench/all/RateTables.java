package braid.bench.all;

import static braid.bench.all.Figures.figure;
import static braid.bench.all.Figures.text;

import braid.bench.MarkdownTable;
import java.util.List;
import tools.jackson.databind.JsonNode;

/// The tables of the benchmarks that measure rates in turn with their peers.
final class RateTables {
  private record Pair(String ours, String peer) {}

  private static final List<Pair> PATHS =
      List.of(
          new Pair("tap, offloaded", "Linux bridge"),
          new Pair("tap, own NIC", "Linux bridge"),
          new Pair("tap, remote NIC", "VXLAN"),
          new Pair("vhost-user, remote NIC", "VXLAN"));

  private RateTables() {}

  /// Of `path`: each figure as a multiple of the kernel's with the same wiring.
  static MarkdownTable pathRatios(JsonNode result) {
    MarkdownTable table =
        new MarkdownTable(
            "ratio of", PATHS.stream().map(pair -> pair.ours + " / " + pair.peer).toList());
    for (String row : result.required("values").propertyNames()) {
      table.row(
          row,
          PATHS.stream()
              .map(pair -> Figures.pathRatio(result, row, pair.ours, pair.peer).toString())
              .toList());
    }
    return table;
  }

  /// Of `ssi`, `guest`, `gso`, `uplink`, `latency`, `tail` and `scale`: a row for each peer.
  static MarkdownTable comparison(JsonNode result) {
    MarkdownTable table =
        new MarkdownTable("", List.of("state", "rounds", "measured", "beside", "ratio"));
    // Our side has no ratio, and its peers follow it.
    List<JsonNode> sides = Figures.rows(List.of(result)).toList();
    for (int i = 0; i < sides.size(); i++) {
      JsonNode ours = sides.get(i);
      if (ours.has("ratio_median")) {
        continue;
      }
      List<JsonNode> peers =
          sides.stream().skip(i + 1L).takeWhile(side -> side.has("ratio_median")).toList();
      if (peers.isEmpty()) {
        row(table, ours, "", "");
      }
      peers.forEach(peer -> row(table, ours, side(peer), ratio(peer, "rounds")));
    }
    return table;
  }

  private static void row(MarkdownTable table, JsonNode ours, String peer, String ratio) {
    table.row(
        text(ours, "task") + ", " + text(ours, "unit"),
        List.of(text(ours, "state"), text(ours, "rounds"), side(ours), peer, ratio));
  }

  private static String side(JsonNode side) {
    return text(side, "side") + ": " + figure(side, "value_median");
  }

  /// A single sample has no range, and there is no ratio to a peer whose value is 0.
  private static String ratio(JsonNode row, String samples) {
    if (!Double.isFinite(Figures.number(row, "ratio_max"))) {
      return "";
    }
    return row.required(samples).intValue() == 1
        ? figure(row, "ratio_median")
        : Figures.ratio(row).toString();
  }

  /// Of `ring`, `frontend` and `switch`.
  static MarkdownTable rings(List<JsonNode> results) {
    MarkdownTable table =
        new MarkdownTable(
            "rings", List.of("bytes", "state", "pairs", "Braid, Mpps", "DPDK, Mpps", "ratio"));
    Figures.rows(results)
        .forEach(
            row ->
                table.row(
                    text(row, "path").replaceFirst("(-mrg)?-(loop|driver|switch)$", ""),
                    List.of(
                        text(row, "size"),
                        text(row, "state"),
                        text(row, "pairs"),
                        figure(row, "ours_mpps"),
                        figure(row, "peer_mpps"),
                        ratio(row, "pairs"))));
    return table;
  }
}
