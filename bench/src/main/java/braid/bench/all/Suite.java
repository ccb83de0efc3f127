package braid.bench.all;

import braid.bench.MarkdownTable;
import braid.bench.ResultTable;
import braid.bench.all.SuiteEntry.Table;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/// The benchmarks of `bench all`. Their options shorten them, so that together they take about 45
/// minutes on two cores; the rigs and the methods are those of a longer run. Those that the README
/// and the chart need come first.
final class Suite {
  private static final String PAIRS = " --forks 1 --pairs 3 --minutes 2";
  private static final String CONTENDERS =
      "braid-node,braid-guest,kernel-mii10,kernel-arp10,dpdk,dpdk-braid";

  static final List<SuiteEntry> ENTRIES =
      List.of(
          new SuiteEntry(
              "path",
              255,
              List.of("path --rounds 3 --seconds 1"),
              List.of(
                  Table.of("path", Suite::medians),
                  Table.of("path-ratios", RateTables::pathRatios))),
          turns("ssi", 270, "ssi --part start --part steady --warm-up 30", 3, "2"),
          new SuiteEntry(
              "bridge",
              360,
              List.of("bridge --rounds 3 --seconds 1"),
              List.of(
                  Table.of("bridge", OutageTables::bridge),
                  Table.of("bridge-loss", OutageTables::lossyCable),
                  Table.of("bridge-cost", NodeTables::bridgeCost))),
          entry(
              "failover-defaults",
              110,
              "failover --contenders braid-defaults --faults 3",
              result -> OutageTables.byFault(result, OutageTables.DEFAULTS)),
          entry("restart", 145, "restart --times 3", OutageTables::restart),
          rings(
              "ring",
              90,
              "ring",
              "ring --ring packed --sizes 64,256",
              "ring --ring packed-in-order",
              "ring --ring packed-vectorized --sizes 64,256"),
          rings("frontend", 25, "frontend"),
          rings("switch", 40, "switch"),
          turns("uplink", 120, "uplink", 3, "0.5"),
          turns("ssi-kernel", 90, "ssi --part kernel", 3, "2"),
          turns("ssi-uplinks", 205, "ssi --part uplinks", 3, "2"),
          new SuiteEntry(
              "failover",
              205,
              List.of("failover --contenders " + CONTENDERS + " --faults 1"),
              List.of(
                  Table.of(
                      "failover-arp", result -> OutageTables.byFault(result, OutageTables.IN_NODE)),
                  Table.of("failover", OutageTables::byContender))),
          entry("workers", 85, "workers --rounds 1 --seconds 1", Suite::medians),
          entry("fairness", 70, "fairness --rounds 1 --seconds 1", Suite::medians),
          turns("guest", 115, "guest", 1, "1"),
          turns("gso", 40, "gso", 1, "1"),
          turns("latency", 35, "latency", 2, "1"),
          turns("tail", 20, "tail", 1, "4"),
          new SuiteEntry(
              "fabric",
              105,
              List.of("fabric --rounds 1 --seconds 1 --kills 1 --no-stages"),
              List.of(
                  Table.of("fabric", NodeTables::fabricRates),
                  Table.of("fabric-latency", NodeTables::fabricRoundTrips))),
          entry("node", 80, "node", NodeTables::footprint),
          turns("scale", 190, "scale", 1, "1"));

  private Suite() {}

  private static SuiteEntry entry(
      String name, int seconds, String command, Function<JsonNode, MarkdownTable> render) {
    return new SuiteEntry(name, seconds, List.of(command), List.of(Table.of(name, render)));
  }

  /// A comparison in one fork.
  ///
  /// @param each seconds of each measurement
  private static SuiteEntry turns(
      String name, int seconds, String command, int rounds, String each) {
    String options = " --forks 1 --rounds " + rounds + " --seconds " + each;
    return entry(name, seconds, command + options, RateTables::comparison);
  }

  private static SuiteEntry rings(String name, int seconds, String... commands) {
    return new SuiteEntry(
        name,
        seconds,
        Stream.of(commands).map(command -> command + PAIRS).toList(),
        List.of(new Table(name, RateTables::rings)));
  }

  private static MarkdownTable medians(JsonNode result) {
    return ResultTable.read(result).medians();
  }
}
