package braid.vm.demo;

import braid.vm.Deadline;
import braid.vm.Lan;
import braid.vm.Namespace;
import braid.vm.Testbed;
import braid.vm.UmlVm;
import braid.vm.measure.ResultFile;
import braid.vm.measure.Traffic;
import braid.vm.measure.UdpProbe;
import braid.vm.wiring.DefaultCluster;
import braid.vm.wiring.Machine;
import braid.vm.wiring.TcpTransfer;
import braid.vm.wiring.Topology;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// The faults of the demo `wiring` on one cluster, under a stock guest on alpha that has a TCP
/// connection and a UDP probe running.
///
/// Where the wiring leaves a path, the traffic must go on while the fault lasts. Where it leaves
/// none, the node must have named that fault beforehand, and the traffic must go on after it.
final class WiringScenario {
  private static final long IDLE_BYTES_PER_SECOND_MAX = 100_000;
  private static final Duration IDLE_WINDOW = Duration.ofSeconds(5);

  /// Bytes a second that MTU checks and new connections may add to one window.
  private static final long IDLE_NOISE = 20_000;

  /// Longer than a returning member is held, so that a bond which trusts the carrier falls for it.
  private static final Duration BLOCKED = Duration.ofSeconds(5);

  private static final Duration SETTLE = Duration.ofSeconds(1);
  private static final String SECOND_GUEST = "10.77.0.3";
  private static final long TCP_BYTES_PER_SECOND = 200_000;
  private static final int PROBE_PORT = 5400;
  private static final int PROBE_RATE = 250;

  private final DefaultCluster cluster;
  private final Topology topology;
  private final Lan lan;
  private final Timeline timeline;
  private final List<FaultWindow> windows = new ArrayList<>();
  private final FaultReport report = new FaultReport();
  private final ObjectNode result = JsonNodeFactory.instance.objectNode();
  private final TcpTransfer transfer;
  private final UdpProbe probe;

  /// Checks the idle cluster, then boots the guest and starts its traffic.
  WiringScenario(Testbed testbed, DefaultCluster cluster, Timeline timeline) {
    this.cluster = cluster;
    this.topology = cluster.topology();
    this.lan = cluster.lan();
    this.timeline = timeline;
    result.put("wiring", topology.label());
    checkIdleLoad();
    checkStatus();
    UmlVm guest = cluster.boot(cluster.alpha(), Topology.GUEST);
    awaitGateway(guest);
    transfer = TcpTransfer.start(testbed, lan, guest, TCP_BYTES_PER_SECOND);
    probe =
        UdpProbe.start(
            testbed,
            "udp",
            guest,
            lan.namespace(),
            Topology.GUEST,
            Topology.GATEWAY,
            PROBE_PORT,
            PROBE_RATE);
  }

  /// Runs all faults, once.
  ///
  /// @return the results, for JSON
  /// @throws braid.vm.TestbedException when the cluster breaks its promise
  ObjectNode run() {
    awaitWarning();
    survives("no fault (floor)", () -> Deadline.pause(SETTLE));
    lanFaults();
    if (topology.hasSecondLink()) {
      clusterCable();
    }
    lenderDiesAndReboots();
    Traffic.Reports reports = probe.finish();
    windows.forEach(window -> report.add(window.judge(List.of(reports))));
    TcpTransfer.Reports tcp = transfer.end();
    if (!tcp.equal()) {
      throw cluster.failure("the TCP connection did not deliver what was sent: " + tcp);
    }
    result
        .putObject("tcp")
        .put("bytes", tcp.received().bytes())
        .put("stall_ms", ResultFile.number(tcp.received().stallMillis()));
    return result.set("faults", report.json());
  }

  /// The faults of [#run], a row each.
  String table() {
    return report.table();
  }

  private void checkIdleLoad() {
    long first = idleLoad();
    long second = idleLoad();
    if (second > 2 * first + IDLE_NOISE) {
      throw cluster.failure(
          "the idle load grew from " + first + " to " + second + " bytes a second");
    }
  }

  private long idleLoad() {
    long load = cluster.measureLanLoad(IDLE_WINDOW);
    timeline.say("idle", load + " bytes a second into the LAN");
    result.withArrayProperty("idle_bytes_per_second").add(load);
    if (load >= IDLE_BYTES_PER_SECOND_MAX) {
      throw cluster.failure("the idle hosts send " + load + " bytes a second into the LAN");
    }
    return load;
  }

  /// Each host names its NIC to the LAN as a single point of failure exactly if it is one.
  private void awaitWarning() {
    List<String> expected =
        topology.hasSecondLink() ? List.of() : List.of("link " + topology.lanNic());
    cluster.await(
        "as single points of failure " + expected,
        () ->
            cluster.hosts().stream()
                .map(DefaultCluster::singleFailures)
                .allMatch(expected::equals));
  }

  /// The same in the words of the command.
  private void checkStatus() {
    String warning =
        topology.hasSecondLink()
            ? "no single link or node"
            : "a failure of link " + topology.lanNic();
    cluster.await(
        "in the status: " + warning, () -> cluster.alpha().run("braid status").contains(warning));
    timeline.say("status", "cut off by " + warning);
    result.put("warning", warning);
  }

  private void lanFaults() {
    String port = Topology.port(cluster.alpha());
    lanFault("cable pulled", () -> lan.unplug(port));
    lanFault(
        "port blocked on return",
        () -> {
          lan.block(port);
          lan.plug(port);
          Deadline.pause(BLOCKED);
        });
    repair("port forwards", () -> lan.unblock(port));
    lanFault("silent port", () -> lan.block(port));
    repair("silence ends", () -> lan.unblock(port));
  }

  private void lanFault(String name, Runnable fault) {
    if (topology.hasSecondLink()) {
      survives(name, fault);
    } else {
      timeline.say("fault", name + ": no path is left, as the status said");
      result.withArrayProperty("cut_off").add(name);
      fault.run();
      Deadline.pause(SETTLE);
    }
  }

  private void repair(String name, Runnable repair) {
    survives(
        name,
        () -> {
          repair.run();
          cluster.awaitAllMembers();
          cluster.useOwnNic();
          awaitWarning();
        });
  }

  /// While the guest's frames cross that cable.
  private void clusterCable() {
    Namespace beta = cluster.beta().network();
    cluster.use(cluster.beta());
    cluster.await(
        "the second link in use",
        () -> cluster.linkTo(cluster.beta()).equals(topology.clusterNic()));
    survives("cluster cable pulled", () -> beta.ip("link", "set", topology.clusterNic(), "down"));
    repair("cluster cable back", () -> beta.ip("link", "set", topology.clusterNic(), "up"));
  }

  /// Beta loses power while it carries the guest, and comes back without its NIC to the LAN.
  private void lenderDiesAndReboots() {
    Machine beta = cluster.beta();
    cluster.use(beta);
    survives("lender's host dies", beta::powerOff);
    beta.network().ip("link", "delete", topology.lanNic());
    survives("it reboots with a dead NIC", beta::powerOn);
    if (topology.hasSecondLink()) {
      awaitGateway(cluster.boot(beta, SECOND_GUEST));
      timeline.say("guest", "a new guest on beta reaches the LAN through another host");
    } else {
      result.withArrayProperty("cut_off").add("beta's guests after the reboot");
    }
  }

  private void awaitGateway(UmlVm guest) {
    cluster.await(
        "an answer of the gateway to a guest",
        () ->
            guest
                .agent()
                .run("/bin/ping -c 1 -W 1 " + Topology.GATEWAY, Duration.ofMinutes(1))
                .text()
                .contains("1 received"));
  }

  /// Makes a change, and waits until both kinds of traffic have gone on after it.
  private void survives(String name, Runnable change) {
    timeline.say("fault", name);
    UdpProbe.Mark from = probe.mark();
    change.run();
    long progress = transfer.progress();
    // The first second that counts may have begun before the change.
    cluster.await("TCP to go on after: " + name, () -> transfer.progress() > progress + 1);
    UdpProbe.Mark to = probe.mark();
    windows.add(
        new FaultWindow(
            name, FaultReport.NO_DETECTION, from, to, Recovery.await(() -> List.of(probe.mark()))));
    timeline.say("guest", "goes on through the NIC of " + cluster.lender());
  }
}
