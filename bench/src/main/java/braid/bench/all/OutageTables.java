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
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/// The tables of `failover`, `bridge` and `restart`. Outages are in milliseconds.
final class OutageTables {
  static final String DEFAULTS = "Braid, packaged configuration";
  static final String IN_NODE = "Braid, bond below the guest";

  /// The name of the floor among the faults.
  static final String NO_FAULT = "none";

  /// Frames that arrive late from its ring hide losses.
  private static final String LOSSES_UNKNOWN = "DPDK net_bonding, Open vSwitch";

  private static final List<FaultKind> COMMON_FAULTS =
      List.of(FaultKind.CARRIER, FaultKind.KILL, FaultKind.SILENT);

  private OutageTables() {}

  private static Optional<JsonNode> find(JsonNode result, String contender, String fault) {
    return Figures.rows(List.of(result))
        .filter(row -> text(row, "contender").equals(contender) && text(row, "fault").equals(fault))
        .findFirst();
  }

  /// A row of `bench failover`.
  static JsonNode row(JsonNode result, String contender, String fault) {
    return find(result, contender, fault)
        .orElseThrow(
            () -> new IllegalStateException("the result lacks " + contender + ": " + fault));
  }

  private static boolean singleFault(JsonNode row) {
    return row.required("faults").intValue() == 1;
  }

  /// One sample has neither a median nor a maximum.
  private static String heading(JsonNode result) {
    return Figures.rows(List.of(result))
            .filter(row -> !text(row, "fault").startsWith(NO_FAULT))
            .allMatch(OutageTables::singleFault)
        ? "outage of one fault, ms"
        : "median / longest outage, ms";
  }

  private static String outage(JsonNode row) {
    String median = millis(number(row, "p50_ms"));
    return singleFault(row) ? median : median + " / " + millis(number(row, "max_ms"));
  }

  /// One contender, with a row for each fault and each recovery.
  static MarkdownTable byFault(JsonNode result, String contender) {
    MarkdownTable table =
        new MarkdownTable(
            "event", List.of(heading(result), "packets lost from / to the guest", "duplicated"));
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
        text(row, "duplicated"));
  }

  /// All contenders, with the faults that need no cluster and the packets that these cost.
  static MarkdownTable byContender(JsonNode result) {
    List<String> columns = new ArrayList<>(List.of("floor"));
    COMMON_FAULTS.forEach(kind -> columns.add(kind.text()));
    columns.addAll(List.of("lost from the guest", "duplicated"));
    MarkdownTable table = new MarkdownTable(heading(result), columns);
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
      table.row(contender, cells);
    }
    return table;
  }

  /// A protected bridge beside RSTP.
  static MarkdownTable bridge(JsonNode result) {
    MarkdownTable table =
        new MarkdownTable(
            "median (min..max) outage, ms",
            List.of("floor", "carrier loss", "silent port", "return", "silent port, nearly idle"));
    for (String who : List.of("Braid", "RSTP")) {
      table.row(
          who,
          Stream.of("floor", "cable", "silent", "return", "nearly_idle_silent")
              .map(event -> bridgeOutage(result, who, event))
              .map(
                  ms ->
                      "%s (%s..%s)"
                          .formatted(millis(ms.median()), millis(ms.least()), millis(ms.most())))
              .toList());
    }
    return table;
  }

  /// How long a protected bridge stays on a cable that loses frames.
  static MarkdownTable lossyCable(JsonNode result) {
    MarkdownTable table = new MarkdownTable("one fault, nearly idle", List.of("left after, s"));
    Spread seconds = Figures.spread(result.required("braid_lossy_cable_seconds"));
    table.row("5 % loss each way", List.of(MarkdownTable.figure(seconds.median())));
    return table;
  }

  static Spread bridgeOutage(JsonNode result, String who, String event) {
    return Figures.spread(
        result.required(who.toLowerCase(Locale.ROOT) + "_" + event + "_outage_ms"));
  }

  /// Each guest, with each way in which its node is replaced.
  static MarkdownTable restart(JsonNode result) {
    MarkdownTable table =
        new MarkdownTable(
            "median / longest outage, ms",
            List.of(
                "`kill -9`, then a start",
                "`kill -9` with a standby",
                "takeover",
                "packets lost in takeovers"));
    table.row("DPDK virtio-user", restartCells(result, "dpdk"));
    table.row("QEMU, split rings", restartCells(result, "qemu"));
    table.row("QEMU, packed rings", restartCells(result, "qemu_packed"));
    return table;
  }

  private static List<String> restartCells(JsonNode result, String guest) {
    List<String> cells = new ArrayList<>();
    for (String way : List.of("kill", "standby", "takeover")) {
      JsonNode row = result.required(guest + " " + way);
      cells.add(
          millis(number(row, "outage_median_ms"))
              + " / "
              + millis(number(row, "outage_longest_ms")));
    }
    JsonNode takeover = result.required(guest + " takeover");
    cells.add(text(takeover, "lost") + " of " + text(takeover, "packets"));
    return cells;
  }
}
