package braid.bench;

import braid.vm.Child;
import braid.vm.Deadline;
import braid.vm.JavaProcess;
import braid.vm.Lan;
import braid.vm.Namespace;
import braid.vm.Testbed;
import braid.vm.TestbedException;
import braid.vm.wiring.DefaultCluster;
import braid.vm.wiring.Topology;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;

/// What a guest behind our driver and device gains when its node pools the LAN ports of three hosts.
/// The peer is a guest on a Linux bridge with one such port.
final class PoolingBench {
  /// The README's figure names this speed.
  private static final int SECOND_LINK_MBPS = 10_000;

  /// A LAN host sends to the guest through one port, so it takes several to fill all ports.
  private static final int LAN_HOSTS = 6;

  /// For each direction. The nodes compile during their first minute of traffic.
  private static final int WARM_UP_SECONDS = 30;

  /// Code that is not yet compiled gains nothing on faster ports, so the bond would not borrow, and
  /// the lenders would stay cold.
  private static final int WARM_UP_MBPS = 300;

  /// The time in which the streams start and the bond borrows. It is not measured.
  private static final int START_SECONDS = 2;

  private static final String POOLED = "three pooled ports";
  private static final String SINGLE = "one port";

  /// @param counter of the switch's ports
  private record Direction(String name, String iperfOptions, String counter) {}

  private static final Direction OUT = new Direction("out", "-Z -C cubic -P 2", "rx_bytes");
  private static final List<Direction> DIRECTIONS =
      List.of(OUT, new Direction("in", "-Z -C cubic -P 2 -R", "tx_bytes"));

  /// A further address of each guest, at which it answers short requests.
  private static final String SERVER = "10.77.0.49";

  private static final Pattern READY = Pattern.compile("ready");

  /// A guest with a client for every host of its LAN.
  ///
  /// @param ports those of the LAN's switch that lead to the guest
  private record Way(List<PathClient> clients, Lan lan, List<String> ports) {
    /// The streams do not start at the same instant, so the sum of their own rates could exceed the
    /// ports'. The ports' counters are therefore read while all streams run.
    double gigabitsPerSecond(int seconds, Direction direction) {
      List<CompletableFuture<PathClient.Transfer>> running =
          clients.stream()
              .map(client -> client.start(START_SECONDS + seconds + 1, direction.iperfOptions))
              .toList();
      double rate = portRate(seconds, direction);
      running.forEach(CompletableFuture::join);
      return rate;
    }

    void serveRequests(Testbed testbed) {
      Namespace guest = clients.getFirst().guest();
      guest.address("lo", SERVER + "/32");
      shortRequests(testbed, guest, "serve");
    }

    /// The guest's rate in Gbit/s while it answers short requests.
    double requestRate(Testbed testbed, int seconds) {
      try (Child fetching = shortRequests(testbed, lan.namespace(), "fetch")) {
        double rate = portRate(seconds, OUT);
        if (!fetching.alive()) {
          throw new TestbedException("a short request has failed; see " + fetching.log());
        }
        return rate;
      }
    }

    private static Child shortRequests(Testbed testbed, Namespace where, String role) {
      List<String> line = JavaProcess.line(ShortRequests.class, List.of("-Xmx64m"), role, SERVER);
      Child child = testbed.start(role + "-" + where.name(), where, line);
      child.console().await(READY, Duration.ofMinutes(1));
      return child;
    }

    private double portRate(int seconds, Direction direction) {
      Deadline.pause(Duration.ofSeconds(START_SECONDS));
      long start = System.nanoTime();
      long before = bytes(direction);
      Deadline.pause(Duration.ofSeconds(seconds));
      return 8.0 * (bytes(direction) - before) / (System.nanoTime() - start);
    }

    private long bytes(Direction direction) {
      List<String> command = new ArrayList<>(List.of("cat"));
      ports.forEach(
          port -> command.add("/sys/class/net/" + port + "/statistics/" + direction.counter));
      String counters = lan.namespace().run(command.toArray(String[]::new));
      return counters.lines().mapToLong(Long::parseLong).sum();
    }
  }

  private record Rig(DefaultCluster cluster, PathPeers bridge, Way pooled, Way single) {
    void portRate(int mbps) {
      ShapedLink.lanCables(cluster, mbps);
      bridge.portRate(mbps);
    }
  }

  private final TurnOptions options;
  private final PrintStream out;
  private final int seconds;
  private final ResultTable table = new ResultTable();

  PoolingBench(TurnOptions options, PrintStream out) {
    this.options = options;
    this.out = out;
    this.seconds = (int) Math.ceil(options.seconds());
  }

  int run() throws IOException {
    try (Testbed testbed = Testbed.open(Path.of("target", "bench-pooling-logs"))) {
      Rig rig = start(testbed);
      rig.portRate(WARM_UP_MBPS);
      for (Direction direction : DIRECTIONS) {
        rig.pooled.gigabitsPerSecond(WARM_UP_SECONDS, direction);
      }
      rig.portRate(1000);
      measure(rig, "1 Gbit/s ports");
      rig.portRate(2500);
      measure(rig, "2.5 Gbit/s ports");
      measureRequests(testbed, rig);
    }
    table.report("pooling", out, options.json());
    return 0;
  }

  private static Rig start(Testbed testbed) {
    PathRig hosts = new PathRig(testbed, Topology.CLUSTER_SWITCH, 1);
    DefaultCluster cluster = hosts.cluster();
    ShapedLink.secondLinks(cluster, SECOND_LINK_MBPS);
    Namespace guest = hosts.vhostGuest().guest();
    cluster.alpha().run("braid bond set all mode=balance-alb --save");
    PathPeers bridge = PathPeers.bridge(testbed);
    return new Rig(
        cluster,
        bridge,
        new Way(
            lanHosts(testbed, "pooled", guest, cluster.lan()),
            cluster.lan(),
            cluster.hosts().stream().map(Topology::port).toList()),
        new Way(
            lanHosts(testbed, "single", bridge.bridgedGuest().guest(), bridge.lan()),
            bridge.lan(),
            List.of(PathPeers.PORT)));
  }

  private static List<PathClient> lanHosts(Testbed testbed, String name, Namespace guest, Lan lan) {
    List<PathClient> clients = new ArrayList<>();
    for (int i = 1; i <= LAN_HOSTS; i++) {
      Namespace host = testbed.namespace(name + i);
      String address = "10.77.0." + (50 + i);
      lan.attach(name + i, host, "eth0");
      host.address("eth0", address + "/24");
      clients.add(PathClient.connect(testbed, guest, host, address, 5300 + i));
    }
    return clients;
  }

  /// Mode balance-tlb always sends through all ports, and so shows what pooling could reach.
  private void measureRequests(Testbed testbed, Rig rig) {
    rig.portRate(ShortRequests.PORT_MBPS);
    rig.pooled.serveRequests(testbed);
    rig.single.serveRequests(testbed);
    for (int round = 0; round < options.rounds(); round++) {
      double single = rig.single.requestRate(testbed, seconds);
      for (String mode : List.of("balance-alb", "balance-tlb")) {
        rig.cluster.alpha().run("braid bond set all mode=" + mode);
        String row = "%d Mbit/s ports, short requests, %s".formatted(ShortRequests.PORT_MBPS, mode);
        table.add(row, POOLED, rig.pooled.requestRate(testbed, seconds));
        table.add(row, SINGLE, single);
      }
    }
  }

  private void measure(Rig rig, String ports) {
    for (Direction direction : DIRECTIONS) {
      String row = ports + ", " + direction.name;
      for (int round = 0; round < options.rounds(); round++) {
        table.add(row, POOLED, rig.pooled.gigabitsPerSecond(seconds, direction));
        table.add(row, SINGLE, rig.single.gigabitsPerSecond(seconds, direction));
      }
    }
  }
}
