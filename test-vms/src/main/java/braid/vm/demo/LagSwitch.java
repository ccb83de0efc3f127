package braid.vm.demo;

import braid.vm.Guest;
import braid.vm.JavaProcess;
import braid.vm.KernelLag;
import braid.vm.Namespace;
import braid.vm.Testbed;
import braid.vm.UmlVm;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// An ordinary switch at the other end of a cluster's uplinks, to which they are one aggregated
/// link: Linux's own bond in mode 802.3ad, in a virtual machine. It serves iperf3 at [#ADDRESS].
public final class LagSwitch {
  /// Its own on the LAN.
  public static final String ADDRESS = "10.77.0.9";

  /// Keys of a bond that is its partner.
  public static final String BOND = "mode: 802.3ad, lacp-rate: fast, ccm: 10ms";

  /// Active, fast, aggregatable, in sync, collecting, distributing.
  private static final String ALL_WELL = "63";

  private static final Duration WAIT = Duration.ofMinutes(2);

  private final UmlVm vm;

  /// Takes the uplinks from the LAN's bridge, plugs them in, and waits until all are aggregated.
  /// Boot the guest afterwards: user-mode Linux has no NIC when its uplink is down as it boots.
  ///
  /// @param scene whose nodes use their uplinks by packet sockets
  public LagSwitch(ClusterScene scene, int nodes) {
    Testbed testbed = scene.testbed;
    Namespace lan = scene.lan().namespace();
    List<String> ports = IntStream.range(0, nodes).mapToObj(Scene::port).toList();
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
