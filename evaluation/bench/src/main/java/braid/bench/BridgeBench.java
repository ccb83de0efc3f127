package braid.bench;

import braid.vm.Deadline;
import braid.vm.Namespace;
import braid.vm.Testbed;
import braid.vm.TestbedException;
import braid.vm.demo.FaultKind;
import braid.vm.measure.Environment;
import braid.vm.measure.Iperf;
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
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// What `braid protect` costs while the uplink works, beside a plain bridge, and the outage when it
/// fails, beside Open vSwitch's RSTP.
final class BridgeBench {
  static final String USAGE =
      """
      usage: bench bridge [--json FILE] [--rounds N] [--seconds S]
      A protected bridge: TCP beside a plain bridge, the node's cost, and outages beside Open
      vSwitch's RSTP. N pairs of S seconds, and N faults of each kind (default 5 and 2).
      Braid gets three times as many silent ports.
      """;

  private static final String CONTAINER = "10.77.0.21";
  private static final Duration IDLE = Duration.ofSeconds(5);
  private static final int IDLE_SAMPLES = 5;

  /// Packets a second each way, too few for an uplink to count as busy.
  private static final int IDLE_RATE = 20;

  /// Longer than a bond takes a failure for flapping.
  private static final Duration CALM = Duration.ofSeconds(6);

  /// A port that answers again within a second counts as overloaded, and then gets more time.
  private static final Duration LASTING = Duration.ofSeconds(2);

  /// Braid's silent ports in each round. A rare long outage shows only among many.
  private static final int SILENT_PORTS = 3;

  /// Of the frames in each direction.
  private static final int LOSS_PERCENT = 5;

  /// @param set begins the fault if it gets true, and otherwise ends it
  private record Fault(String name, Consumer<Boolean> set) {}

  private record Window(String name, UdpProbe.Mark from, UdpProbe.Mark to) {}

  private final TurnOptions options;
  private final PrintStream out;
  private final ObjectNode result = JsonNodeFactory.instance.objectNode().put("bench", "bridge");

  BridgeBench(TurnOptions options, PrintStream out) {
    this.options = options;
    this.out = out;
  }

  int run() throws IOException {
    Path logs = Path.of("target", "bench-bridge-logs");
    try (Testbed testbed = Testbed.open(logs)) {
      testbed.endsFirst();
      BridgeCluster cluster = BridgeCluster.start(testbed);
      Machine alpha = cluster.nodes().alpha();
      Namespace container = cluster.container(alpha, CONTAINER);
      Namespace gateway = cluster.nodes().lan().namespace();
      BiConsumer<UplinkFault, Boolean> faults = (fault, on) -> cluster.set(alpha, fault, on);
      cluster.protect();
      throughput(cluster, container);
      outages("Braid", testbed, container, gateway, faults, SILENT_PORTS);
      // RSTP's timers do not depend on the traffic, so it has no such row.
      var idle =
          UdpProbe.start(
              testbed, "idle", container, gateway, CONTAINER, Topology.GATEWAY, 5401, IDLE_RATE);
      outages("Braid nearly idle", idle, List.of(silent(faults)));
      idleCost(alpha);
      firstFailovers(cluster, container);
      lossyCable(cluster);
    }
    try (Testbed testbed = Testbed.open(logs)) {
      testbed.endsFirst();
      RstpRing ring = RstpRing.start(testbed, CONTAINER);
      outages("RSTP", testbed, ring.container(), ring.gateway(), ring::set, 1);
    }
    out.println("median (min..max); load average " + Environment.load());
    Path json = options.json();
    if (json != null) {
      ResultFile.write(json, result.set("environment", Environment.describe()));
    }
    return 0;
  }

  private void report(String name, List<Double> values) {
    out.printf("%-44s %s%n", name, Spread.of(values, value -> value));
    values.forEach(result.putArray(name.toLowerCase(Locale.ROOT).replaceAll("\\W+", "_"))::add);
  }

  /// After the faults, when the JIT has compiled what an idle node runs.
  private void idleCost(Machine host) throws IOException {
    ProcessUse node = new ProcessUse(host.node().pid());
    List<Double> percent = new ArrayList<>();
    List<Double> mebibytes = new ArrayList<>();
    for (int i = 0; i < IDLE_SAMPLES; i++) {
      long before = node.processorMillis();
      long start = System.nanoTime();
      Deadline.pause(IDLE);
      percent.add((node.processorMillis() - before) * 1e8 / (System.nanoTime() - start));
      mebibytes.add(node.residentMebibytes());
    }
    report("node protected idle, percent of a core", percent);
    report("node protected idle, MiB", mebibytes);
  }

  private void throughput(BridgeCluster cluster, Namespace container) {
    Machine plain = new Machine(cluster.testbed(), "plain");
    cluster.nodes().lan().attach("to-plain", plain.network(), "eth0");
    plain.network().ip("link", "add", BridgeCluster.BRIDGE, "up", "type", "bridge");
    plain.network().ip("link", "set", "eth0", "master", BridgeCluster.BRIDGE);
    Namespace peer = cluster.container(plain, "10.77.0.22");
    Iperf.serve(cluster.testbed(), cluster.nodes().lan().namespace());
    int seconds = (int) Math.ceil(options.seconds());
    long failovers =
        BridgeCluster.bridge(cluster.nodes().alpha()).required("failovers").longValue();
    report(
        "TCP, ratio to a plain bridge",
        IntStream.range(0, options.rounds())
            .mapToObj(pair ->
                pair % 2 == 0
                    ? ratio(container, peer, seconds)
                    : 1 / ratio(peer, container, seconds))
            .toList());
    report(
        "failovers without a fault",
        List.of(
            BridgeCluster.bridge(cluster.nodes().alpha()).required("failovers").doubleValue()
                - (double) failovers));
  }

  /// Only once, because a cable that loses frames again is avoided for ten minutes.
  private void lossyCable(BridgeCluster cluster) {
    Machine alpha = cluster.nodes().alpha();
    String rules =
        """
        add table bridge lossy
        add chain bridge lossy in { type filter hook prerouting priority 0; }
        add chain bridge lossy out { type filter hook postrouting priority 0; }
        add rule bridge lossy in iifname "%1$s" numgen random mod 100 < %2$d drop
        add rule bridge lossy out oifname "%1$s" numgen random mod 100 < %2$d drop
        """
            .formatted(Topology.port(alpha), LOSS_PERCENT);
    cluster.nodes().lan().namespace().run("nft", rules.strip().replace('\n', ';'));
    long start = System.nanoTime();
    cluster.awaitLender(alpha);
    report("Braid lossy cable, seconds", List.of((System.nanoTime() - start) / 1e9));
  }

  private static double ratio(Namespace first, Namespace second, int seconds) {
    return rate(first, seconds) / rate(second, seconds);
  }

  private static double rate(Namespace from, int seconds) {
    return Iperf.run(from, Topology.GATEWAY, seconds, false).total();
  }

  private void outages(
      String who,
      Testbed testbed,
      Namespace container,
      Namespace gateway,
      BiConsumer<UplinkFault, Boolean> faults,
      int silentPorts) {
    var busy =
        UdpProbe.start(
            testbed, "udp-" + who, container, gateway, CONTAINER, Topology.GATEWAY, 5400);
    List<Fault> round = new ArrayList<>();
    round.add(new Fault("cable", on -> faults.accept(UplinkFault.CABLE, on)));
    round.addAll(Collections.nCopies(silentPorts, silent(faults)));
    round.add(lateCarrier(faults));
    outages(who, busy, round);
  }

  private void outages(String who, UdpProbe probe, List<Fault> faults) {
    List<Window> windows = new ArrayList<>();
    Deadline.pause(CALM);
    for (int i = 0; i < options.rounds(); i++) {
      for (Fault fault : faults) {
        windows.add(window("floor", probe, () -> {}));
        // An outage that begins at the last packet of a window would count in it.
        Deadline.pause(Duration.ofMillis(200));
        windows.add(window(fault.name, probe, () -> fault.set.accept(true)));
        Deadline.pause(LASTING);
        windows.add(
            window(
                "return",
                probe,
                () -> {
                  fault.set.accept(false);
                  Deadline.pause(CALM);
                }));
      }
    }
    reportOutages(who, windows, probe.finish());
  }

  private static Fault silent(BiConsumer<UplinkFault, Boolean> faults) {
    return new Fault("silent", on -> faults.accept(UplinkFault.SILENT, on));
  }

  private static Fault lateCarrier(BiConsumer<UplinkFault, Boolean> faults) {
    return new Fault(
        "late carrier",
        on -> {
          if (on) {
            faults.accept(UplinkFault.SILENT, true);
            Deadline.pause(FaultKind.CARRIER_DELAY);
            faults.accept(UplinkFault.CABLE, true);
          } else {
            faults.accept(UplinkFault.CABLE, false);
            faults.accept(UplinkFault.SILENT, false);
          }
        });
  }

  /// All nodes are started anew for each sample, because the lender's code is cold too.
  private void firstFailovers(BridgeCluster cluster, Namespace container) {
    List<Machine> hosts = cluster.nodes().hosts();
    Machine alpha = cluster.nodes().alpha();
    Namespace gateway = cluster.nodes().lan().namespace();
    var probe =
        UdpProbe.start(
            cluster.testbed(), "first", container, gateway, CONTAINER, Topology.GATEWAY, 5402);
    List<Window> windows = new ArrayList<>();
    for (int i = 0; i < options.rounds(); i++) {
      hosts.forEach(Machine::stopNode);
      hosts.forEach(Machine::startNode);
      hosts.forEach(Machine::awaitNode);
      cluster.awaitHealthy();
      Deadline.pause(CALM);
      windows.add(window("first cable", probe, () -> cluster.set(alpha, UplinkFault.CABLE, true)));
      cluster.set(alpha, UplinkFault.CABLE, false);
      cluster.awaitHealthy();
    }
    reportOutages("Braid", windows, probe.finish());
  }

  private void reportOutages(String who, List<Window> windows, Traffic.Reports reports) {
    for (String name : windows.stream().map(Window::name).distinct().toList()) {
      report(
          who + " " + name + ", outage ms",
          windows.stream()
              .filter(window -> window.name.equals(name))
              .map(window ->
                  Math.max(
                      reports.peer().longestOutageWithin(window.from.out(), window.to.out()),
                      reports.guest().longestOutageWithin(window.from.in(), window.to.in())))
              .toList());
    }
  }

  /// From before a change until packets arrive again.
  private static Window window(String name, UdpProbe probe, Runnable change) {
    UdpProbe.Mark from = probe.mark();
    change.run();
    Deadline deadline = Deadline.in(Duration.ofMinutes(1));
    Deadline.pause(Duration.ofMillis(300));
    long seen = probe.mark().out();
    do {
      if (deadline.passed()) {
        throw new TestbedException("no packet for a minute after: " + name);
      }
      Deadline.pause(Duration.ofMillis(200));
    } while (probe.mark().out() == seen);
    return new Window(name, from, probe.mark());
  }
}
