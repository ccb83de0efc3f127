package braid.bench.all;

import static braid.bench.MarkdownTable.figure;
import static braid.bench.all.Figures.millis;
import static braid.bench.all.Figures.number;

import braid.bench.MarkdownTable;
import braid.bench.Spread;
import braid.vm.demo.FaultKind;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/// The README's table of figures. A row has the median beside its peer, if one was measured, and
/// the bad case that a user will meet. All values come from the results behind docs/numbers.md.
final class Headlines {
  /// The benchmarks that it needs.
  static final List<String> SOURCES =
      List.of(
          "path", "pooling", "gigabit", "bridge", "failover-defaults", "ssi", "restart", "ring");

  private Headlines() {}

  static MarkdownTable table(Map<String, List<JsonNode>> results) {
    MarkdownTable table = new MarkdownTable("", List.of("typical", "bad case"));
    pooling(table, Figures.of(results, "pooling").getFirst());
    JsonNode bridge = Figures.of(results, "bridge").getFirst();
    bridgeOutages(table, bridge);
    guestOutages(table, Figures.of(results, "failover-defaults").getFirst());
    upgrade(table, Figures.of(results, "restart").getFirst());
    frontEnd(table, Figures.of(results, "ssi"));
    paths(table, Figures.of(results, "path").getFirst(), Figures.of(results, "gigabit").getFirst());
    device(table, Figures.of(results, "ring"));
    table.row(
        "a warm idle node with a protected bridge",
        List.of(
            "%s MiB; %s %% of a core"
                .formatted(
                    NodeTables.bridgeNode(bridge, "protected_idle_mib"),
                    NodeTables.bridgeNode(bridge, "protected_idle_percent_of_a_core")),
            ""));
    return table;
  }

  private static void pooling(MarkdownTable table, JsonNode result) {
    Spread first =
        RateTables.POOLED.ratio(result, "1 Gbit/s ports, a new cluster's first 12 s, out");
    table.row(
        "TCP through three pooled gigabit ports, out / in",
        List.of(
            pooled(result, "1 Gbit/s ports") + " times one port",
            "a new cluster's first 12 s, out: %s; 2.5 Gbit/s ports: %s"
                .formatted(figure(first.median()), pooled(result, "2.5 Gbit/s ports"))));
  }

  private static String pooled(JsonNode result, String ports) {
    return outAndIn(
        RateTables.POOLED.ratio(result, ports + ", out"),
        RateTables.POOLED.ratio(result, ports + ", in"));
  }

  private static void bridgeOutages(MarkdownTable table, JsonNode bridge) {
    Spread first = OutageTables.bridgeOutage(bridge, "Braid", "first_cable");
    Spread idle = OutageTables.bridgeOutage(bridge, "Braid", "nearly_idle_silent");
    table.row(
        "outage of a protected bridge: silent port",
        List.of(
            besideRstp(bridge, "silent"),
            longest(bridge, "silent") + "; nearly idle " + millis(idle.median())));
    table.row(
        "the same: carrier loss",
        List.of(
            besideRstp(bridge, "cable"),
            longest(bridge, "cable") + "; a node's first failover " + millis(first.median())));
  }

  private static String besideRstp(JsonNode bridge, String event) {
    return "%s ms; RSTP %s"
        .formatted(
            millis(OutageTables.bridgeOutage(bridge, "Braid", event).median()),
            millis(OutageTables.bridgeOutage(bridge, "RSTP", event).median()));
  }

  private static String longest(JsonNode bridge, String event) {
    return "longest " + millis(OutageTables.bridgeOutage(bridge, "Braid", event).most());
  }

  private static void guestOutages(MarkdownTable table, JsonNode result) {
    JsonNode carrier = OutageTables.row(result, OutageTables.DEFAULTS, FaultKind.CARRIER.text());
    JsonNode silent = OutageTables.row(result, OutageTables.DEFAULTS, FaultKind.SILENT.text());
    JsonNode floor = OutageTables.row(result, OutageTables.DEFAULTS, OutageTables.NO_FAULT);
    table.row(
        "outage of a vhost-user guest: carrier loss / silent port",
        List.of(
            "%s / %s ms; %s without a fault"
                .formatted(
                    millis(number(carrier, "p50_ms")),
                    millis(number(silent, "p50_ms")),
                    millis(number(floor, "p50_ms"))),
            "longest %s / %s"
                .formatted(millis(number(carrier, "max_ms")), millis(number(silent, "max_ms")))));
  }

  private static void upgrade(MarkdownTable table, JsonNode restart) {
    JsonNode takeover = restart.required("qemu takeover");
    table.row(
        "upgrade of a node under a guest on a local NIC",
        List.of(
            "%s ms, %s packets lost"
                .formatted(
                    millis(number(takeover, "outage_median_ms")), Figures.text(takeover, "lost")),
            "a crash: " + millis(number(restart.required("qemu kill"), "outage_median_ms"))));
  }

  private static void frontEnd(MarkdownTable table, List<JsonNode> ssi) {
    table.row(
        "TCP stream through `ssi0`, emulated guest, out / in",
        List.of(
            steadyStream(ssi, "2 processors") + " of virtio_net",
            "one processor: " + steadyStream(ssi, "1 processor")));
  }

  private static String steadyStream(List<JsonNode> ssi, String processors) {
    return outAndIn(
        Figures.ratio(Figures.taskRow(ssi, processors + ", steady, TCP from the guest")),
        Figures.ratio(Figures.taskRow(ssi, processors + ", steady, TCP to the guest")));
  }

  private static void paths(MarkdownTable table, JsonNode path, JsonNode gigabit) {
    table.row(
        "TCP stream of an [offloaded](docs/offload.md) `tap` guest, out / in",
        List.of(
            stream(path, "tap, offloaded", "Linux bridge") + " of a Linux bridge",
            "through the node: " + stream(path, "tap, own NIC", "Linux bridge")));
    RateTables.Pair remote = RateTables.REMOTE;
    table.row(
        "TCP stream through a remote NIC, gigabit link, out / in",
        List.of(
            stream(gigabit, remote.ours(), remote.peer()) + " of VXLAN",
            "an unlimited link: " + stream(path, remote.ours(), remote.peer())));
  }

  private static String stream(JsonNode path, String ours, String peer) {
    return outAndIn(
        Figures.pathRatio(path, RatioChart.STREAM_OUT, ours, peer),
        Figures.pathRatio(path, RatioChart.STREAM_IN, ours, peer));
  }

  private static String outAndIn(Spread out, Spread in) {
    return figure(out.median()) + " / " + figure(in.median());
  }

  private static void device(MarkdownTable table, List<JsonNode> ring) {
    List<Double> ratios =
        Figures.rows(ring)
            .filter(row -> Figures.enough(row, "pairs"))
            .map(row -> number(row, "ratio_median"))
            .toList();
    Spread spread = Spread.of(ratios, Double::doubleValue);
    long slower = ratios.stream().filter(ratio -> ratio < 1).count();
    table.row(
        "packet rate of the device",
        List.of(
            figure(spread.median()) + " of DPDK's",
            "slower in %d of %d cases, down to %s"
                .formatted(slower, ratios.size(), figure(spread.least()))));
  }
}
