package braid.vm.demo;

import braid.control.Json;
import braid.vm.Child;
import braid.vm.Guest;
import braid.vm.GuestFiles;
import braid.vm.Lan;
import braid.vm.Namespace;
import braid.vm.Nic;
import braid.vm.QemuVm;
import braid.vm.Testbed;
import braid.vm.measure.Environment;
import braid.vm.measure.TcpReport;
import braid.vm.measure.Traffic;
import braid.vm.measure.UdpProbe;
import braid.vm.wiring.BridgeCluster;
import braid.vm.wiring.Machine;
import braid.vm.wiring.TcpTransfer;
import braid.vm.wiring.Topology;
import braid.vm.wiring.UplinkFault;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// The demo `bridge`: three hosts whose bridges are protected. On the first, a stock QEMU guest on
/// a plain TAP, a container and the host itself each keep a TCP connection through all faults.
final class BridgeDemo {
  private static final String CONTAINER = "10.77.0.21";
  private static final long BYTES_PER_SECOND = 100_000;
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  /// A TCP connection from the gateway to a namespace.
  private record Download(String name, Child send, Child receive) {}

  private final BridgeCluster cluster;
  private final Machine alpha;
  private final Timeline timeline;
  private final TcpTransfer upload;
  private final List<Download> downloads;
  private final UdpProbe probe;
  private final List<FaultWindow> windows = new ArrayList<>();

  private BridgeDemo(BridgeCluster cluster, Timeline timeline) {
    this.cluster = cluster;
    this.timeline = timeline;
    alpha = cluster.nodes().alpha();
    Lan lan = cluster.nodes().lan();
    Namespace container = cluster.container(alpha, CONTAINER);
    alpha.network().tap("tap100i0");
    alpha.network().ip("link", "set", "tap100i0", "master", BridgeCluster.BRIDGE, "up");
    QemuVm guest =
        QemuVm.builder("vm")
            .namespace(alpha.network())
            .nic(new Nic.Tap("tap100i0", "02:00:00:00:77:01"))
            .address(Topology.GUEST + "/24")
            .start(cluster.testbed());
    guest.awaitReady(Guest.BOOT);
    guest.pingUntilAnswered(Topology.GATEWAY);
    upload = TcpTransfer.start(cluster.testbed(), lan, guest, BYTES_PER_SECOND);
    Machine beta = cluster.nodes().beta();
    downloads =
        List.of(
            download("container", container, CONTAINER),
            download("host", alpha.network(), cluster.address(alpha)),
            download("second_host", beta.network(), cluster.address(beta)));
    probe =
        UdpProbe.start(
            cluster.testbed(),
            "udp",
            container,
            lan.namespace(),
            CONTAINER,
            Topology.GATEWAY,
            5400);
  }

  /// Runs it.
  ///
  /// @return the results, for JSON; `ok` says whether every connection delivered what was sent
  static ObjectNode run(PrintStream out, Path logs) {
    Timeline timeline = new Timeline(out);
    timeline.say("start", "three hosts with the packaged configuration, cluster init and join");
    try (Testbed testbed = Testbed.open(logs)) {
      BridgeDemo demo = new BridgeDemo(BridgeCluster.start(testbed), timeline);
      demo.faults(out);
      return demo.finish(out);
    }
  }

  private Download download(String name, Namespace to, String address) {
    String traffic = GuestFiles.here().traffic().toString();
    Child receive =
        cluster.testbed().start(name + "-receive", to, List.of(traffic, "tcp-receive", "6200"));
    receive.console().await(Pattern.compile("^listening"), PATIENCE);
    List<String> send =
        List.of(
            traffic, "tcp-send", address, "6200", "1000000000000", "" + BYTES_PER_SECOND, "20094");
    return new Download(
        name,
        cluster.testbed().start(name + "-send", cluster.nodes().lan().namespace(), send),
        receive);
  }

  private void faults(PrintStream out) {
    survives("no fault (floor)", () -> {});
    survives("braid protect vmbr0", cluster::protect);
    survives("braid drill", () -> out.print(alpha.run("braid drill")));
    survives("cable pulled", () -> cluster.set(alpha, UplinkFault.CABLE, true));
    Machine lender = cluster.awaitLender(alpha);
    survives("lender dies", lender.node()::kill);
    lender.startNode();
    lender.awaitNode();
    repair(UplinkFault.CABLE, List.of(alpha));
    survives("silent port", () -> cluster.set(alpha, UplinkFault.SILENT, true));
    survives("upgrade during the failover", alpha::upgradeNode);
    repair(UplinkFault.SILENT, List.of(alpha));
    survives("port does not receive", () -> cluster.set(alpha, UplinkFault.NO_RECEIVE, true));
    repair(UplinkFault.NO_RECEIVE, List.of(alpha));
    survives("port does not transmit", () -> cluster.set(alpha, UplinkFault.NO_TRANSMIT, true));
    repair(UplinkFault.NO_TRANSMIT, List.of(alpha));
    List<Machine> two = List.of(alpha, cluster.nodes().beta());
    survives(
        "two hosts' cables pulled",
        () -> two.forEach(host -> cluster.set(host, UplinkFault.CABLE, true)));
    repair(UplinkFault.CABLE, two);
  }

  private void repair(UplinkFault fault, List<Machine> hosts) {
    survives(
        "return to the uplink",
        () -> {
          hosts.forEach(host -> cluster.set(host, fault, false));
          cluster.awaitHealthy();
        });
  }

  /// Makes a change, and waits until all traffic has gone on after it.
  private void survives(String name, Runnable change) {
    timeline.say("event", name);
    UdpProbe.Mark from = probe.mark();
    change.run();
    List<Long> before = progress();
    // The first second that counts may have begun before the change.
    cluster
        .nodes()
        .await(
            "TCP to go on after: " + name,
            () ->
                IntStream.range(0, before.size())
                    .allMatch(i -> progress().get(i) > before.get(i) + 1));
    windows.add(
        new FaultWindow(
            name,
            FaultReport.NO_DETECTION,
            from,
            probe.mark(),
            Recovery.await(() -> List.of(probe.mark()))));
    timeline.say(
        "alpha",
        "all connections go on through "
            + BridgeCluster.bridge(alpha).path("via").stringValue("eth0"));
  }

  private List<Long> progress() {
    return Stream.concat(
            Stream.of(upload.progress()),
            downloads.stream().map(each -> (long) each.receive.console().mark()))
        .toList();
  }

  private ObjectNode finish(PrintStream out) {
    FaultReport report = new FaultReport();
    Traffic.Reports packets = probe.finish();
    windows.forEach(window -> report.add(window.judge(List.of(packets))));
    ObjectNode intact = Json.object().put("guest", upload.end().equal());
    for (Download each : downloads) {
      each.send.signal("TERM");
      each.send.awaitExit(PATIENCE);
      each.receive.awaitExit(PATIENCE);
      intact.put(
          each.name,
          TcpReport.parse(each.send.console().lines())
              .sameBytes(TcpReport.parse(each.receive.console().lines())));
    }
    out.printf(
        "%nUDP of the container%n%s%s%n%nTCP with equal SHA-256: %s%n",
        report.table(), FaultReport.LEGEND, intact);
    return Json.object()
        .put("scenario", "bridge")
        .put("ok", intact.valueStream().allMatch(JsonNode::booleanValue))
        .set("tcp_intact", intact)
        .set("faults", report.json())
        .set("environment", Environment.describe());
  }
}
