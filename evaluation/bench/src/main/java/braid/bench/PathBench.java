package braid.bench;

import braid.vm.Testbed;
import braid.vm.wiring.Machine;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/// The whole path from a guest to the LAN, in turn with the [PathPeers].
final class PathBench {
  static final String USAGE =
      """
      usage: bench path|gigabit|pooling|workers|fairness [--json FILE] [--rounds N] [--seconds S]
        path      TCP, small UDP and pings of a tap and a vhost-user guest, through the own and
                  another node's NIC; beside a Linux bridge, Open vSwitch, VXLAN and wireguard-go.
        gigabit   A CUBIC stream and pings through another node's NIC, beside VXLAN, where the link
                  between the hosts has 1 Gbit/s; with the fabric on the worker and on io_uring.
        pooling   TCP through three hosts' ports of 1 and 2.5 Gbit/s, beside a bridge with one port;
                  and short requests on ports of 100 Mbit/s, also in mode balance-tlb.
        workers   The workers' processor time for a gigabyte of 256 flows, with 1, 2 and 4 of them.
        fairness  Delay and shares on a link of 1 Gbit/s that a guest saturates, beside a bridge.
        N rounds of S seconds for each figure (default 3 and 2).
      """;

  private static final int UDP_BYTES = 64;

  private record Load(String name, String options) {}

  private static final Load UDP = new Load("UDP out", "-u -b 0 -l " + UDP_BYTES);
  private static final List<Load> LOADS =
      List.of(
          new Load("1 stream out", "-P 1"),
          new Load("1 stream in", "-R"),
          new Load("8 streams out", "-P 8"),
          new Load("8 streams in", "-P 8 -R"),
          UDP);

  private record Way(String name, PathClient client) {}

  private final TurnOptions options;
  private final PrintStream out;
  private final int seconds;
  private final ResultTable table = new ResultTable();

  /// Processors that are busy without traffic, mostly with the paths that wait for their turn.
  private double idleLoad;

  PathBench(TurnOptions options, PrintStream out) {
    this.options = options;
    this.out = out;
    this.seconds = (int) Math.ceil(options.seconds());
  }

  int run() throws IOException {
    try (Testbed testbed = Testbed.open(Path.of("target", "bench-path-logs"))) {
      PathRig rig = new PathRig(testbed, 1);
      PathClient tap = rig.tapGuest(rig.cluster().alpha());
      PathClient vhost = rig.vhostGuest();
      // On the first host, the other guests' streams would end its offload for some seconds.
      Machine alone = rig.cluster().beta();
      List<Way> own =
          List.of(
              new Way("Linux bridge", PathPeers.bridge(testbed).bridgedGuest()),
              new Way("tap, offloaded", rig.bridgedTapGuest(alone)),
              new Way("tap, own NIC", tap),
              new Way("vhost-user, own NIC", vhost),
              new Way("Open vSwitch", PathPeers.openVswitch(testbed)));
      List<Way> remote =
          List.of(
              new Way("VXLAN", PathPeers.vxlan(testbed, 0)),
              new Way("tap, remote NIC", tap),
              new Way("vhost-user, remote NIC", vhost),
              new Way("wireguard-go", PathPeers.wireGuard(testbed)));
      for (List<Way> ways : List.of(own, remote)) {
        rig.use(ways.equals(remote));
        for (PathClient cold : List.of(tap, vhost)) {
          cold.transfer(options.rounds() * seconds, "--bidir");
        }
        compare(ways);
        if (ways.equals(own)) {
          PathRig.requireOffloaded(alone);
        }
      }
    }
    table.report("path", out, options.json());
    return 0;
  }

  private void compare(List<Way> ways) throws IOException {
    for (int round = 0; round < options.rounds(); round++) {
      double before = busySeconds();
      ways.forEach(way -> table.add("ping, µs", way.name, way.client.ping(1, 0.5)));
      idleLoad = (busySeconds() - before) / ways.size();
      for (Way way : ways) {
        CompletableFuture<PathClient.Transfer> load = way.client.start(1, "-P 1");
        table.add("ping beside a stream, µs", way.name, way.client.ping(1, 0.5));
        load.join();
      }
      for (Load load : LOADS) {
        for (Way way : ways) {
          measure(way, load);
        }
      }
    }
  }

  private void measure(Way way, Load load) throws IOException {
    double before = busySeconds();
    PathClient.Transfer got = way.client.transfer(seconds, load.options);
    double cost = (busySeconds() - before - idleLoad * got.seconds()) / got.gigabytes();
    if (load.equals(UDP)) {
      table.add(load.name + ", kpps", way.name, got.bytes() / UDP_BYTES / got.seconds() / 1000);
    } else {
      table.add(load.name + ", Gbit/s", way.name, got.gigabitsPerSecond());
    }
    table.add(load.name + ", CPU s/GB", way.name, cost);
  }

  /// Of the whole machine, because the kernel's paths run in their users' processes: the columns
  /// user, nice, system, irq and softirq of proc_stat(5).
  private static double busySeconds() throws IOException {
    String[] ticks = Files.readAllLines(Path.of("/proc/stat")).getFirst().split(" +", -1);
    return IntStream.of(1, 2, 3, 6, 7).mapToLong(column -> Long.parseLong(ticks[column])).sum()
        / 100.0;
  }
}
