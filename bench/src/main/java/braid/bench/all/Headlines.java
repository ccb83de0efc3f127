package braid.bench.all;

import static braid.bench.all.Figures.millis;
import static braid.bench.all.Figures.number;

import braid.bench.MarkdownTable;
import braid.bench.Spread;
import braid.vm.demo.FaultKind;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import tools.jackson.databind.JsonNode;

/// The README's table of figures. Each is a median of docs/numbers.md, or a ratio of its values.
final class Headlines {
  /// The benchmarks that it needs.
  static final List<String> SOURCES =
      List.of("path", "bridge", "failover-defaults", "ssi", "restart", "ring");

  private Headlines() {}

  static MarkdownTable table(Map<String, List<JsonNode>> results) {
    MarkdownTable table = new MarkdownTable("", List.of(""));
    JsonNode bridge = Figures.of(results, "bridge").getFirst();
    outages(table, bridge, Figures.of(results, "failover-defaults").getFirst());
    List<JsonNode> ssi = Figures.of(results, "ssi");
    table.row(
        "one TCP stream through `ssi0` with Braid's driver against virtio_net,"
            + " in an emulated guest with two processors",
        outAndIn(
            task -> Figures.ratio(Figures.taskRow(ssi, task)),
            RatioChart.SSI_OUT,
            RatioChart.SSI_IN));
    JsonNode takeover = Figures.of(results, "restart").getFirst().required("qemu takeover");
    table.row(
        "upgrade of a host under a QEMU guest that uses its own host's NIC",
        List.of(
            "%s ms, %s packets lost"
                .formatted(
                    millis(number(takeover, "outage_median_ms")), Figures.text(takeover, "lost"))));
    paths(table, Figures.of(results, "path").getFirst());
    Spread ring =
        Spread.of(
            Figures.rows(Figures.of(results, "ring"))
                .filter(row -> Figures.enough(row, "pairs"))
                .toList(),
            row -> number(row, "ratio_median"));
    table.row(
        "packet rate of the device against DPDK's",
        List.of(
            "%s to %s times, by ring layout and frame size"
                .formatted(MarkdownTable.figure(ring.least()), MarkdownTable.figure(ring.most()))));
    table.row(
        "a warm idle node, one of three with protected bridges",
        List.of(
            "%s MiB; %s %% of a core"
                .formatted(
                    NodeTables.bridgeNode(bridge, "protected_idle_mib"),
                    NodeTables.bridgeNode(bridge, "protected_idle_percent_of_a_core"))));
    return table;
  }

  private static void outages(MarkdownTable table, JsonNode bridge, JsonNode defaults) {
    table.row(
        "outage on a protected bridge under traffic: cable pulled / silent port",
        List.of(
            "%s / %s ms"
                .formatted(
                    millis(OutageTables.bridgeOutage(bridge, "Braid", "cable").median()),
                    millis(OutageTables.bridgeOutage(bridge, "Braid", "silent").median()))));
    ToDoubleFunction<String> outage =
        fault -> number(OutageTables.row(defaults, OutageTables.DEFAULTS, fault), "p50_ms");
    table.row(
        "outage of a vhost-user guest with default settings: cable pulled / silent port",
        List.of(
            "%s / %s ms; the test setup shows %s ms without a fault"
                .formatted(
                    millis(outage.applyAsDouble(FaultKind.CARRIER.text())),
                    millis(outage.applyAsDouble(FaultKind.SILENT.text())),
                    millis(outage.applyAsDouble(OutageTables.NO_FAULT)))));
  }

  private static void paths(MarkdownTable table, JsonNode path) {
    table.row(
        "one TCP stream of an offloaded `tap` guest against a Linux bridge",
        stream(path, "tap, offloaded", "Linux bridge"));
    table.row("the same through the node", stream(path, "tap, own NIC", "Linux bridge"));
    table.row(
        "the same through a remote NIC, against VXLAN", stream(path, "tap, remote NIC", "VXLAN"));
  }

  private static List<String> stream(JsonNode path, String ours, String peer) {
    return outAndIn(
        row -> Figures.pathRatio(path, row, ours, peer),
        RatioChart.STREAM_OUT,
        RatioChart.STREAM_IN);
  }

  private static List<String> outAndIn(Function<String, Spread> ratio, String out, String in) {
    return List.of(
        "%s times as fast when sending, %s when receiving"
            .formatted(
                MarkdownTable.figure(ratio.apply(out).median()),
                MarkdownTable.figure(ratio.apply(in).median())));
  }
}
