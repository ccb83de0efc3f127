package braid.bench;

import braid.vm.Deadline;
import braid.vm.Namespace;
import braid.vm.Testbed;
import braid.vm.wiring.Machine;
import braid.vm.wiring.Topology;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/// What is left for a guest while another saturates a shaped link with eight TCP streams.
final class FairnessBench {
  private final TurnOptions options;
  private final PrintStream out;
  private final ResultTable table = new ResultTable();

  FairnessBench(TurnOptions options, PrintStream out) {
    this.options = options;
    this.out = out;
  }

  int run() throws IOException {
    try (Testbed testbed = Testbed.open(Path.of("target", "bench-fairness-logs"))) {
      PathRig rig = new PathRig(testbed, 1);
      Machine alpha = rig.cluster().alpha();
      Machine beta = rig.cluster().beta();
      PathClient busy = rig.tapGuest(alpha);
      PathClient quiet = rig.tapGuest(alpha);
      PathClient lenders = rig.tapGuest(beta);
      PathPeers bridge = PathPeers.bridge(testbed);
      measure("Linux bridge", bridge.host(), "eth0", bridge.bridgedGuest(), bridge.bridgedGuest());
      rig.use(false);
      measure("own NIC", alpha.network(), "eth0", busy, quiet);
      rig.use(true);
      measure("remote NIC", beta.network(), "eth0", busy, quiet);
      measure("the lender's own guest", beta.network(), "eth0", busy, lenders);
      measure("link between the nodes", alpha.network(), "eth1", busy, quiet);
    }
    try (Testbed testbed = Testbed.open(Path.of("target", "bench-fairness-bridge-logs"))) {
      PathRig rig = new PathRig(testbed, Topology.BRIDGE, 1);
      Machine alpha = rig.cluster().alpha();
      rig.use(false);
      measure(
          "own NIC, in a bridge",
          alpha.network(),
          "eth0",
          rig.tapGuest(alpha),
          rig.tapGuest(alpha));
    }
    table.report("fairness", out, options.json());
    return 0;
  }

  private void measure(String row, Namespace host, String link, PathClient busy, PathClient quiet) {
    int seconds = (int) Math.ceil(options.seconds());
    busy.transfer(seconds, "-P 8"); // warms up
    ShapedLink.sender(host, link, 1000, 50);
    for (int round = 0; round < options.rounds(); round++) {
      table.add(row, "idle ping p99, ms", quiet.ping(seconds, 0.99) / 1000);
      CompletableFuture<PathClient.Transfer> load = busy.start(2 * seconds + 1, "-P 8");
      Deadline.pause(Duration.ofMillis(700));
      table.add(row, "loaded ping p99, ms", quiet.ping(seconds, 0.99) / 1000);
      PathClient.Transfer share = quiet.transfer(seconds, "-P 1");
      PathClient.Transfer rest = load.join();
      table.add(row, "its one stream, Gbit/s", share.gigabitsPerSecond());
      table.add(
          row, "both guests, Gbit/s", 8 * (share.gigabytes() + rest.gigabytes()) / rest.seconds());
    }
    host.run("tc", "qdisc", "delete", "dev", link, "root");
  }
}
