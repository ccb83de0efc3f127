package braid.bench.all;

import static braid.bench.MarkdownTable.figure;
import static braid.bench.all.Figures.millis;
import static braid.bench.all.Figures.number;

import java.util.List;
import java.util.Map;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;

/// The README's figures. Each is a sentence about a way that the manual recommends, beside its
/// alternative. All values come from the results behind docs/numbers.md.
final class Headlines {
  /// A list of figures that is replaced as a whole.
  ///
  /// @param sources the benchmarks that it needs
  /// @param render  makes the Markdown of their results
  record Section(
      String marker, List<String> sources, Function<Map<String, List<JsonNode>>, String> render) {}

  /// The figures of failover and of pooling, and those of the parts around the bond.
  static final List<Section> SECTIONS =
      List.of(
          new Section("headlines", List.of("per-nic"), Headlines::perNicGuest),
          new Section("pooling-headline", List.of("pooling"), Headlines::pooling),
          new Section(
              "further-headlines", List.of("path", "bridge", "ssi", "restart"), Headlines::others));

  private Headlines() {}

  private static String others(Map<String, List<JsonNode>> results) {
    JsonNode bridge = Figures.of(results, "bridge").getFirst();
    return silentPort(bridge)
        + attachedGuest(Figures.of(results, "path").getFirst())
        + driver(Figures.of(results, "ssi"))
        + crash(Figures.of(results, "restart").getFirst())
        + footprint(bridge);
  }

  private static String perNicGuest(Map<String, List<JsonNode>> results) {
    JsonNode result = Figures.of(results, "per-nic").getFirst();
    return """
    - When a switch port silently drops all traffic, a network namespace with its own bond and 1,000 packets a second pauses for **%s ms**, or for %s ms if uploads fill its 20 Mbit/s and %s ms if downloads do. [An idle or isolated port takes longer](docs/beacons.md), and so does an emulated guest.
    """
        .formatted(
            millis(OutageTables.perNicSilent(result, "light traffic")),
            millis(OutageTables.perNicSilent(result, "uploads")),
            millis(OutageTables.perNicSilent(result, "downloads")));
  }

  private static String silentPort(JsonNode bridge) {
    return """
    - Behind a silent port, a protected bridge with 1,000 packets a second pauses for **%s ms**, and one with RSTP for %s ms.
    """
        .formatted(
            millis(OutageTables.bridgeOutage(bridge, "Braid", "silent").median()),
            millis(OutageTables.bridgeOutage(bridge, "RSTP", "silent").median()));
  }

  private static String pooling(Map<String, List<JsonNode>> results) {
    JsonNode result = Figures.of(results, "pooling").getFirst();
    return """
    - With warm nodes, twelve streams and a second link of 10 Gbit/s, a network namespace behind Braid's driver and device sends **%s times** as much through three gigabit ports as through one. A gigabit second link allows 2 at most.
    """
        .formatted(figure(RateTables.POOLED.ratio(result, "1 Gbit/s ports, out").median()));
  }

  private static String attachedGuest(JsonNode path) {
    JsonNode stream = path.required("values").required(RatioChart.STREAM_OUT);
    return """
    - Passing the node is slower: a network namespace behind Braid's driver and device sends **%s Gbit/s**, and one on a Linux bridge %s Gbit/s. No VM took part.
    """
        .formatted(
            figure(Figures.spread(stream.required("vhost-user, own NIC")).median()),
            figure(Figures.spread(stream.required("Linux bridge")).median()));
  }

  private static String driver(List<JsonNode> ssi) {
    JsonNode row = Figures.taskRow(ssi, "2 processors, steady, TCP to the guest");
    return """
    - Braid's driver is slower too: in an emulated guest it receives at **%s** of the rate of the kernel's virtio_net.
    """
        .formatted(figure(Figures.ratio(row).median()));
  }

  private static String crash(JsonNode restart) {
    return """
    - When an attached VM's own node crashes and is started again at once, the VM pauses for up to **%s ms**. A protected bridge keeps forwarding then.
    """
        .formatted(millis(number(restart.required("qemu kill"), "outage_longest_ms")));
  }

  private static String footprint(JsonNode bridge) {
    return """
    - An idle node takes **%s MiB** and %s %% of a core on each host, where a plain bridge needs no process.
    """
        .formatted(
            NodeTables.bridgeNode(bridge, "protected_idle_mib"),
            NodeTables.bridgeNode(bridge, "protected_idle_percent_of_a_core"));
  }
}
