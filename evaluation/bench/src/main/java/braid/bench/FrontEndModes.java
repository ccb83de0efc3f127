package braid.bench;

import braid.vm.Deadline;
import braid.vm.Guest;
import braid.vm.Testbed;
import braid.vm.measure.Iperf;
import braid.vm.measure.UdpProbe;
import braid.vm.wiring.DefaultCluster;
import braid.vm.wiring.FrontEndVm;
import braid.vm.wiring.Topology;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/// Two guests of one host with one processor each: one has the transparent front-end, and in the
/// other `ssi0` replaces the NIC. Each list has their values in that order, in seconds. One thread.
final class FrontEndModes {
  static final int HANG_SECONDS = 3;

  private static final String OTHER_ADDRESS = "10.77.0.52";
  private static final int PACKETS_PER_SECOND = 50;

  /// The other guest's fault follows after this time, so that it cannot prolong the short pause.
  private static final Duration STAGGER = Duration.ofSeconds(2);

  private final Testbed testbed;
  private final DefaultCluster cluster;
  private final FrontEndVm transparent;
  private final FrontEndVm replacing;
  private final List<Double> start;
  private int port = 7000;

  /// Returns when Braid's driver carries the traffic of both. They end with the testbed.
  FrontEndModes(Testbed testbed) {
    this.testbed = testbed;
    cluster = DefaultCluster.startFirstHost(testbed, Topology.ONE_NIC);
    Iperf.serve(testbed, cluster.lan().namespace());
    cluster.alpha().run("braid guests add vm2");
    transparent = launch(FrontEndVm.define(cluster.alpha(), "--transparent"));
    double early = untilConnected(transparent, Topology.GUEST);
    replacing = launch(FrontEndVm.define("vm2", cluster.alpha()));
    start = List.of(early, untilConnected(replacing, OTHER_ADDRESS));
    transparent.connect(Topology.GUEST);
    replacing.connect(OTHER_ADDRESS);
  }

  private FrontEndVm launch(FrontEndVm.Definition definition) {
    definition.machine().processors(1);
    FrontEndVm guest = definition.start(testbed);
    guest.awaitLaunch();
    return guest;
  }

  private static double untilConnected(FrontEndVm guest, String address) {
    long launch = System.nanoTime();
    guest.awaitNetwork(address);
    return (System.nanoTime() - launch) / 1e9;
  }

  /// The time from the launch of the process to the first answered ping.
  List<Double> start() {
    return start;
  }

  FrontEndVm transparent() {
    return transparent;
  }

  Guest replacing() {
    return replacing.vm();
  }

  /// The pauses when each process is ended by a signal and launched again.
  List<Double> restart(String signal) {
    return pauses(guest -> guest.restart(signal));
  }

  /// The pauses when each process is stopped for [#HANG_SECONDS].
  List<Double> hang() {
    return pauses(guest ->
        guest
            .vm()
            .check(
                "pid=$(pidof java); kill -STOP $pid; sleep " + HANG_SECONDS + "; kill -CONT $pid"));
  }

  private List<Double> pauses(Consumer<FrontEndVm> fault) {
    List<UdpProbe> probes =
        List.of(probe(transparent, Topology.GUEST), probe(replacing, OTHER_ADDRESS));
    Deadline.pause(Duration.ofMillis(500));
    int mark = transparent.log().mark();
    fault.accept(transparent);
    Deadline.pause(STAGGER);
    fault.accept(replacing);
    replacing.awaitNetwork(OTHER_ADDRESS);
    transparent.log().awaitAfter(mark, FrontEndVm.CARRIES, Guest.BOOT);
    Deadline.pause(Duration.ofMillis(500));
    return probes.stream()
        .map(UdpProbe::finish)
        .map(ends -> Math.max(ends.guest().maxGapMillis(), ends.peer().maxGapMillis()) / 1000)
        .toList();
  }

  private UdpProbe probe(FrontEndVm guest, String address) {
    port++;
    return UdpProbe.start(
        testbed,
        "udp-" + port,
        guest.vm(),
        cluster.lan().namespace(),
        address,
        Topology.GATEWAY,
        port,
        PACKETS_PER_SECOND);
  }
}
