package braid.vm.demo;

import braid.vm.Accelerator;
import braid.vm.TestbedException;
import braid.vm.cluster.ClusterGuest;
import braid.vm.cluster.ClusterHost;
import braid.vm.cluster.ClusterWiring;
import braid.vm.cluster.CommandResult;
import braid.vm.cluster.TestCluster;
import braid.vm.measure.Environment;
import braid.vm.measure.ResultFile;
import braid.vm.measure.Traffic;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// The demo `ssi`: a guest with Braid's front-end uses the NICs of three hosts as one interface,
/// pools them ([SsiPooling]), and keeps its TCP connections through the faults of [SsiFaults]. The
/// events and checks are the same with either wiring.
final class SsiDemo {
  /// How much is done.
  ///
  /// @param rounds       how often each fault happens
  /// @param tcpMegabytes least that each TCP connection carries, in millions of bytes
  /// @param perNic       whether the guest has a device for each NIC, so that its own bond decides
  record Extent(int rounds, int tcpMegabytes, boolean perNic) {
    /// The default: each fault once.
    static final Extent SHORT = new Extent(1, 1, true);

    /// The default with `--one-device`.
    static final Extent ONE_DEVICE = new Extent(1, 1, false);
  }

  /// UDP packets a second and kB/s of TCP, each way. An emulated guest whose JVM still compiles
  /// carries little more on a busy host.
  private static final int RATE = 200;

  private final PrintStream out;
  private final Extent extent;
  private final ClusterWiring wiring;
  private final Timeline timeline;

  SsiDemo(PrintStream out, Extent extent, ClusterWiring wiring) {
    this.wiring = wiring;
    this.out = out;
    this.extent = extent;
    this.timeline = new Timeline(out);
  }

  /// Runs it.
  ///
  /// @param logs where the logs go
  /// @return the results, with the fields of the demo `failover`; `ok` says whether all checks hold
  /// @throws braid.vm.TestbedException if the guest does not follow a fault or a repair
  ObjectNode run(Path logs) {
    out.println(wiring.summary());
    timeline.say("hosts", "alpha, beta and gamma form a cluster");
    try (TestCluster cluster = TestCluster.builder().wiring(wiring).logs(logs).start()) {
      timeline.say("hosts", "all three lend their NICs");
      ClusterGuest guest = boot(cluster.host("alpha"));
      FailoverLog log = new FailoverLog(timeline, guest.vm().process().console()::lines);
      log.say("guest", "ssi0 is up at " + guest.address() + ", on Braid's own virtio driver");
      String status = ask(cluster, guest, "braid status", SsiDemo::listsAllNics);
      out.printf("%n%s%n", ("guest# braid status\n" + status).indent(4));
      SsiPooling step = new SsiPooling(cluster, guest, log);
      ObjectNode pooling = extent.perNic ? step.run() : null;
      GuestTraffic traffic = new GuestTraffic(guest, cluster.gateway(), RATE);
      timeline.say("traffic", "a TCP connection and numbered UDP packets, each way");
      SsiFaults faults = new SsiFaults(cluster, log, traffic);
      for (int i = 0; i < extent.rounds; i++) {
        faults.round();
      }
      traffic.awaitBytes(extent.tcpMegabytes * 1_000_000L);
      List<GuestTraffic.Stream> streams = traffic.endTcp();
      Traffic.Reports udp = traffic.endUdp();
      return report(faults.judge(udp), streams, pooling, extent.perNic ? step.shortfall() : "");
    }
  }

  private ClusterGuest boot(ClusterHost alpha) {
    timeline.say(
        "guest",
        "boots on alpha, as 'braid guest-config vm1 --ssi%s' defines it"
            .formatted(extent.perNic ? " --per-nic" : ""));
    return extent.perNic ? alpha.bootFrontEndPerNic() : alpha.bootFrontEnd();
  }

  /// Repeats a command in the guest until it succeeds with the wanted output, which it returns. On
  /// a busy machine a command can give up before the engine answers.
  static String ask(
      TestCluster cluster, ClusterGuest guest, String command, Predicate<String> wanted) {
    AtomicReference<CommandResult> last = new AtomicReference<>(new CommandResult(1, ""));
    try {
      cluster.await(
          "a good answer to '" + command + "' in the guest",
          () -> {
            CommandResult result = guest.run(command.split(" ", -1));
            last.set(result);
            return result.status() == 0 && wanted.test(result.output());
          });
    } catch (TestbedException e) {
      throw new TestbedException(e.getMessage() + "\n\nThe last answer was " + last, e);
    }
    return Objects.requireNonNull(last.get()).output();
  }

  private static boolean listsAllNics(String status) {
    return lists(status, "alpha/lan +active")
        && lists(status, "beta/lan +standby")
        && lists(status, "gamma/lan +standby");
  }

  private static boolean lists(String status, String row) {
    return Pattern.compile(row).matcher(status).find();
  }

  private ObjectNode report(
      FaultReport faults,
      List<GuestTraffic.Stream> streams,
      @Nullable ObjectNode pooling,
      String shortfall) {
    printOutages(faults);
    boolean intact = streams.stream().allMatch(GuestTraffic.Stream::equal);
    long bytes = streams.stream().mapToLong(GuestTraffic.Stream::bytes).sum();
    out.printf(
        Locale.ROOT,
        "%nTCP: %.1f MB, %s.%nThe guest's status listed the NICs of all three hosts.%n",
        bytes / 1e6,
        intact ? "both connections intact (equal SHA-256)" : "DAMAGED");
    out.print(shortfall);
    out.printf(
        Locale.ROOT,
        "%s in %.0f s, with %s at load average %s.%n",
        !intact ? "FAILED" : shortfall.isEmpty() ? "Passed" : "Ended",
        timeline.seconds(),
        Accelerator.current() == Accelerator.KVM ? "a KVM guest" : "an emulated guest",
        Environment.load());
    // A guest that does not list the NICs has ended the demo long before.
    ObjectNode result =
        JsonNodeFactory.instance
            .objectNode()
            .put("scenario", "ssi")
            .put("ok", intact)
            .put("rounds", extent.rounds)
            .put("seconds", ResultFile.number(timeline.seconds()))
            .put("wiring", wiring.toString())
            .put("per_nic", extent.perNic)
            .put("nics_listed", true)
            .set("faults", faults.json());
    if (pooling != null) {
      result.set("pooling", pooling);
    }
    result.putObject("tcp").put("bytes", bytes).put("sha256_equal", intact);
    return result.set("environment", Environment.describe());
  }

  private void printOutages(FaultReport faults) {
    out.printf("%n%-22s %10s %18s%n", "", "outage", "UDP packets lost");
    SsiFaults.TITLES.forEach(title -> {
      List<FaultReport.Fault> all = faults.of(title.name());
      out.printf(
          Locale.ROOT,
          "%-22s %7.0f ms %18s%n",
          title.text(),
          faults.medianOutage(title.name()),
          all.stream().mapToLong(fault -> fault.out().lost() + fault.in().lost()).sum()
              + " of "
              + all.stream().mapToLong(fault -> fault.out().sent() + fault.in().sent()).sum());
    });
    if (Accelerator.current() == Accelerator.KVM) {
      return;
    }
    out.printf(
        Locale.ROOT,
        "Emulation adds the guest's own pauses to each outage: %.0f ms without any fault. A guest that%npauses also sends no steady traffic, so a silent port may be found only by the slower probes.%n",
        faults.medianOutage(FailoverDemo.FLOOR));
  }
}
