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

  /// The figures of the bond, and those of the parts around it. Each half takes about half an hour.
  static final List<Section> SECTIONS =
      List.of(
          new Section("headlines", List.of("per-nic", "pooling"), Headlines::bond),
          new Section(
              "further-headlines", List.of("path", "bridge", "ssi", "restart"), Headlines::others));

  private Headlines() {}

  private static String bond(Map<String, List<JsonNode>> results) {
    return perNicGuest(Figures.of(results, "per-nic").getFirst())
        + pooling(Figures.of(results, "pooling").getFirst());
  }

  private static String others(Map<String, List<JsonNode>> results) {
    JsonNode bridge = Figures.of(results, "bridge").getFirst();
    return silentPort(bridge)
        + attachedGuest(Figures.of(results, "path").getFirst())
        + driver(Figures.of(results, "ssi"))
        + crash(Figures.of(results, "restart").getFirst())
        + footprint(bridge);
  }

  private static String perNicGuest(JsonNode result) {
    return """
    - When a switch port silently drops all traffic, a guest with its own bond pauses for **%s ms**. If uploads fill the port it is %s ms, and with downloads %s ms.
    """
        .formatted(
            millis(OutageTables.perNicSilent(result, "light traffic")),
            millis(OutageTables.perNicSilent(result, "uploads")),
            millis(OutageTables.perNicSilent(result, "downloads")));
  }

  private static String silentPort(JsonNode bridge) {
    return """
    - Behind a silent port, a busy protected bridge pauses for **%s ms**, and one with RSTP for %s ms.
    """
        .formatted(
            millis(OutageTables.bridgeOutage(bridge, "Braid", "silent").median()),
            millis(OutageTables.bridgeOutage(bridge, "RSTP", "silent").median()));
  }

  private static String pooling(JsonNode result) {
    return """
    - Three pooled gigabit ports send **%s times** as much as one port.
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
    - The worst outage is a crash of an attached VM's own node, which took up to **%s ms**. A protected bridge keeps forwarding then.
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
