package braid.bench.all;

import static braid.bench.all.Figures.millis;
import static braid.bench.all.Figures.number;
import static braid.bench.all.Figures.text;

import braid.bench.MarkdownTable;
import braid.bench.Spread;
import braid.vm.demo.FaultKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/// The tables of `failover`, `per-nic`, `bridge` and `restart`. Outages are in milliseconds.
final class OutageTables {
  static final String DEFAULTS = "Braid, packaged configuration";
  static final String POOLED = "Braid, pooled under load";

  static final String GUESTS_BOND = "the guest's bond";
  static final String HOSTS_BOND = "the host's bond";

  /// The name of the floor among the faults.
  private static final String NO_FAULT = "none";

  private static final String HEADING = "median / longest outage, ms";

  /// Frames that arrive late from its ring hide losses.
  private static final String LOSSES_UNKNOWN = "DPDK net_bonding, Open vSwitch";

  private static final List<FaultKind> COMMON_FAULTS =
      List.of(FaultKind.CARRIER, FaultKind.KILL, FaultKind.SILENT, FaultKind.LATE_CARRIER);

  /// RSTP's outage depends neither on the traffic nor on earlier failovers.
  private static final Set<String> WITHOUT_RSTP = Set.of("nearly_idle_silent", "first_cable");

  private OutageTables() {}

  private static Optional<JsonNode> find(JsonNode result, String contender, String fault) {
    return Figures.rows(List.of(result))
        .filter(row -> text(row, "contender").equals(contender) && text(row, "fault").equals(fault))
        .findFirst();
  }

  /// A row of `bench failover`.
  private static JsonNode row(JsonNode result, String contender, String fault) {
    return find(result, contender, fault)
        .orElseThrow(
            () -> new IllegalStateException("the result lacks " + contender + ": " + fault));
  }

  private static String faults(JsonNode row) {
    return Samples.OUTAGE.require(
        row.required("faults").intValue(), text(row, "contender") + ": " + text(row, "fault"));
  }

  private static String outage(JsonNode row) {
    return millis(number(row, "p50_ms")) + " / " + millis(number(row, "max_ms"));
  }

  /// One contender, with a row for each fault and each recovery.
  static MarkdownTable byFault(JsonNode result, String contender) {
    MarkdownTable table =
        new MarkdownTable(
            "event", List.of(HEADING, "packets lost from / to the guest", "duplicated", "samples"));
    table.row("floor", cells(row(result, contender, NO_FAULT)));
    for (FaultKind kind : FaultKind.values()) {
      for (String event : List.of(kind.text(), kind.back())) {
        find(result, contender, event).ifPresent(row -> table.row(event, cells(row)));
      }
    }
    return table;
  }

  private static List<String> cells(JsonNode row) {
    return List.of(
        outage(row),
        text(row, "lost_from_guest") + " / " + text(row, "lost_to_guest"),
        text(row, "duplicated"),
        faults(row));
  }

  /// All contenders, with the faults that need no cluster and the packets that these cost.
  static MarkdownTable byContender(JsonNode result) {
    List<String> columns = new ArrayList<>(List.of("floor"));
    COMMON_FAULTS.forEach(kind -> columns.add(kind.text()));
    columns.addAll(List.of("lost from the guest", "duplicated", "samples of each"));
    MarkdownTable table = new MarkdownTable(HEADING, columns);
    for (String contender :
        Figures.rows(List.of(result)).map(row -> text(row, "contender")).distinct().toList()) {
      List<Optional<JsonNode>> faults =
          COMMON_FAULTS.stream().map(kind -> find(result, contender, kind.text())).toList();
      List<String> cells = new ArrayList<>(List.of(outage(row(result, contender, NO_FAULT))));
      faults.forEach(row -> cells.add(row.map(OutageTables::outage).orElse("not detected")));
      for (String key : List.of("lost_from_guest", "duplicated")) {
        long sum =
            faults.stream()
                .flatMap(Optional::stream)
                .mapToLong(row -> row.required(key).longValue())
                .sum();
        cells.add(contender.equals(LOSSES_UNKNOWN) ? "not counted" : Long.toString(sum));
      }
      cells.add(
          faults.stream()
              .flatMap(Optional::stream)
              .map(OutageTables::faults)
              .distinct()
              .collect(Collectors.joining(", ")));
      table.row(contender, cells);
    }
    return table;
  }

  /// A guest with a device for each NIC, beside one with the host's bond.
  static MarkdownTable perNic(JsonNode result) {
    MarkdownTable table = new MarkdownTable(HEADING, List.of(GUESTS_BOND, HOSTS_BOND, "samples"));
    for (String fault : List.of("floor", "pulled cable", "silent port", "lender's loss")) {
      for (String load : List.of("light traffic", "uploads", "downloads")) {
        String event = fault + ", " + load;
        JsonNode own = row(result, GUESTS_BOND, event);
        table.row(event, List.of(outage(own), outage(row(result, HOSTS_BOND, event)), faults(own)));
      }
    }
    return table;
  }

  /// The median outage of a guest with a device for each NIC, when its port falls silent.
  static double perNicSilent(JsonNode result, String load) {
    return number(row(result, GUESTS_BOND, "silent port, " + load), "p50_ms");
  }

  /// A protected bridge beside RSTP.
  static MarkdownTable bridge(JsonNode result) {
    MarkdownTable table =
        new MarkdownTable("median (min..max) outage, ms", List.of("Braid", "RSTP", "samples"));
    table.row("floor", bridgeCells(result, "floor"));
    table.row("carrier loss", bridgeCells(result, "cable"));
    table.row("carrier loss, the nodes' first failover", bridgeCells(result, "first_cable"));
    table.row("silent, and carrier loss 750 ms later", bridgeCells(result, "late_carrier"));
    table.row("silent port", bridgeCells(result, "silent"));
    table.row("return", bridgeCells(result, "return"));
    table.row("silent port, nearly idle", bridgeCells(result, "nearly_idle_silent"));
    return table;
  }

  private static List<String> bridgeCells(JsonNode result, String event) {
    return List.of(
        range(bridgeOutage(result, "Braid", event)),
        WITHOUT_RSTP.contains(event) ? "" : range(bridgeOutage(result, "RSTP", event)),
        Samples.OUTAGE.require(result.required("braid_" + event + "_outage_ms").size(), event));
  }

  private static String range(Spread ms) {
    return "%s (%s..%s)".formatted(millis(ms.median()), millis(ms.least()), millis(ms.most()));
  }

  static Spread bridgeOutage(JsonNode result, String who, String event) {
    return Figures.spread(
        result.required(who.toLowerCase(Locale.ROOT) + "_" + event + "_outage_ms"));
  }

  /// A QEMU guest, with each way in which its node is replaced.
  static MarkdownTable restart(JsonNode result) {
    MarkdownTable table = new MarkdownTable("", List.of(HEADING, "packets lost", "samples"));
    table.row("`kill -9`, then a start", restartCells(result, "kill"));
    table.row("`kill -9` with a standby", restartCells(result, "standby"));
    table.row("takeover", restartCells(result, "takeover"));
    return table;
  }

  private static List<String> restartCells(JsonNode result, String way) {
    JsonNode row = result.required("qemu " + way);
    return List.of(
        millis(number(row, "outage_median_ms")) + " / " + millis(number(row, "outage_longest_ms")),
        text(row, "lost") + " of " + text(row, "packets"),
        Samples.OUTAGE.require(row.required("times").intValue(), way));
  }
}
