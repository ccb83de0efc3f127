package braid.bench.all;

import static braid.bench.all.Figures.figure;
import static braid.bench.all.Figures.text;

import braid.bench.MarkdownTable;
import java.util.List;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/// The tables of what a node costs, and of the fabric between two nodes.
final class NodeTables {
  private NodeTables() {}

  /// Of `node`.
  static MarkdownTable footprint(JsonNode result) {
    MarkdownTable table = new MarkdownTable("", List.of("median", "samples"));
    String runs = text(result, "runs");
    table.row(
        "start of a lone node until the guest's socket accepts, ms",
        List.of(figure(result, "listening_ms"), runs));
    table.row("its resident memory without guests, MiB", List.of(figure(result, "rss_mib"), runs));
    table.row(
        "three clustered nodes started at once, until all are ready, ms",
        List.of(figure(result, "cluster_ready_ms"), runs));
    return table;
  }

  /// Of `bridge`, while the uplink works.
  static MarkdownTable bridgeCost(JsonNode result) {
    MarkdownTable table = new MarkdownTable("", List.of("median (min..max)", "samples"));
    table.row("idle, % of a core", cost(result, "node_protected_idle_percent_of_a_core"));
    table.row("resident memory, MiB", cost(result, "node_protected_idle_mib"));
    table.row(
        "one TCP stream, ratio to a plain bridge", cost(result, "tcp_ratio_to_a_plain_bridge"));
    return table;
  }

  private static List<String> cost(JsonNode result, String key) {
    JsonNode values = result.required(key);
    return List.of(
        Figures.spread(values).toString(), Samples.COMPARISON.require(values.size(), key));
  }

  /// A figure of the node in `bench bridge`.
  static String bridgeNode(JsonNode result, String key) {
    return MarkdownTable.figure(Figures.spread(result.required("node_" + key)).median());
  }

  private static String element(JsonNode array, int index) {
    return MarkdownTable.figure(array.required(index).asDouble());
  }

  /// Of `fabric`.
  static MarkdownTable fabricRates(JsonNode result) {
    MarkdownTable table = new MarkdownTable("frames", List.of("Braid", "peer", "ratio"));
    table.row("1,514 bytes, TLS", rate(result, "fabric_1514_to_tls", "TLS", "Netty and TLS alone"));
    table.row("1,514 bytes, TLS", rate(result, "fabric_1514", "iperf3", "plain TCP"));
    table.row("65,550 bytes (GSO), TLS", rate(result, "fabric_gso", "iperf3", "plain TCP"));
    table.row("64 bytes, TLS", rate(result, "fabric_64", "tunnel", "a plain UDP tunnel"));
    JsonNode memory = result.required("latency").required("64 bytes, shared memory");
    table.row("64 bytes, shared memory", List.of(element(memory, 0) + " Mpps", "", ""));
    return table;
  }

  private static List<String> rate(JsonNode result, String key, String peerKey, String peer) {
    JsonNode line = result.required(key);
    return List.of(
        figure(line, "median") + " " + text(line, "unit"),
        peer + ": " + figure(line, peerKey),
        figure(line, "ratio"));
  }

  /// Of `fabric`. Plain TCP is measured only on an idle link.
  static MarkdownTable fabricRoundTrips(JsonNode result) {
    JsonNode latency = result.required("latency");
    MarkdownTable table =
        new MarkdownTable(
            "round trip, p50 / p99 in µs", List.of("TLS", "shared memory", "plain TCP"));
    for (String ends : List.of("both poll", "both sleep")) {
      table.row(
          ends,
          Stream.of("TCP+TLS", "shared memory", "plain TCP")
              .map(way -> pair(latency, ends + ", idle, " + way))
              .toList());
      table.row(
          "the same beside 1.2 Gbit/s",
          List.of(
              pair(latency, ends + ", under load, TCP+TLS"),
              pair(latency, ends + ", under load, shared memory"),
              ""));
    }
    table.row(
        "from `kill -9` until the other node knows, ms",
        List.of(
            element(latency.required("kill, TCP+TLS"), 0),
            element(latency.required("kill, shared memory"), 0),
            ""));
    return table;
  }

  private static String pair(JsonNode latency, String key) {
    return element(latency.required(key), 0) + " / " + element(latency.required(key), 1);
  }
}
