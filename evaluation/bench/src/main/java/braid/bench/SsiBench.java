package braid.bench;

import braid.bench.Comparison.Entrant;
import braid.bench.Comparison.Match;
import braid.bench.Comparison.Setup;
import braid.bench.Comparison.Task;
import braid.bench.SsiOptions.Part;
import braid.vm.Deadline;
import braid.vm.Guest;
import braid.vm.Nic;
import braid.vm.Testbed;
import braid.vm.measure.Iperf;
import braid.vm.wiring.DefaultCluster;
import braid.vm.wiring.FrontEndVm;
import braid.vm.wiring.Machine;
import braid.vm.wiring.Topology;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;

/// `bench ssi`: TCP of an emulated guest through Braid's front-end, beside the kernel's driver in
/// the same guest, with and without an IOMMU; and through three limited uplinks, beside one.
///
/// A round takes too long for one state of the machine, so all rounds count.
final class SsiBench {
  private static final String STOCK_SOCKET = "/run/braid/stock.sock";
  private static final String STOCK_MAC = "02:00:00:00:76:02";

  /// The stock driver's device is in a subnet of its own, so the peer's address selects the driver.
  private static final String STOCK_PEER = "10.76.0.1";

  /// Without `arp_ignore` each interface would answer for the other's address too.
  private static final String STOCK_SET_UP =
      """
      echo 1 >/proc/sys/net/ipv4/conf/all/arp_ignore
      name=$(basename $(dirname $(grep -l %s /sys/class/net/*/address)))
      ip address add 10.76.0.2/24 dev $name && ip link set $name up
      """
          .formatted(STOCK_MAC);

  /// More than the queries that a transparent front-end sends on the kernel's NIC in a round.
  private static final long QUERY_BYTES_MAX = 100_000;

  private static final int UPLINK_FLOWS = 12;

  /// Longer than a member's hold time, and long enough that its next loss is not flapping.
  private static final Duration MEMBERS_SETTLE = Duration.ofSeconds(3);

  /// A process that was stopped first runs its overdue timers, and logs that it was late.
  private static final Duration CATCH_UP = Duration.ofSeconds(2);

  private final SsiOptions options;
  private final PrintStream out;
  private final Comparison comparison;

  SsiBench(SsiOptions options, PrintStream out) {
    this.options = options;
    this.out = out;
    this.comparison = new Comparison("ssi", options.turns(), out);
  }

  /// Runs it.
  ///
  /// @return the exit code
  int run() throws IOException {
    List<Setup> setups = new ArrayList<>();
    if (options.parts().contains(Part.START) || options.parts().contains(Part.STEADY)) {
      options.processors().forEach(count -> setups.add(testbed -> drivers(testbed, count)));
    }
    if (options.parts().contains(Part.KERNEL)) {
      setups.add(this::kernelMember);
    }
    if (options.parts().contains(Part.UPLINKS)) {
      setups.add(this::uplinks);
    }
    if (options.parts().contains(Part.WAYS)) {
      setups.addAll(List.of(this::noAddedDevice, this::oneAddedDevice, this::deviceForEachNic));
    }
    if (options.parts().contains(Part.TRANSPARENT)) {
      setups.add(this::modes);
    }
    return comparison.run(setups);
  }

  /// Starts one host, and a guest with a device for `ssi0` and one for the stock driver.
  private static FrontEndVm twoDevices(
      Testbed testbed, int processors, Function<Machine, FrontEndVm.Definition> define) {
    DefaultCluster cluster = DefaultCluster.startFirstHost(testbed, Topology.ONE_NIC);
    return withStockDevice(testbed, cluster, processors, define);
  }

  private static FrontEndVm withStockDevice(
      Testbed testbed,
      DefaultCluster cluster,
      int processors,
      Function<Machine, FrontEndVm.Definition> define) {
    Machine host = cluster.alpha();
    cluster.lan().address(STOCK_PEER + "/24");
    Iperf.serve(testbed, cluster.lan().namespace());
    host.run("braid guests add stock socket=" + STOCK_SOCKET + " bond=all");
    FrontEndVm.Definition definition = define.apply(host).ignore(STOCK_MAC);
    definition
        .machine()
        .processors(processors)
        .kernelWord("iommu=pt")
        .nic(new Nic.VhostUser(host.file(STOCK_SOCKET), STOCK_MAC));
    return definition.start(testbed);
  }

  private static String describe(int processors) {
    return processors == 1 ? "1 processor" : processors + " processors";
  }

  /// Braid's driver beside the kernel's.
  private List<Match> drivers(Testbed testbed, int processors) {
    FrontEndVm frontEnd = twoDevices(testbed, processors, FrontEndVm::define);
    Guest vm = frontEnd.vm();
    String guest = describe(processors);
    List<Entrant> sides =
        List.of(
            new Entrant("Braid's driver", () -> eachWay(vm, Topology.GATEWAY)),
            new Entrant("virtio_net, iommu=pt", () -> eachWay(vm, STOCK_PEER)));

    List<StartRates.Rates> early = List.of();
    if (options.parts().contains(Part.START)) {
      early = StartRates.measure(frontEnd, out);
    } else {
      frontEnd.connect(Topology.GUEST);
    }
    vm.check(STOCK_SET_UP);
    if (options.parts().contains(Part.STEADY)) {
      warmUp(sides.getFirst().measure());
    }
    compareStart(guest, sides, early);
    return options.parts().contains(Part.STEADY)
        ? List.of(new Match(tasks(guest + ", steady", "at least 0.8"), sides, false))
        : List.of();
  }

  /// The kernel's driver below an offloaded `ssi0`, beside the same driver alone.
  private List<Match> kernelMember(Testbed testbed) {
    int processors = options.processors().getLast();
    FrontEndVm frontEnd = twoDevices(testbed, processors, FrontEndVm::defineWithoutIommu);
    Guest vm = frontEnd.vm();
    frontEnd.connect(Topology.GUEST);
    vm.check(STOCK_SET_UP);
    List<Entrant> sides =
        List.of(
            new Entrant("ssi0, offloaded", () -> eachWay(vm, Topology.GATEWAY)),
            new Entrant("virtio_net", () -> eachWay(vm, STOCK_PEER)));
    // The frames do not pass the JVM, so it needs no warm-up.
    return List.of(
        new Match(tasks(describe(processors) + ", no IOMMU", "at least 0.95"), sides, false));
  }

  /// The only possible cost is the running process, so that is stopped during the peer's turn.
  private List<Match> noAddedDevice(Testbed testbed) {
    FrontEndVm frontEnd =
        twoDevices(testbed, options.processors().getLast(), FrontEndVm::defineWithoutAddedDevice);
    Guest vm = frontEnd.vm();
    frontEnd.connect(Topology.GUEST);
    vm.check(STOCK_SET_UP);
    warmUp(() -> eachWay(vm, Topology.GATEWAY));
    return way(
        "no added device",
        () -> eachWay(vm, Topology.GATEWAY),
        () -> {
          vm.check("kill -STOP $(pidof java)");
          double[] rates = eachWay(vm, STOCK_PEER);
          vm.check("kill -CONT $(pidof java)");
          Deadline.pause(CATCH_UP);
          return rates;
        });
  }

  private List<Match> oneAddedDevice(Testbed testbed) {
    DefaultCluster cluster = DefaultCluster.startFirstHost(testbed, Topology.ONE_NIC);
    return addedDevices("one added device", testbed, cluster, "--transparent");
  }

  private List<Match> deviceForEachNic(Testbed testbed) {
    DefaultCluster cluster = DefaultCluster.start(testbed, Topology.CLUSTER_SWITCH);
    return addedDevices("three added devices", testbed, cluster, "--transparent", "--per-nic");
  }

  private List<Match> addedDevices(
      String name, Testbed testbed, DefaultCluster cluster, String... layout) {
    FrontEndVm frontEnd =
        withStockDevice(
            testbed,
            cluster,
            options.processors().getLast(),
            host -> FrontEndVm.define(host, layout));
    frontEnd.connect(Topology.GUEST);
    frontEnd.vm().check(STOCK_SET_UP);
    warmUp(() -> onOurDriver(frontEnd));
    return way(name, () -> onOurDriver(frontEnd), () -> eachWay(frontEnd.vm(), STOCK_PEER));
  }

  private static List<Match> way(String name, Supplier<double[]> ours, Supplier<double[]> stock) {
    List<Entrant> sides =
        List.of(new Entrant("transparent", ours), new Entrant("virtio_net", stock));
    return List.of(new Match(tasks(name, ""), sides, false));
  }

  /// The transparent mode beside the mode in which `ssi0` replaces the NIC.
  private List<Match> modes(Testbed testbed) {
    FrontEndModes modes = new FrontEndModes(testbed);
    List<Entrant> sides =
        List.of(
            new Entrant("with --transparent", () -> onOurDriver(modes.transparent())),
            new Entrant("without", () -> eachWay(modes.replacing(), Topology.GATEWAY)));
    BiConsumer<String, List<Double>> add =
        (task, seconds) -> {
          out.println(task + ": " + seconds + " s");
          comparison.once(new Task(task, "s", ""), sides, seconds);
        };
    add.accept("from the launch to the first ping", modes.start());
    for (int round = 0; round < options.turns().rounds(); round++) {
      add.accept("pause when stopped for " + FrontEndModes.HANG_SECONDS + " s", modes.hang());
      add.accept("pause when killed", modes.restart("KILL"));
      add.accept("pause when restarted, as by an upgrade", modes.restart("TERM"));
    }
    sides.forEach(side -> warmUp(side.measure()));
    return List.of(new Match(tasks("steady", "at least 0.9"), sides, false));
  }

  /// Rates of 0 drop the round, because the kernel's NIC would flatter it.
  private double[] onOurDriver(FrontEndVm guest) {
    guest.awaitCarrying();
    long before = guest.kernelBytes();
    double[] rates = eachWay(guest.vm(), Topology.GATEWAY);
    return guest.kernelBytes() - before < QUERY_BYTES_MAX ? rates : new double[rates.length];
  }

  private void compareStart(String guest, List<Entrant> sides, List<StartRates.Rates> early) {
    if (early.isEmpty()) {
      return;
    }
    double[] _ = sides.getLast().measure().get(); // fills the node's IOTLB
    double[] stock = sides.getLast().measure().get();
    for (StartRates.Rates rates : early) {
      List<Task> tasks = tasks(guest + ", " + rates.moment(), "at least 0.4");
      comparison.once(tasks.getFirst(), sides, List.of(rates.fromGuest(), stock[0]));
      comparison.once(tasks.getLast(), sides, List.of(rates.toGuest(), stock[1]));
    }
  }

  private static List<Task> tasks(String when, String goal) {
    return List.of(
        new Task(when + ", TCP from the guest", "Mbit/s", goal),
        new Task(when + ", TCP to the guest", "Mbit/s", goal));
  }

  private double[] eachWay(Guest vm, String peer) {
    return new double[] {
      Iperf.whole(vm, peer, options.seconds(), false).total(),
      Iperf.whole(vm, peer, options.seconds(), true).total()
    };
  }

  private void warmUp(Supplier<?> traffic) {
    Deadline end = Deadline.in(Duration.ofSeconds(options.warmUpSeconds()));
    while (!end.passed()) {
      Object _ = traffic.get();
    }
  }

  /// Three hosts, and a guest that has a device for each of their NICs and balances between them.
  private List<Match> uplinks(Testbed testbed) {
    DefaultCluster cluster = DefaultCluster.startFirstHost(testbed, Topology.CLUSTER_SWITCH);
    cluster.joinOthers();
    for (Machine host : cluster.hosts()) {
      host.run(
          "tc qdisc add dev %s root tbf rate %dmbit burst 64kb latency 25ms"
              .formatted(cluster.topology().lanNic(), options.uplinkMbit()));
    }
    Iperf.serve(testbed, cluster.lan().namespace());
    FrontEndVm.Definition definition =
        FrontEndVm.define(cluster.alpha(), "--per-nic").mode("balance-tlb");
    definition.machine().processors(options.processors().getLast());
    FrontEndVm frontEnd = definition.start(testbed);
    frontEnd.connect(Topology.GUEST);
    Entrant three = Entrant.of("three uplinks", () -> flows(cluster, frontEnd.vm(), true));
    Entrant one = Entrant.of("one uplink", () -> flows(cluster, frontEnd.vm(), false));
    // A limited uplink makes TCP send small frames, and few of them, so the JIT needs all the time.
    warmUp(() -> flows(frontEnd.vm()));
    String task =
        "uplinks of %d Mbit/s, %d TCP flows from the guest"
            .formatted(options.uplinkMbit(), UPLINK_FLOWS);
    // One uplink is limited by its token bucket in every state of the machine, so a change of the
    // state between the two sides does not distort their ratio.
    return List.of(
        new Match(List.of(new Task(task, "Mbit/s", "at least 2.7")), List.of(three, one), false));
  }

  /// @param all false pulls the other hosts' cables
  private double flows(DefaultCluster cluster, Guest vm, boolean all) {
    for (Machine host : cluster.others()) {
      if (all) {
        cluster.lan().plug(Topology.port(host));
      } else {
        cluster.lan().unplug(Topology.port(host));
      }
    }
    Deadline.pause(MEMBERS_SETTLE);
    return flows(vm);
  }

  private double flows(Guest vm) {
    return Iperf.run(vm, Topology.GATEWAY, UPLINK_FLOWS, options.seconds(), false).total();
  }
}
