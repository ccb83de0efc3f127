package braid.bench;

import braid.vm.Deadline;
import braid.vm.Testbed;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// A remote NIC beside VXLAN, where the link between the hosts has 1 Gbit/s. The senders use CUBIC,
/// which fills every queue until it drops.
///
/// The fabric has two usual transports, so each gets a cluster of its own.
final class GigabitBench {
  private static final int MBPS = 1000;
  private static final int WARM_UP_SECONDS = 20;

  /// The pings begin after the stream's slow start, and end before the stream does.
  private static final Duration SLOW_START = Duration.ofMillis(900);

  private record Way(String name, PathClient client) {}

  private final TurnOptions options;
  private final PrintStream out;
  private final ResultTable table = new ResultTable();

  GigabitBench(TurnOptions options, PrintStream out) {
    this.options = options;
    this.out = out;
  }

  int run() throws IOException {
    Path logs = Path.of("target", "bench-gigabit-logs");
    try (Testbed first = Testbed.open(logs.resolve("worker"));
        Testbed second = Testbed.open(logs.resolve("io_uring"))) {
      List<Way> ways =
          List.of(
              new Way("VXLAN", PathPeers.vxlan(first, MBPS)),
              new Way("tap, remote NIC", remoteNic(first, "worker")),
              new Way("tap, remote NIC, io_uring", remoteNic(second, "io_uring")));
      for (int round = 0; round < options.rounds(); round++) {
        ways.forEach(way -> measure(way, "out", "-C cubic"));
        ways.forEach(way -> measure(way, "in", "-C cubic -R"));
      }
    }
    table.report("gigabit", out, options.json());
    return 0;
  }

  /// Returns a guest that uses the other host's NIC, after a warm-up.
  private static PathClient remoteNic(Testbed testbed, String transport) {
    PathRig rig = new PathRig(testbed, 1);
    rig.useTransport(transport);
    PathClient tap = rig.tapGuest(rig.cluster().alpha());
    ShapedLink.cable(
        rig.cluster().alpha().network(), "eth1", rig.cluster().beta().network(), "eth1", MBPS);
    rig.use(true);
    tap.transfer(WARM_UP_SECONDS, "--bidir");
    return tap;
  }

  private void measure(Way way, String direction, String iperfOptions) {
    int seconds = (int) Math.ceil(options.seconds());
    CompletableFuture<PathClient.Transfer> stream = way.client.start(seconds + 1, iperfOptions);
    Deadline.pause(SLOW_START);
    double micros = way.client.ping(seconds, 0.5);
    table.add("1 stream " + direction + ", Gbit/s", way.name, stream.join().gigabitsPerSecond());
    table.add("ping beside a stream " + direction + ", ms", way.name, micros / 1000);
  }
}
