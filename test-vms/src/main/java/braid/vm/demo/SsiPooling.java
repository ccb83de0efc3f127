package braid.vm.demo;

import braid.vm.Job;
import braid.vm.cluster.ClusterGuest;
import braid.vm.cluster.TestCluster;
import braid.vm.measure.ResultFile;
import java.time.Duration;
import java.util.Collections;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// The step of the demo `ssi` in which the guest's own bond pools the hosts' NICs. The ports are
/// slow enough for an emulated guest to fill them. Only the spread of the bytes is judged, because
/// the rates depend on the machine.
final class SsiPooling {
  /// As the manual teaches it.
  static final String COMMAND = "braid bond set ssi mode=balance-alb";

  private static final String UNDO = "braid bond set ssi mode=active-backup";
  private static final int PORT_MEGABITS = 2;
  private static final int UPLOADS = 9;
  private static final double LEAST_SHARE = 0.1;
  private static final Duration WINDOW = Duration.ofSeconds(5);
  private static final Duration SHORT_WINDOW = Duration.ofSeconds(2);

  /// Less than this is no upload, but beacons and probes.
  private static final double BUSY_MEGABITS = 0.3;

  /// The probes alone give a port about half of this, which must not count as its share.
  private static final double USED_MEGABITS = 0.2;

  private final TestCluster cluster;
  private final ClusterGuest guest;
  private final FailoverLog log;

  SsiPooling(TestCluster cluster, ClusterGuest guest, FailoverLog log) {
    this.cluster = cluster;
    this.guest = guest;
    this.log = log;
  }

  /// Runs it, and leaves the ports idle and without a limit, and the bond in its former mode.
  ///
  /// @return the rates, for JSON
  /// @throws braid.vm.TestbedException if the uploads do not spread over all ports
  ObjectNode run() {
    cluster.limitPorts(PORT_MEGABITS);
    log.say(
        "pooling",
        "each port is limited to %d Mbit/s, and the guest starts %d uploads"
            .formatted(PORT_MEGABITS, UPLOADS));
    String iperf =
        "iperf3 -t 3600 -i 0 -l 8k -w 32k -P " + UPLOADS + " -c " + cluster.gateway().address();
    Job uploads = guest.start(iperf.split(" ", -1));
    await("the uploads to begin", Duration.ofMillis(500), SsiPooling::busy);
    PortMeter.Rates alone = await("the uploads on one port", SHORT_WINDOW, SsiPooling::onOnePort);
    log.say("pooling", describe(alone));

    log.say("guest#", COMMAND);
    // The engine has priority in the guest, and on a busy machine leaves a command no time.
    uploads.signal("STOP");
    SsiDemo.ask(cluster, guest, COMMAND, _ -> true);
    uploads.signal("CONT");
    await("a first use of all ports", Duration.ofSeconds(1), SsiPooling::spread);
    PortMeter.Rates pooled = await("a tenth of the bytes on each port", WINDOW, SsiPooling::spread);
    double gain = pooled.total() / alone.total();
    log.say(
        "pooling", String.format(Locale.ROOT, "%s, or %.1f times as much", describe(pooled), gain));

    uploads.close();
    cluster.limitPorts(0);
    uploads.awaitExit(Duration.ofMinutes(3));
    await("idle ports", Duration.ofMillis(500), rates -> !busy(rates));
    log.say("pooling", "the uploads have ended, and the limit is lifted");
    // Each fault is to hit the one NIC that carries all traffic.
    log.say("guest#", UNDO);
    SsiDemo.ask(cluster, guest, UNDO, _ -> true);
    return JsonNodeFactory.instance
        .objectNode()
        .put("port_mbit", PORT_MEGABITS)
        .put("before_mbit", ResultFile.number(alone.total()))
        .put("pooled_mbit", ResultFile.number(pooled.total()))
        .put("gain", ResultFile.number(gain))
        .put("least_share", ResultFile.number(pooled.leastShare()));
  }

  private static boolean busy(PortMeter.Rates rates) {
    return rates.total() >= BUSY_MEGABITS;
  }

  private static boolean onOnePort(PortMeter.Rates rates) {
    return busy(rates) && Collections.max(rates.megabits()) >= (1 - LEAST_SHARE) * rates.total();
  }

  private static boolean spread(PortMeter.Rates rates) {
    return Collections.min(rates.megabits()) >= USED_MEGABITS && rates.leastShare() >= LEAST_SHARE;
  }

  private PortMeter.Rates await(String what, Duration window, Predicate<PortMeter.Rates> wanted) {
    PortMeter meter = new PortMeter(cluster.hosts(), window);
    cluster.await(what, () -> meter.read() && wanted.test(meter.rates()));
    return meter.rates();
  }

  private String describe(PortMeter.Rates rates) {
    return IntStream.range(0, cluster.hosts().size())
        .mapToObj(i ->
            String.format(Locale.ROOT, "%s %.1f", cluster.hosts().get(i), rates.megabits().get(i)))
        .collect(
            Collectors.joining(
                " + ", "", String.format(Locale.ROOT, " = %.1f Mbit/s", rates.total())));
  }
}
