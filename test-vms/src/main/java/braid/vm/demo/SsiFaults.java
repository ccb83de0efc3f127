package braid.vm.demo;

import braid.vm.Console;
import braid.vm.cluster.ClusterFault;
import braid.vm.cluster.ClusterHost;
import braid.vm.cluster.TestCluster;
import braid.vm.measure.Traffic;
import braid.vm.measure.UdpProbe;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/// The faults of the demo `ssi`, under a guest on alpha. Each hits the NIC that the guest uses.
/// The guest must log each move, and its traffic must go on after each fault and each repair.
final class SsiFaults {
  /// A row of the result.
  ///
  /// @param name in JSON, as in the demo `failover`
  /// @param text for people
  record Title(String name, String text) {}

  private static final Title FLOOR = new Title(FailoverDemo.FLOOR, "no fault");
  private static final Title CABLE = new Title(FaultKind.CARRIER.text(), "cable pulled");
  private static final Title SILENT = new Title(FaultKind.SILENT.text(), "switch port silent");
  private static final Title DEATH = new Title(FaultKind.KILL.text(), "another host dies");

  /// In the order in which they happen.
  static final List<Title> TITLES = List.of(FLOOR, SILENT, CABLE, DEATH);

  /// For the LAN to follow a move.
  private static final Duration SETTLE = Duration.ofMillis(500);

  private final TestCluster cluster;
  private final FailoverLog log;
  private final GuestTraffic traffic;
  private final List<FaultWindow> windows = new ArrayList<>();

  SsiFaults(TestCluster cluster, FailoverLog log, GuestTraffic traffic) {
    this.cluster = cluster;
    this.log = log;
    this.traffic = traffic;
  }

  /// Makes each fault happen once, and repairs it.
  void round() {
    ClusterHost alpha = cluster.host("alpha");
    log.await(nic(alpha));
    UdpProbe.Mark calm = traffic.mark();
    log.pause(Duration.ofSeconds(1));
    windows.add(new FaultWindow(FLOOR.name, 0, calm, traffic.mark(), traffic.awaitRecovery()));

    // On a busy machine the bond may have left alpha's NIC for a moment.
    log.await(nic(alpha));
    ClusterFault silent = fault(SILENT, "alpha's switch port drops all frames", alpha::silencePort);
    repair(SILENT, "the port forwards again", silent, List.of(alpha));

    ClusterFault cable = fault(CABLE, "alpha's cable is pulled", alpha::pullCable);
    List<ClusterHost> others = healthyHosts();
    String active = log.await(nics(others));
    ClusterHost lender = cluster.host(active.substring(0, active.indexOf('/')));
    ClusterFault death = fault(DEATH, lender + " loses power too", lender::powerOff);
    repair(DEATH, lender + " boots again", death, others);
    repair(CABLE, "alpha's cable is back", cable, List.of(alpha));
    cluster.awaitAllNics();
  }

  private ClusterFault fault(Title title, String what, Supplier<ClusterFault> inject) {
    UdpProbe.Mark before = traffic.mark();
    Console node = cluster.host("alpha").node().console();
    int firstLine = node.mark();
    log.say("fault", what);
    ClusterFault fault = inject.get();
    awaitNicOf(healthyHosts());
    String logged = String.join("\n", node.tail(node.mark() - firstLine));
    // The guest's bond logs a silence only if it has found the fault itself. Otherwise the node has
    // told it, and the node's log has the time.
    double silence = log.silenceMillis();
    close(title.name, before, silence > 0 ? silence : FailoverLog.silenceMillis(logged));
    return fault;
  }

  private List<ClusterHost> healthyHosts() {
    return cluster.hosts().stream().filter(host -> host.faults().isEmpty()).toList();
  }

  /// @param expected the hosts of which the guest must use one afterwards
  private void repair(Title title, String what, ClusterFault fault, List<ClusterHost> expected) {
    UdpProbe.Mark before = traffic.mark();
    log.say("repair", what);
    fault.close();
    awaitNicOf(expected);
    close("fail-back from " + title.name, before, 0);
  }

  private void awaitNicOf(List<ClusterHost> hosts) {
    log.await(nics(hosts));
    log.pause(SETTLE);
  }

  private static String[] nics(List<ClusterHost> hosts) {
    return hosts.stream().map(SsiFaults::nic).toArray(String[]::new);
  }

  private void close(String name, UdpProbe.Mark before, double detectionMillis) {
    windows.add(
        new FaultWindow(name, detectionMillis, before, traffic.mark(), traffic.awaitRecovery()));
  }

  private static String nic(ClusterHost host) {
    return host.name() + "/lan";
  }

  /// What each fault and repair cost, by the reports of the ended UDP streams.
  FaultReport judge(Traffic.Reports udp) {
    FaultReport report = new FaultReport();
    windows.forEach(window -> report.add(window.judge(List.of(udp))));
    return report;
  }
}
