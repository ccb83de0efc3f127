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
    MarkdownTable table = new MarkdownTable("", List.of("median"));
    table.row(
        "start until the guest's socket accepts, ms", List.of(figure(result, "listening_ms")));
    table.row("resident memory without guests, MiB", List.of(figure(result, "rss_mib")));
    table.row(
        "idle processor time without guests, % of a core",
        List.of(figure(result, "idle_cpu_percent")));
    table.row(
        "memory for each of " + text(result, "guests") + " idle guests, MiB",
        List.of(figure(result, "guest_own_mib_each")));
    table.row(
        "three clustered nodes started at once, until all are ready, ms",
        List.of(figure(result, "cluster_ready_ms")));
    return table;
  }

  /// Of `bridge`, while the uplink works.
  static MarkdownTable bridgeCost(JsonNode result) {
    MarkdownTable table =
        new MarkdownTable(
            "one node, in its first minutes",
            List.of("% of a core", "MiB", "TCP, ratio to a plain bridge"));
    table.row("idle, bridge not protected", cost(result, "unprotected_idle", ""));
    table.row("idle, protected", cost(result, "protected_idle", ""));
    String ratio = Figures.spread(result.required("tcp_ratio_to_a_plain_bridge")).toString();
    table.row("protected, beside one TCP stream", cost(result, "protected_under_tcp", ratio));
    return table;
  }

  private static List<String> cost(JsonNode result, String state, String ratio) {
    return List.of(
        bridgeNode(result, state + "_percent_of_a_core"),
        bridgeNode(result, state + "_mib"),
        ratio);
  }

  /// A figure of the node in `bench bridge`.
  static String bridgeNode(JsonNode result, String key) {
    return element(result.required("node_" + key), 0);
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
