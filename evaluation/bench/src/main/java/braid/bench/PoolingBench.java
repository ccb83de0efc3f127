package braid.bench;

import braid.vm.Lan;
import braid.vm.Namespace;
import braid.vm.Testbed;
import braid.vm.wiring.DefaultCluster;
import braid.vm.wiring.Machine;
import braid.vm.wiring.Topology;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// What a guest gains when its bond pools the LAN ports of three hosts. The peer is a guest on a
/// Linux bridge with one such port.
final class PoolingBench {
  /// A LAN host sends to the guest through one port, so it takes several to fill all ports.
  private static final int LAN_HOSTS = 6;

  private static final int FIRST_SECONDS = 12;
  private static final String OUT = "-Z -C cubic -P 2";
  private static final String IN = OUT + " -R";
  private static final String POOLED = "three pooled ports";
  private static final String SINGLE = "one port";

  /// Both guests, each with a client for every host of its LAN.
  private record Rig(
      DefaultCluster cluster, PathPeers bridge, List<PathClient> pooled, List<PathClient> single) {
    void portRate(int mbps) {
      for (Machine host : cluster.hosts()) {
        ShapedLink.cable(
            host.network(), "eth0", cluster.lan().namespace(), Topology.port(host), mbps);
      }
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
    for (int round = 1; round <= options.rounds(); round++) {
      try (Testbed testbed = Testbed.open(Path.of("target", "bench-pooling-logs"))) {
        Rig rig = start(testbed);
        rig.portRate(1000);
        String row = "1 Gbit/s ports, a new cluster's first " + FIRST_SECONDS + " s, out";
        table.add(row, POOLED, gigabitsPerSecond(rig.pooled, FIRST_SECONDS, OUT));
        table.add(row, SINGLE, gigabitsPerSecond(rig.single, FIRST_SECONDS, OUT));
        if (round == options.rounds()) {
          steady(rig, "1 Gbit/s ports");
          rig.portRate(2500);
          steady(rig, "2.5 Gbit/s ports");
        }
      }
    }
    table.report("pooling", out, options.json());
    return 0;
  }

  private static Rig start(Testbed testbed) {
    PathRig hosts = new PathRig(testbed, Topology.CLUSTER_SWITCH, 1);
    DefaultCluster cluster = hosts.cluster();
    Namespace guest = hosts.bridgedTapGuest(cluster.alpha()).guest();
    String _ = cluster.alpha().run("braid bond set all mode=balance-alb --save");
    PathPeers bridge = PathPeers.bridge(testbed);
    return new Rig(
        cluster,
        bridge,
        lanHosts(testbed, "pooled", guest, cluster.lan()),
        lanHosts(testbed, "single", bridge.bridgedGuest().guest(), bridge.lan()));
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

  private void steady(Rig rig, String ports) {
    for (String direction : List.of(OUT, IN)) {
      String row = ports + (direction.equals(OUT) ? ", out" : ", in");
      double _ = gigabitsPerSecond(rig.pooled, FIRST_SECONDS, direction);
      for (int round = 0; round < options.rounds(); round++) {
        table.add(row, POOLED, gigabitsPerSecond(rig.pooled, seconds, direction));
        table.add(row, SINGLE, gigabitsPerSecond(rig.single, seconds, direction));
      }
    }
  }

  /// The clients do not start at the same instant, so the sum of their own rates could exceed the
  /// ports'. All bytes are therefore divided by the time from the first start to the last end.
  private static double gigabitsPerSecond(List<PathClient> clients, int seconds, String direction) {
    long start = System.nanoTime();
    List<CompletableFuture<PathClient.Transfer>> running =
        clients.stream().map(client -> client.start(seconds, direction)).toList();
    double bytes = running.stream().mapToDouble(each -> each.join().bytes()).sum();
    return 8 * bytes / (System.nanoTime() - start);
  }
}
