package braid.bench.all;

import braid.bench.BarChart;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/// The chart of Braid's rates as multiples of their peers'. Its bars are fixed, so it shows losses
/// as well as gains.
final class RatioChart {
  /// The benchmarks that it needs.
  static final List<String> SOURCES = List.of("path", "ssi", "dpdk");

  static final String STREAM_OUT = "1 stream out, Gbit/s";
  static final String STREAM_IN = "1 stream in, Gbit/s";
  static final String SSI_OUT = "2 processors, steady, TCP from the guest";
  static final String SSI_IN = "2 processors, steady, TCP to the guest";

  private final BarChart chart =
      new BarChart("Braid's rate as a multiple of its peer's: median (min..max); the line is at 1");

  private RatioChart() {}

  static BarChart of(Map<String, List<JsonNode>> results) {
    RatioChart bars = new RatioChart();
    JsonNode path = Figures.of(results, "path").getFirst();
    bars.stream(path, "tap, offloaded", "Linux bridge");
    bars.stream(path, "tap, own NIC", "Linux bridge");
    bars.stream(path, "vhost-user, own NIC", "Linux bridge");
    bars.stream(path, "tap, remote NIC", "VXLAN");

    String ssi = "One TCP stream: ssi0 against virtio_net";
    bars.inState(ssi, "out", Figures.taskRow(Figures.of(results, "ssi"), SSI_OUT));
    bars.inState(ssi, "in", Figures.taskRow(Figures.of(results, "ssi"), SSI_IN));

    List<JsonNode> dpdk = Figures.of(results, "dpdk");
    bars.frames("The bonded port", dpdk, "the bonded port, packed");
    bars.frames("Guest to guest", dpdk, "guest to guest, packed");
    bars.frames("The device with split rings", dpdk, "the device, split");
    bars.frames("The device with packed rings in order", dpdk, "the device, packed-in-order");
    bars.frames("The driver", dpdk, "the driver, packed");
    bars.chart.reference(1);
    return bars.chart;
  }

  private void stream(JsonNode path, String ours, String peer) {
    String group = "One TCP stream: " + ours + ", against " + peer;
    chart.bar(group, "out", Figures.pathRatio(path, STREAM_OUT, ours, peer));
    chart.bar(group, "in", Figures.pathRatio(path, STREAM_IN, ours, peer));
  }

  private void frames(String subject, List<JsonNode> results, String path) {
    for (int bytes : List.of(64, 1500)) {
      inState(subject + ", against DPDK", bytes + " bytes", Figures.ringRow(results, path, bytes));
    }
  }

  private void inState(String group, String name, JsonNode row) {
    String state = Figures.text(row, "state");
    chart.bar(group, state.equals("MIXED") ? name : name + " (" + state + ")", Figures.ratio(row));
  }
}
