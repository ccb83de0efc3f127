package braid.vm.demo;

import braid.vm.Deadline;
import braid.vm.Guest;
import braid.vm.Testbed;
import braid.vm.UmlVm;
import braid.vm.cluster.ClusterFault;
import braid.vm.cluster.ClusterFault.Kind;
import braid.vm.cluster.ClusterGuest;
import braid.vm.cluster.ClusterHost;
import braid.vm.cluster.ClusterWiring;
import braid.vm.cluster.LanClient;
import braid.vm.cluster.TestCluster;
import braid.vm.measure.Environment;
import braid.vm.measure.Iperf;
import braid.vm.measure.ProcessorTime;
import braid.vm.measure.ResultFile;
import braid.vm.measure.TcpReport;
import braid.vm.measure.Traffic;
import braid.vm.measure.UdpProbe;
import braid.vm.wiring.DefaultCluster;
import braid.vm.wiring.TcpTransfer;
import braid.vm.wiring.Topology;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// The demo `cluster`: three hosts with one slow LAN port each, and an unmodified guest on alpha,
/// whose bond pools them after the quick start's command. It shows how fast the guest's one NIC is,
/// and what the guest notices when ports, nodes and networks fail.
///
/// Throughput is measured first, without other traffic. Then four UDP probes and a TCP connection
/// run during all faults. The outage is the longest time in which no packet that was sent by one of
/// the probes arrived, in either direction.
public final class ClusterDemo {
  /// The arguments of the quick start's command that turns pooling on.
  static final String POOL = "bond set all mode=balance-alb --save";

  private static final int TRIES = 3;
  private static final double SHARE_MIN = 0.1;
  private static final int NODES = 3;
  private static final int LAN_HOSTS = 8;
  private static final int RATE_MBIT = 100;
  private static final int PROBES = 4;
  private static final int PROBE_RATE = 250;
  private static final int FIRST_PORT = 5400;
  private static final long TCP_BYTES_PER_SECOND = 1_000_000;
  private static final Duration SETTLE = Duration.ofMillis(1500);

  /// The part of the line rate that TCP's payload can be at an MTU of 1500: 1448 of 1514 bytes.
  private static final double CEILING = 1448.0 / 1514;

  /// The extent of the demo.
  ///
  /// @param warmUp  seconds of traffic before anything is measured: the nodes' programs run cold
  /// @param seconds that each throughput figure is measured
  /// @param whole   throughput with fewer members, fewer flows and the other way, too; faults of
  ///                uplinks on each, instead of on the first
  public record Extent(int warmUp, int seconds, boolean whole) {
    /// Everything.
    static Extent full(int seconds) {
      return new Extent(20, seconds, true);
    }

    /// Each kind of fault once, one throughput figure.
    public static final Extent SHORT = new Extent(5, 3, false);
  }

  /// A goal of the throughput part.
  ///
  /// @param name   what was measured
  /// @param value  seen
  /// @param least  wanted, 0 for none
  private record Figure(String name, double value, double least) {
    boolean met() {
      return value >= least;
    }
  }

  private final PrintStream out;
  private final Timeline timeline;
  private final Extent extent;
  private final ProcessorTime processors = ProcessorTime.fromNow();
  private final List<Figure> figures = new ArrayList<>();
  private final List<FaultWindow> windows = new ArrayList<>();
  private final List<UdpProbe> probes = new ArrayList<>();

  /// The names of the faults in JSON, by their titles.
  private final Map<String, String> jsonNames = new LinkedHashMap<>();

  /// Whether each port has carried its part of the guest's flows.
  private boolean pooled;

  /// A demo that has not run.
  ///
  /// @param extent how much of it
  public ClusterDemo(PrintStream out, Extent extent) {
    this.out = out;
    this.timeline = new Timeline(out);
    this.extent = extent;
  }

  /// Runs it.
  ///
  /// @param logs where the logs and the chart go
  /// @return the results, for JSON; `ok` says whether all went well
  public ObjectNode run(Path logs) {
    if (extent.whole) {
      aggregated(logs.resolve("lacp"));
    }
    say(
        "start",
        "three hosts with the packaged configuration, and ports of " + RATE_MBIT + " Mbit/s");
    try (TestCluster cluster =
        TestCluster.builder().wiring(ClusterWiring.NAMESPACES).logs(logs).start()) {
      // At first alpha is the only voter, so the loss of the others would leave a majority.
      cluster.host("beta").braid("cluster voters alpha beta gamma");
      cluster.limitPorts(RATE_MBIT);
      ClusterHost alpha = cluster.host("alpha");
      ClusterGuest guest = alpha.bootGuest();
      say("guest", "user-mode Linux with its stock driver is up, load " + Environment.load());
      say("alpha#", "braid " + POOL);
      alpha.braid(POOL);
      alpha.braid("nics").lines().forEach(line -> say("nics", line));
      throughput(cluster, guest.vm());
      Path chart = logs.resolve("traffic.svg");
      Files.writeString(chart, new PoolingRun(cluster, timeline, RATE_MBIT).run(guest.vm()));
      LanClient gateway = cluster.gateway();
      TcpTransfer transfer =
          TcpTransfer.start(cluster.testbed(), gateway.network(), guest.vm(), TCP_BYTES_PER_SECOND);
      for (int i = 0; i < PROBES; i++) {
        probes.add(
            UdpProbe.start(
                guest.vm(),
                gateway::start,
                guest.address(),
                gateway.address(),
                FIRST_PORT + i,
                PROBE_RATE));
      }
      Deadline.pause(SETTLE);
      faults(cluster);
      List<Traffic.Reports> reports = probes.stream().map(UdpProbe::finish).toList();
      ObjectNode result = report(reports, transfer.end());
      out.println("The chart of each host's traffic is in " + chart + ".");
      return result.put("chart", chart.toString());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  // Throughput

  /// On a cluster of its own, because the uplinks end in another kind of switch.
  private void aggregated(Path logs) {
    try (Testbed testbed = Testbed.open(logs)) {
      say("start", "three nodes whose uplinks are one aggregated link (LACP) of a Linux bond");
      DefaultCluster cluster = LagSwitch.cluster(testbed, RATE_MBIT);
      new LagSwitch(cluster);
      UmlVm guest = cluster.boot(cluster.alpha(), Topology.GUEST);
      say("warm up", "16 flows to the guest for " + extent.warmUp + " s");
      Iperf.run(guest, LagSwitch.ADDRESS, 16, extent.warmUp, true);
      Iperf.Result result = Iperf.run(guest, LagSwitch.ADDRESS, 16, extent.seconds, true);
      figure(
          "16 flows to the guest by LACP, of the line rate",
          result.total() / RATE_MBIT,
          0.94 * NODES);
    }
  }

  private void throughput(TestCluster cluster, Guest guest) {
    String peer = cluster.gateway().address();
    say(
        "warm up",
        "16 flows for " + extent.warmUp + " s, because the nodes' code is not compiled yet");
    Iperf.run(guest, peer, 16, extent.warmUp, false);
    int seconds = extent.seconds;
    for (int n = 1; n < NODES && extent.whole; n++) {
      List<ClusterFault> drained =
          cluster.hosts().stream().skip(n).map(host -> host.inject(Kind.NIC_DRAINED)).toList();
      ExpectedNics.await(cluster);
      Iperf.Result result = Iperf.run(guest, peer, 16, seconds, false);
      figure("16 flows over " + n + ", of the line rate", result.total() / RATE_MBIT, 0.94 * n);
      drained.forEach(ClusterFault::close);
    }
    allPorts(cluster, guest);
    if (!extent.whole) {
      return;
    }
    Iperf.Result four = Iperf.run(guest, peer, 4, seconds, false);
    figure("4 flows over 3, of the line rate", four.total() / RATE_MBIT, 0.85 * NODES);
    Iperf.Result one = Iperf.run(guest, peer, 1, seconds, false);
    figure("1 flow over 3, of the line rate", one.total() / RATE_MBIT, 0.94);
    Iperf.Result back = Iperf.run(guest, peer, 16, seconds, true);
    // One host sends to one MAC.
    figure("16 flows to the guest from 1 host, of the line rate", back.total() / RATE_MBIT, 0);
    List<String> clients =
        Stream.generate(cluster::addClient).limit(LAN_HOSTS).map(LanClient::address).toList();
    Iperf.fromAll(guest, clients, 1); // Now they know each other's addresses.
    figure(
        LAN_HOSTS + " flows to the guest from " + LAN_HOSTS + " hosts, of the line rate",
        Iperf.fromAll(guest, clients, seconds).total() / RATE_MBIT,
        0.94 * NODES);
  }

  /// On a busy machine a member may fall out as the flows begin, so this tries more than once.
  private void allPorts(TestCluster cluster, Guest guest) {
    int tries = TRIES;
    Iperf.Result result;
    double least;
    do {
      cluster.awaitAllNics();
      PortMeter meter = new PortMeter(cluster.hosts(), Duration.ofDays(1));
      result = Iperf.run(guest, cluster.gateway().address(), 16, extent.seconds, false);
      meter.read();
      least = meter.rates().leastShare();
      pooled = least >= SHARE_MIN;
      tries--;
    } while (tries > 0 && !pooled);
    figure("16 flows over 3, of the line rate", result.total() / RATE_MBIT, 0.94 * NODES);
    figure("16 flows over 3, Jain's fairness", result.fairness(), 0.95);
    figure("16 flows over 3, least uplink's share", least, 0.75 / NODES);
  }

  private void figure(String name, double value, double least) {
    // In the short demo the code is not compiled yet.
    Figure figure = new Figure(name, value, extent.whole ? least : 0);
    figures.add(figure);
    say("measure", line(figure));
  }

  private static String line(Figure figure) {
    String measured = String.format(Locale.ROOT, "%-52s %6.3f", figure.name, figure.value);
    return figure.least == 0
        ? measured
        : String.format(
            Locale.ROOT,
            "%s   goal %.3f: %s",
            measured,
            figure.least,
            figure.met() ? "met" : "MISSED");
  }

  // Faults

  private void faults(TestCluster cluster) {
    step(cluster, "no fault (floor)", "no fault (floor)", () -> {});
    List<ClusterHost> hurt = cluster.hosts().subList(0, extent.whole ? NODES : 1);
    for (ClusterHost host : hurt) {
      step(cluster, "carrier off " + jsonName(host), host + "'s cable is pulled", host::pullCable);
      repair(cluster, "carrier back " + jsonName(host), host + "'s cable is back");
    }
    for (ClusterHost host : hurt) {
      step(
          cluster,
          "silence behind " + jsonName(host),
          host + "'s port is silent",
          host::silencePort);
      repair(cluster, "silence ends " + jsonName(host), host + "'s port forwards again");
    }
    clusterFaults(cluster, cluster.host("beta"), cluster.host("gamma"));
  }

  private static String jsonName(ClusterHost host) {
    return switch (host.name()) {
      case "alpha" -> "a0";
      case "beta" -> "b/b0";
      default -> "c/c0";
    };
  }

  private void clusterFaults(TestCluster cluster, ClusterHost beta, ClusterHost gamma) {
    step(
        cluster,
        "kill -9 of node b",
        "kill -9 of beta's node",
        () -> beta.inject(Kind.NODE_KILLED));
    repair(cluster, "node b joins again", "beta's node joins again");
    step(
        cluster,
        "fabric cut a-c",
        "gamma's second link is silent",
        () -> gamma.inject(Kind.CLUSTER_LINK_SILENT));
    repair(cluster, "fabric a-c repaired", "gamma's second link is back");
    step(
        cluster,
        "directory's majority lost (kill b, c)",
        "kill -9 of the directory's majority",
        () -> List.of(beta, gamma).forEach(host -> host.inject(Kind.NODE_KILLED)));
    ClusterHost alpha = cluster.host("alpha");
    cluster.await("a stale map of NICs", () -> alpha.ask("nics").path("stale").booleanValue(false));
    alpha.braid("nics").lines().forEach(line -> say("nics", line));
    repair(cluster, "b and c join again", "beta and gamma join again");
    step(cluster, "drain of b/b0", "beta's NIC is drained", () -> beta.inject(Kind.NIC_DRAINED));
    step(cluster, "removal of b/b0", "beta's NIC is removed", () -> beta.inject(Kind.NIC_REMOVED));
  }

  private void repair(TestCluster cluster, String jsonName, String title) {
    step(cluster, jsonName, title, () -> cluster.faults().forEach(ClusterFault::close));
  }

  /// Makes a change, and waits until alpha's bond has followed it.
  private void step(TestCluster cluster, String jsonName, String title, Runnable change) {
    say("fault", title);
    jsonNames.put(title, jsonName);
    List<UdpProbe.Mark> from = marks();
    change.run();
    ExpectedNics.await(cluster);
    Deadline.pause(SETTLE);
    windows.add(
        new FaultWindow(
            title, FaultReport.NO_DETECTION, from, marks(), Recovery.await(this::marks)));
  }

  private List<UdpProbe.Mark> marks() {
    return probes.stream().map(UdpProbe::mark).toList();
  }

  // The end

  private ObjectNode report(List<Traffic.Reports> reports, TcpTransfer.Reports tcp) {
    FaultReport faults = new FaultReport();
    for (FaultWindow window : windows) {
      faults.add(window.judge(reports));
    }
    out.println();
    out.print(faults.table());
    out.println(FaultReport.LEGEND);
    out.println();
    figures.forEach(figure -> out.println(line(figure)));
    TcpReport received = tcp.received();
    boolean equal = tcp.equal();
    out.printf(
        Locale.ROOT,
        "TCP through all of it: %,d bytes, SHA-256 %s, longest stall %.0f ms%n"
            + "load average %s; ceiling of TCP payload at MTU 1500: %.3f of the line rate%n%s%n",
        received.bytes(),
        equal ? "equal" : "DIFFERENT",
        received.stallMillis(),
        Environment.load(),
        CEILING,
        processors.text());
    ObjectNode result = JsonNodeFactory.instance.objectNode().put("scenario", "cluster");
    ArrayNode measured = result.putArray("throughput");
    for (Figure figure : figures) {
      measured
          .addObject()
          .put("name", figure.name)
          .put("value", ResultFile.number(figure.value))
          .put("goal", ResultFile.number(figure.least))
          .put("met", figure.met());
    }
    out.println(verdict(equal, pooled, figures.stream().filter(figure -> !figure.met()).count()));
    for (JsonNode fault : result.putArray("faults").addAll(faults.json())) {
      String title = fault.required("name").stringValue();
      ((ObjectNode) fault).put("title", title).put("name", jsonNames.get(title));
    }
    result.putObject("tcp").put("bytes", received.bytes()).put("sha256_equal", equal);
    return result.set("environment", Environment.describe()).put("ok", equal && pooled);
  }

  /// Returns the last line for people.
  ///
  /// @param missed how many figures have missed their goals
  static String verdict(boolean intact, boolean pooled, long missed) {
    if (!intact || !pooled) {
      return "FAILED: "
          + (intact
              ? "a port carried less than a tenth of the guest's flows."
              : "TCP was damaged.");
    }
    return "Passed: each port carried at least a tenth of the guest's flows, and TCP was intact."
        + (missed == 0
            ? ""
            : " Goals missed: %d. They fail nothing, because rates depend on the machine and its load."
                .formatted(missed));
  }

  private void say(String who, String what) {
    timeline.say(who, what);
  }
}
