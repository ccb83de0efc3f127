package braid.vm.demo;

import braid.vm.Guest;
import braid.vm.JavaProcess;
import braid.vm.KernelLag;
import braid.vm.Namespace;
import braid.vm.Testbed;
import braid.vm.UmlVm;
import braid.vm.wiring.DefaultCluster;
import braid.vm.wiring.Machine;
import braid.vm.wiring.Topology;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/// An ordinary switch at the other end of a cluster's uplinks, to which they are one aggregated
/// link: Linux's own bond in mode 802.3ad, in a virtual machine. It serves iperf3 at [#ADDRESS].
public final class LagSwitch {
  /// Its own on the LAN.
  public static final String ADDRESS = "10.77.0.9";

  /// Active, fast, aggregatable, in sync, collecting, distributing.
  private static final String ALL_WELL = "63";

  private static final Duration WAIT = Duration.ofMinutes(2);

  private final UmlVm vm;

  /// Starts a cluster whose hosts have no address on their uplinks, as a LAG needs.
  ///
  /// @param megabits the rate of each uplink; 0 for no limit
  public static DefaultCluster cluster(Testbed testbed, int megabits) {
    String nic = "packet: eth0" + (megabits == 0 ? "" : ", speed: " + megabits);
    String edit =
        "ip address flush dev eth0; sed -i 's/packet: auto/%s/' %s"
            .formatted(nic, Machine.CONFIGURATION);
    DefaultCluster cluster =
        DefaultCluster.start(testbed, Topology.CLUSTER_SWITCH, host -> host.shell(edit));
    if (megabits > 0) {
      cluster.hosts().forEach(host -> cluster.limitPort(host, megabits));
    }
    return cluster;
  }

  /// Takes the uplinks from the LAN's bridge, plugs them in, makes alpha's bond their partner, and
  /// waits until all are aggregated. Boot the guest afterwards: user-mode Linux has no NIC when its
  /// uplink is down as it boots.
  ///
  /// @param cluster of [#cluster]
  public LagSwitch(DefaultCluster cluster) {
    Testbed testbed = cluster.testbed();
    Namespace lan = cluster.lan().namespace();
    List<String> ports = cluster.hosts().stream().map(Topology::port).toList();
    int nodes = ports.size();
    cluster.alpha().run("braid bond set all mode=802.3ad lacp-rate=fast ccm=10ms");
    ports.forEach(port -> lan.ip("link", "set", port, "nomaster"));
    List<String> arguments = new ArrayList<>(List.of(testbed.directory().toString()));
    arguments.addAll(ports);
    List<String> command =
        JavaProcess.line(PatchPanel.class, List.of(), arguments.toArray(String[]::new));
    testbed.start("panel", lan, command).console().await(Pattern.compile("is wired"), WAIT);
    vm =
        UmlVm.start(
            testbed,
            new UmlVm.Options(
                "switch", 192, ports.stream().map(testbed.directory()::resolve).toList(), ""));
    vm.awaitReady(Guest.BOOT);
    KernelLag.make(vm, "fast", nodes, ADDRESS);
    vm.check("iperf3 -s -D --rcv-timeout 86400000");
    awaitLinks(nodes);
  }

  /// Waits until it uses exactly so many uplinks.
  public void awaitLinks(int links) {
    KernelLag.awaitLinks(vm, links, ALL_WELL);
  }
}
