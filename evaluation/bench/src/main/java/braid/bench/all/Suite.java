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
  private static final String SIZES = " --sizes 64,256,1500,64+256+1500";

  /// Each command is one set of processes. Of three forks, two nearly always share a state of the
  /// machine, which then has enough pairs.
  private static final List<String> DPDK =
      Stream.of(
              "frontend --bond" + SIZES + " --flows 1,10000 --relative",
              "frontend --bond --devices 16 --sizes 64 --relative",
              "frontend --bond --mode balance-alb --sizes 64 --flows 1,10000 --relative",
              "switch --traffic ipv4,ipv6,vlan" + SIZES,
              "switch --sizes 64 --flows 10000 --relative",
              "switch --guests 40 --sizes 64 --relative",
              "switch --ring split --sizes 64",
              "ring" + SIZES,
              "ring --ring packed --sizes 64,64+256+1500",
              "ring --ring packed-in-order --sizes 64,1500",
              "ring --ring packed-vectorized --sizes 64",
              "frontend" + SIZES,
              "frontend --ring split --sizes 64")
          .map(command -> command + " --forks 3 --pairs 3 --minutes 3")
          .toList();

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
          new SuiteEntry("dpdk", 1080, DPDK, List.of(new Table("dpdk", RateTables::dpdk))),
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

  private static MarkdownTable medians(JsonNode result) {
    return ResultTable.read(result).medians();
  }
}
