package braid.bench.all;

import braid.bench.MarkdownTable;
import braid.bench.ResultTable;
import braid.bench.all.SuiteEntry.Table;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/// The benchmarks of `bench all`. Their options shorten them, so that together they take about 50
/// minutes on two cores; the rigs and the methods are those of a longer run.
final class Suite {
  private static final String SHORT = " --forks 1 --rounds 3 --seconds 1";
  private static final String SHORTER = " --forks 1 --rounds 2 --seconds 1";
  private static final String PAIRS = " --forks 2 --pairs 3 --minutes 2";
  private static final String CONTENDERS =
      "braid-node,braid-guest,kernel-mii10,kernel-arp10,dpdk,dpdk-braid";

  static final List<SuiteEntry> ENTRIES =
      List.of(
          entry("path", 280, "path --rounds 3 --seconds 1", Suite::medians),
          entry("workers", 135, "workers --rounds 3 --seconds 1", Suite::medians),
          entry("fairness", 135, "fairness --rounds 3 --seconds 1", Suite::medians),
          new SuiteEntry(
              "bridge",
              350,
              List.of("bridge --rounds 3 --seconds 1"),
              List.of(
                  Table.of("bridge", OutageTables::bridge),
                  Table.of("bridge-cost", NodeTables::bridgeCost))),
          entry(
              "failover-defaults",
              120,
              "failover --contenders braid-defaults --faults 3",
              result -> OutageTables.byFault(result, OutageTables.DEFAULTS)),
          new SuiteEntry(
              "failover",
              350,
              List.of("failover --contenders " + CONTENDERS + " --faults 3"),
              List.of(
                  Table.of(
                      "failover-arp", result -> OutageTables.byFault(result, OutageTables.IN_NODE)),
                  Table.of("failover", OutageTables::byContender))),
          entry("ssi", 480, "ssi --warm-up 30" + SHORT, RateTables::comparison),
          entry("restart", 155, "restart --times 3", OutageTables::restart),
          entry("guest", 185, "guest" + SHORTER, RateTables::comparison),
          entry("gso", 50, "gso" + SHORTER, RateTables::comparison),
          rings(
              "ring",
              165,
              "ring",
              "ring --ring packed --sizes 64,256",
              "ring --ring packed-in-order",
              "ring --ring packed-vectorized --sizes 64,256"),
          rings("frontend", 50, "frontend"),
          rings("switch", 75, "switch"),
          entry("uplink", 85, "uplink" + SHORTER, RateTables::comparison),
          entry("latency", 35, "latency" + SHORT, RateTables::comparison),
          entry("tail", 45, "tail --forks 1 --rounds 2 --seconds 7", RateTables::comparison),
          new SuiteEntry(
              "fabric",
              200,
              List.of("fabric --rounds 3 --seconds 1 --kills 3"),
              List.of(
                  Table.of("fabric", NodeTables::fabricRates),
                  Table.of("fabric-latency", NodeTables::fabricRoundTrips))),
          entry("node", 120, "node", NodeTables::footprint),
          entry("scale", 160, "scale" + SHORTER, RateTables::comparison));

  private Suite() {}

  private static SuiteEntry entry(
      String name, int seconds, String command, Function<JsonNode, MarkdownTable> render) {
    return new SuiteEntry(name, seconds, List.of(command), List.of(Table.of(name, render)));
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
