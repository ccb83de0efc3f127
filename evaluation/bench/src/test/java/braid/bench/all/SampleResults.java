package braid.bench.all;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Made-up JSON in the format of each benchmark.
final class SampleResults {
  private SampleResults() {}

  /// @param args of the benchmark
  static String of(List<String> args) {
    String json =
        switch (args.getFirst()) {
          case "path", "workers", "fairness", "udp-echo" -> path();
          case "gigabit" -> path().replace("vhost-user, remote NIC", "tap, remote NIC, io_uring");
          case "pooling" -> pooling();
          case "bridge" -> bridge();
          case "failover" -> failover(args.get(args.indexOf("--faults") + 1));
          case "per-nic" -> perNic(args.get(args.indexOf("--rounds") + 1));
          case "restart" -> restart();
          case "ring", "frontend", "switch" -> rings(args);
          case "fabric" -> fabric();
          case "node" ->
              """
              {'runs': 3, 'listening_ms': 507, 'rss_mib': 120, 'idle_cpu_percent': 1.2, 'guests': 8,
               'guest_own_mib_each': 0.4, 'cluster_ready_ms': 6200}\
              """;
          default -> comparison();
        };
    return json.replace('\'', '"');
  }

  private static String path() {
    return """
    {'values': {'1 stream out, Gbit/s': ROW, '1 stream in, Gbit/s': ROW,
     'ping beside a stream, µs': ROW}}\
    """
        .replace(
            "ROW",
            """
            {'Linux bridge': [10, 20, 40, 20, 20], 'tap, offloaded': [9, 10, 40, 10, 20], 'tap, own NIC': [5, 10, 20, 10, 10],
             'vhost-user, own NIC': [4, 8, 16, 8, 8], 'VXLAN': [8, 8, 8, 8, 8], 'tap, remote NIC': [2, 2, 2, 2, 2],
             'vhost-user, remote NIC': [4, 2, 6, 4, 4]}\
            """);
  }

  private static String pooling() {
    String row = "{'three pooled ports': [%1$s, %1$s, 9, 0, %1$s], 'one port': [2, 2, 2, 2, 2]}";
    return """
    {'values': {'1 Gbit/s ports, out': %s, '1 Gbit/s ports, in': %s,
     '2.5 Gbit/s ports, out': %s, '2.5 Gbit/s ports, in': %s}}\
    """
        .formatted(Stream.of(6, 5, 3, 2).map(row::formatted).toArray());
  }

  private static String bridge() {
    List<String> fields =
        new ArrayList<>(List.of("'tcp_ratio_to_a_plain_bridge': [0.9, 1, 1, 1, 1]"));

    for (String event :
        List.of(
            "floor",
            "cable",
            "first_cable",
            "late_carrier",
            "silent",
            "return",
            "nearly_idle_silent")) {
      fields.add("'braid_%s_outage_ms': [9, 35, 8, 9, 9, 9, 9, 9, 9, 9]".formatted(event));
      fields.add("'rstp_%s_outage_ms': [4029, 3360, 5316]".formatted(event));
    }
    fields.add("'node_protected_idle_percent_of_a_core': [9, 7.7, 7, 8, 7]");
    fields.add("'node_protected_idle_mib': [139, 139, 139, 139, 139]");
    return "{" + String.join(",", fields) + "}";
  }

  private static String perNic(String rounds) {
    // An apostrophe in a name is escaped, because all others become quotation marks.
    String row =
        "{'contender': 'the %s\\u0027s bond', 'fault': '%s, %s', 'p50_ms': %d, 'max_ms': 99,"
            + " 'faults': %s}";
    List<String> loads = List.of("light traffic", "uploads", "downloads");
    List<String> rows = new ArrayList<>();
    for (String fault : List.of("floor", "pulled cable", "silent port", "lender\\u0027s loss")) {
      for (String load : loads) {
        rows.add(row.formatted("guest", fault, load, 40 + loads.indexOf(load), rounds));
        rows.add(row.formatted("host", fault, load, 30, rounds));
      }
    }
    return results(rows);
  }

  private static String failover(String faults) {
    String row =
        """
        {'contender': '%s', 'fault': '%s', 'p50_ms': 3.4, 'max_ms': 5.9, 'lost_from_guest': 2,
         'lost_to_guest': 7, 'duplicated': 1, 'faults': COUNT}\
        """
            .replace("COUNT", faults);
    List<String> rows = new ArrayList<>();
    for (String fault :
        List.of(
            "none",
            "carrier off",
            "silent blackhole",
            "carrier back",
            "carrier off after 750 ms")) {
      rows.add(row.formatted(OutageTables.DEFAULTS, fault));
      rows.add(row.formatted(OutageTables.POOLED, fault));
      rows.add(row.formatted("Braid, bond below the guest", fault));
    }
    rows.add(row.formatted("DPDK net_bonding, Open vSwitch", "none"));
    rows.add(row.formatted("DPDK net_bonding, Open vSwitch", "kill -9"));
    return results(rows);
  }

  private static String restart() {
    return Stream.of("dpdk", "qemu", "qemu_packed")
        .flatMap(guest -> Stream.of("kill", "standby", "takeover").map(way -> guest + " " + way))
        .map(
            "'%s': {'outage_median_ms': 24, 'outage_longest_ms': 1184, 'times': 10, 'packets': 900, 'lost': 0}"
                ::formatted)
        .collect(Collectors.joining(",", "{", "}"));
  }

  /// The state with fewer pairs has the best ratio, and a load with too few the worst.
  private static String rings(List<String> args) {
    String path =
        switch (String.join(" ", args.subList(0, 3))) {
          case "frontend --bond --sizes" -> "the bonded port, packed";
          case "switch --traffic ipv4,ipv6,vlan" -> "guest to guest, packed";
          case "ring --sizes 64,256,1500,64+256+1500" -> "the device, split";
          case "ring --ring packed-in-order" -> "the device, packed-in-order";
          case "frontend --sizes 64,256,1500,64+256+1500" -> "the driver, packed";
          case String other -> other;
        };
    String row =
        """
        {'path': '%s', 'size': '%d', 'state': '%s', 'pairs': %d, 'ratio_median': %s, 'ratio_min': 0.5,
         'ratio_max': 2.5, 'ours_mpps': 12, 'peer_mpps': 16}\
        """;
    String crowded = "0.6, 'relative_median': 0.9, 'relative_min': 0.8, 'relative_max': 1";
    return results(
        List.of(
            row.formatted(path, 64, "NEAR", 5, args.contains("--guests") ? crowded : "0.75"),
            row.formatted(path, 64, "FAR", 2, "2.25"),
            row.formatted(path, 256, "FAR", 4, "0.5"),
            row.formatted(path, 1500, "FAR", 6, "1.5")));
  }

  private static String fabric() {
    List<String> times = new ArrayList<>(List.of("'64 bytes, shared memory': [12.5, 6.4]"));
    times.add("'kill, TCP+TLS': [1.8, 2.1], 'kill, shared memory': [2.5, 3]");
    for (String ends : List.of("both poll", "both sleep")) {
      times.add("'%s, idle, plain TCP': [18, 50]".formatted(ends));
      for (String load : List.of("idle", "under load")) {
        times.add(
            "'%1$s, %2$s, TCP+TLS': [32, 79], '%1$s, %2$s, shared memory': [2, 3]"
                .formatted(ends, load));
      }
    }
    return """
    {'fabric_1514': {'unit': 'Gbit/s', 'median': 10, 'iperf3': 20, 'ratio': 0.5},
     'fabric_gso': {'unit': 'Gbit/s', 'median': 12, 'iperf3': 20, 'ratio': 0.6},
     'fabric_1514_to_tls': {'unit': 'Gbit/s', 'median': 10, 'TLS': 11, 'ratio': 0.9},
     'fabric_64': {'unit': 'Mpps', 'median': 5, 'tunnel': 0.2, 'ratio': 25},
     'latency': {%s}}\
    """
        .formatted(String.join(",", times));
  }

  private static String comparison() {
    List<String> rows = new ArrayList<>();
    for (String task :
        List.of(
            RatioChart.SSI_OUT, RatioChart.SSI_IN, "guest to TAP, 64 B", "guest to veth, 64 B")) {
      rows.add(side(task, "ours", 600, ""));
      rows.add(side(task, "peer", 800, ", 'ratio_median': 0.75, 'ratio_min': 0.5, 'ratio_max': 1"));
    }
    rows.add(side("1 processor, steady, TCP from the guest", "ours", 400, ""));
    rows.add(
        side(
            "1 processor, steady, TCP from the guest",
            "peer",
            800,
            ", 'ratio_median': 0.5, 'ratio_min': 0, 'ratio_max': 1"));
    rows.add(side("1 processor, steady, TCP to the guest", "ours", 80, ""));
    rows.add(
        side(
            "1 processor, steady, TCP to the guest",
            "peer",
            800,
            ", 'ratio_median': 0.1, 'ratio_min': 0, 'ratio_max': 1"));
    rows.add(side("noise", "ours", -5, "").replace("FAR", "MIXED"));
    rows.add(side("too early", "ours", 0, ""));
    rows.add(side("too early", "one", 1, ", 'ratio_median': 0, 'ratio_min': 0, 'ratio_max': 0"));
    rows.add(side("alone", "ours", 1, ""));
    rows.add(side("two peers", "ours", 2, ""));
    rows.add(side("two peers", "one", 1, ", 'ratio_median': 2, 'ratio_min': 2, 'ratio_max': 2"));
    rows.add(
        side(
            "two peers",
            "zero",
            0,
            ", 'ratio_median': Infinity, 'ratio_min': 2, 'ratio_max': Infinity"));
    return results(rows);
  }

  private static String side(String task, String side, int value, String ratio) {
    return """
    {'task': '%s', 'unit': 'Mbit/s', 'state': 'FAR', 'rounds': 5, 'side': '%s',
     'value_median': %d %s}\
    """
        .formatted(task, side, value, ratio);
  }

  private static String results(List<String> rows) {
    return "{'results': [" + String.join(",", rows) + "]}";
  }
}
