package braid.vm.demo;

import static braid.vm.demo.PoolingVerdict.LEAST_SHARE;

import braid.vm.Job;
import braid.vm.cluster.ClusterGuest;
import braid.vm.cluster.TestCluster;
import braid.vm.measure.ResultFile;
import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Collections;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// The step of the demo `ssi` in which the guest's own bond pools the hosts' NICs. The ports are
/// slow enough for an emulated guest to fill them. It waits for a [PoolingVerdict].
final class SsiPooling {
  /// As the manual teaches it.
  static final String COMMAND = "braid bond set ssi mode=balance-alb";

  private static final String UNDO = "braid bond set ssi mode=active-backup";
  private static final int PORT_MEGABITS = 2;
  private static final int UPLOADS = 9;
  private static final Duration WINDOW = Duration.ofSeconds(5);
  private static final Duration SHORT_WINDOW = Duration.ofSeconds(2);

  /// Less than this is no upload, but beacons and probes.
  private static final double BUSY_MEGABITS = 0.3;

  private final TestCluster cluster;
  private final ClusterGuest guest;
  private final FailoverLog log;
  private final OperatingSystemMXBean machine =
      ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
  private PoolingVerdict verdict = PoolingVerdict.OPEN;

  /// The processors' load in the last whole window, from 0 to 1.
  private double processorLoad = -1;

  private long loadReadAt;

  SsiPooling(TestCluster cluster, ClusterGuest guest, FailoverLog log) {
    this.cluster = cluster;
    this.guest = guest;
    this.log = log;
  }

  /// Runs it, and leaves the ports idle and without a limit, and the bond in its former mode.
  ///
  /// @return the rates, for JSON
  /// @throws braid.vm.TestbedException if there is no verdict in three minutes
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
    await("a first use of all ports", Duration.ofSeconds(1), PoolingVerdict::spread);
    // A sender that has not filled its one port may become faster without any pooling.
    double onePort = Math.max(alone.total(), PORT_MEGABITS);
    PortMeter.Rates pooled = awaitVerdict(onePort);
    if (verdict == PoolingVerdict.DOUBLED) {
      // That window has only just reached the mark, and began while the rate was still rising.
      pooled = awaitVerdict(onePort);
    }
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
        .put("doubled", verdict == PoolingVerdict.DOUBLED)
        .put("least_share", ResultFile.number(pooled.leastShare()));
  }

  private PortMeter.Rates awaitVerdict(double onePort) {
    long began = System.nanoTime();
    loadReadAt = began;
    // Each call returns the load since the one before.
    machine.getCpuLoad();
    return await(
        "twice the rate of one port, with a tenth of the bytes on each",
        WINDOW,
        rates -> {
          long now = System.nanoTime();
          if (now - loadReadAt >= WINDOW.toNanos()) {
            loadReadAt = now;
            processorLoad = machine.getCpuLoad();
          }
          verdict = PoolingVerdict.of(rates, onePort, Duration.ofNanos(now - began), processorLoad);
          return verdict != PoolingVerdict.OPEN;
        });
  }

  /// Why [#run] has not shown the gain; empty if it has.
  String shortfall() {
    return verdict == PoolingVerdict.DOUBLED
        ? ""
        : String.format(
            Locale.ROOT,
            "Pooling used all three ports, but did not reach twice the rate of one: this machine's"
                + " processors were %.0f %% busy.%n",
            100 * processorLoad);
  }

  private static boolean busy(PortMeter.Rates rates) {
    return rates.total() >= BUSY_MEGABITS;
  }

  private static boolean onOnePort(PortMeter.Rates rates) {
    return busy(rates) && Collections.max(rates.megabits()) >= (1 - LEAST_SHARE) * rates.total();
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
