package braid.bench.all;

import braid.bench.MarkdownTable;
import braid.bench.ResultTable;
import braid.bench.all.SuiteEntry.Table;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/// The benchmarks of `bench all`. Their options shorten them to the [Samples] that a figure needs;
/// the rigs and the methods are those of a longer run.
final class Suite {
  private static final String PAIRS = " --forks 1 --pairs 5 --minutes 2";

  /// Those whose tables are in the manual. Those that the README and the chart need come first.
  static final List<SuiteEntry> ENTRIES =
      List.of(
          new SuiteEntry(
              "path",
              380,
              List.of("path --rounds 5 --seconds 1"),
              List.of(
                  Table.of("path", Suite::medians),
                  Table.of("path-ratios", RateTables::pathRatios))),
          entry("pooling", 365, "pooling --rounds 5 --seconds 2", RateTables::pooling),
          entry("gigabit", 170, "gigabit --rounds 5 --seconds 2", RateTables::gigabit),
          turns("ssi", 340, "ssi --part steady", "2"),
          entry("per-nic", 1100, "per-nic --rounds 10", OutageTables::perNic),
          new SuiteEntry(
              "bridge",
              1300,
              List.of("bridge --rounds 10 --seconds 1"),
              List.of(
                  Table.of("bridge", OutageTables::bridge),
                  Table.of("bridge-cost", NodeTables::bridgeCost))),
          entry(
              "failover-defaults",
              290,
              "failover --contenders braid-defaults --faults 10",
              result -> OutageTables.byFault(result, OutageTables.DEFAULTS)),
          entry(
              "failover-pooled",
              200,
              "failover --contenders braid-pooled --faults 10",
              result -> OutageTables.byFault(result, OutageTables.POOLED)),
          entry("restart", 100, "restart --fronts qemu --times 10", OutageTables::restart),
          rings(
              "ring",
              130,
              "ring",
              "ring --ring packed --sizes 64,256",
              "ring --ring packed-in-order",
              "ring --ring packed-vectorized --sizes 64,256"),
          rings("frontend", 80, "frontend", "frontend --bond --sizes 64,1500"),
          rings(
              "switch",
              150,
              "switch",
              "switch --traffic ipv6 --sizes 64",
              "switch --traffic vlan --sizes 64",
              "switch --traffic uplink --sizes 64"),
          entry(
              "failover",
              480,
              "failover --contenders braid-guest,kernel-mii10,kernel-arp10 --faults 10",
              OutageTables::byContender),
          turns("ssi-ways", 400, "ssi --part ways --warm-up 45", "1"),
          turns("guest", 300, "guest", "1"),
          entry("udp-echo", 60, "udp-echo --rounds 5 --seconds 2", Suite::medians),
          entry("node", 60, "node", NodeTables::footprint),
          turns("scale", 260, "scale", "1"));

  /// These run only by `--only`, and their tables are printed.
  static final List<SuiteEntry> UNPUBLISHED =
      List.of(
          turns("uplink", 170, "uplink", "0.5"),
          turns("ssi-kernel", 110, "ssi --part kernel", "2"),
          turns("ssi-uplinks", 240, "ssi --part uplinks", "2"),
          entry("workers", 150, "workers --rounds 5 --seconds 1", Suite::medians),
          entry("fairness", 200, "fairness --rounds 5 --seconds 1", Suite::medians),
          turns("gso", 120, "gso", "1"),
          turns("latency", 60, "latency", "1"),
          turns("tail", 60, "tail", "4"),
          new SuiteEntry(
              "fabric",
              450,
              List.of("fabric --rounds 5 --seconds 1 --kills 10 --no-stages"),
              List.of(
                  Table.of("fabric", NodeTables::fabricRates),
                  Table.of("fabric-latency", NodeTables::fabricRoundTrips))));

  private Suite() {}

  private static SuiteEntry entry(
      String name, int seconds, String command, Function<JsonNode, MarkdownTable> render) {
    return new SuiteEntry(name, seconds, List.of(command), List.of(Table.of(name, render)));
  }

  /// A comparison in one fork.
  ///
  /// @param each seconds of each measurement
  private static SuiteEntry turns(String name, int seconds, String command, String each) {
    String options = " --forks 1 --rounds " + Samples.COMPARISON.least + " --seconds " + each;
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
