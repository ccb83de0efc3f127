package braid.bench;

import braid.vm.Deadline;
import braid.vm.Testbed;
import braid.vm.measure.Environment;
import braid.vm.measure.ResultFile;
import braid.vm.measure.Traffic;
import braid.vm.measure.UdpProbe;
import braid.vm.wiring.BridgeCluster;
import braid.vm.wiring.Machine;
import braid.vm.wiring.Topology;
import braid.vm.wiring.UplinkFault;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// How long a container on a protected bridge pauses when its lender is rebooted or upgraded,
/// beside a pulled cable in the same run.
///
/// All three hosts share this machine's processors. So the host that does not lend is upgraded too,
/// which shows the pause that a starting process alone causes.
final class MaintenanceBench {
  static final String USAGE =
      """
      usage: bench maintenance [--json FILE] [--rounds N] [--seconds S]
        A borrower's pause when its lender is rebooted or upgraded, beside a pulled cable, with three
        hosts. Each N times, and watched for S further seconds (default 3 and 2).
      """;

  private static final String CONTAINER = "10.77.0.21";

  private record Window(UdpProbe.Mark from, UdpProbe.Mark to) {
    double outage(Traffic.Reports reports) {
      return Math.max(
          reports.peer().longestOutageWithin(from.out(), to.out()),
          reports.guest().longestOutageWithin(from.in(), to.in()));
    }

    long lost(Traffic.Reports reports) {
      return reports.peer().lostWithin(from.out(), to.out())
          + reports.guest().lostWithin(from.in(), to.in());
    }
  }

  private final TurnOptions options;
  private final PrintStream out;
  private final Map<String, List<Window>> windows = new LinkedHashMap<>();

  MaintenanceBench(TurnOptions options, PrintStream out) {
    this.options = options;
    this.out = out;
  }

  int run() throws IOException {
    try (Testbed testbed = Testbed.open(Path.of("target", "bench-maintenance-logs"))) {
      testbed.endsFirst();
      BridgeCluster cluster = BridgeCluster.start(testbed).protect();
      UdpProbe probe =
          UdpProbe.start(
              testbed,
              "udp",
              cluster.container(cluster.nodes().alpha(), CONTAINER),
              cluster.nodes().lan().namespace(),
              CONTAINER,
              Topology.GATEWAY,
              5400);
      for (int i = 0; i < options.rounds(); i++) {
        round(cluster, probe);
      }
      report(probe.finish());
    }
    return 0;
  }

  private void round(BridgeCluster cluster, UdpProbe probe) {
    Machine alpha = cluster.nodes().alpha();
    measure("cable pulled", probe, () -> cluster.set(alpha, UplinkFault.CABLE, true));
    measure("nothing", probe, () -> {});
    Machine first = cluster.awaitLender(alpha);
    measure("lender upgraded", probe, first::upgradeNode);
    Machine lender = cluster.awaitLender(alpha);
    Machine other =
        cluster.nodes().others().stream()
            .filter(host -> !host.equals(lender))
            .findAny()
            .orElseThrow();
    measure("other host upgraded", probe, other::upgradeNode);
    Machine rebooted = cluster.awaitLender(alpha);
    measure(
        "lender shut down",
        probe,
        () -> {
          rebooted.stopNode();
          rebooted.powerOff();
        });
    measure("lender booted", probe, rebooted::powerOn);
    cluster.set(alpha, UplinkFault.CABLE, false);
    cluster.awaitHealthy();
  }

  private void measure(String name, UdpProbe probe, Runnable work) {
    Deadline.pause(Duration.ofSeconds(1));
    UdpProbe.Mark from = probe.mark();
    work.run();
    Deadline.pause(Duration.ofMillis((long) (1000 * options.seconds())));
    windows.computeIfAbsent(name, _ -> new ArrayList<>()).add(new Window(from, probe.mark()));
  }

  private void report(Traffic.Reports reports) throws IOException {
    Map<String, Object> result = new LinkedHashMap<>(Map.of("bench", "maintenance"));
    windows.forEach((name, all) -> {
      List<Double> outages = all.stream().map(window -> window.outage(reports)).toList();
      List<Long> lost = all.stream().map(window -> window.lost(reports)).toList();
      out.printf(
          "%-20s longest pause, ms: %-26s packets lost: %s%n",
          name, Spread.of(outages, value -> value), lost);
      result.put(name.replace(' ', '_'), Map.of("outage_ms", outages, "lost", lost));
    });
    out.println("median (min..max); load average " + Environment.load());
    Path json = options.json();
    if (json != null) {
      result.put("environment", Environment.texts());
      ResultFile.write(json, result);
    }
  }
}
