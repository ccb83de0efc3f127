package braid.vm.demo;

import braid.tck.hostile.SoakOptions;
import braid.tck.hostile.Vitals;
import braid.vm.Deadline;
import braid.vm.Testbed;
import braid.vm.TestbedException;
import braid.vm.cluster.ClusterFault;
import braid.vm.cluster.ClusterFault.Kind;
import braid.vm.cluster.ClusterGuest;
import braid.vm.cluster.ClusterHost;
import braid.vm.cluster.ClusterWiring;
import braid.vm.cluster.LanClient;
import braid.vm.cluster.TestCluster;
import braid.vm.measure.Environment;
import braid.vm.measure.Traffic;
import braid.vm.measure.UdpProbe;
import braid.vm.memory.SoakMemory;
import braid.vm.wiring.TcpTransfer;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.Unmatched;

/// The soak `cluster`: random faults of a [TestCluster] under a guest's traffic, for a given time.
/// The guest's host pools by the quick start's command. One of its three ways out always works, and
/// up to two are broken.
///
/// It passes if nothing is lost between the faults, TCP carries every byte through all of them, and
/// the memory of the guest's node does not grow ([SoakMemory]). That node compiles nothing in the
/// last third, where its memory must stay level. It also counts false alarms: members given up
/// while nothing changed. Without faults there must be none.
///
/// A return, a drain and a removal break no path, so they should lose nothing either. That is
/// always counted, and judged with `--packet`.
public final class ClusterSoak {
  private static final int NODES = 3;
  private static final int UDP_PORT = 5400;
  private static final long TCP_BYTES_PER_SECOND = 5_000_000;
  private static final int CALM_MILLIS = 2_000;

  /// Faults and ends that a short soak has, too, however slow the machine is.
  private static final int LEAST = 3;

  private static final Duration LONG_CALM = Duration.ofSeconds(30);
  private static final Duration SETTLE = Duration.ofMillis(1500);
  private static final Duration SAMPLE = Duration.ofSeconds(30);

  private static final String CALM = "between the faults";
  private static final String STALLED =
      "TCP stands still, so the rest would prove nothing. See the logs of alpha's node and guest";
  private static final String DEFAULT_MODE = "balance-alb";
  private static final String ABOUT =
      """
        --mode MODE                of the bond: balance-alb (the default), active-backup or flowlet
        --no-faults                break nothing: counts members that are given up without a reason
        --packet                   returns, drains and removals must lose nothing either
        --per-nic                  adds a guest with a device for each NIC, whose own bond pools

      Needs root: the nodes have network namespaces of their own. Ends with 0, with 1 when frames
      were lost or, with --no-faults, members given up without a fault, or the node's memory grew,
      with 2 when the arguments make no sense.\
      """;

  /// What happens to the guest's own node: guests of user-mode Linux do not connect again.
  private static final List<FaultKind> AT_HOME = List.of(FaultKind.CARRIER, FaultKind.SILENT);

  private static final List<FaultKind> ELSEWHERE =
      List.copyOf(EnumSet.range(FaultKind.CARRIER, FaultKind.REMOVAL));

  /// How each kind of fault is injected.
  private static final Map<FaultKind, Kind> KINDS =
      Map.of(
          FaultKind.CARRIER, Kind.CABLE_PULLED,
          FaultKind.KILL, Kind.NODE_KILLED,
          FaultKind.SILENT, Kind.PORT_SILENT,
          FaultKind.CUT, Kind.CLUSTER_LINK_SILENT,
          FaultKind.DRAIN, Kind.NIC_DRAINED,
          FaultKind.REMOVAL, Kind.NIC_REMOVED);

  /// The options that only this soak has.
  private static final class Arguments {
    @Option(names = "--no-faults")
    boolean calm;

    @Option(names = "--packet")
    boolean packet;

    @Option(names = "--per-nic")
    boolean perNic;

    @Option(names = "--mode")
    String mode = DEFAULT_MODE;

    @Unmatched List<String> others = new ArrayList<>();
  }

  /// What is tried.
  ///
  /// @param faults whether anything is to break
  /// @param packet whether returns, drains and removals must lose nothing, as the packaged
  ///               configuration's packet sockets allow
  /// @param perNic whether alpha also has a per-NIC guest, whose own bond pools
  public record Setup(boolean faults, boolean packet, boolean perNic) {}

  /// Marks around one step.
  ///
  /// @param breaks a path stops working in it
  private record Step(String name, boolean breaks, UdpProbe.Mark from, UdpProbe.Mark to) {}

  /// What came of it.
  ///
  /// @param summary for people
  /// @param steps   faults and their ends
  /// @param packets that were sent between the faults, both ways
  /// @param faults  what was wrong, empty when it passed
  public record Result(String summary, int steps, long packets, List<String> faults) {}

  private final Timeline timeline;
  private final SoakOptions options;
  private final Random random;
  private final @Nullable FaultKind[] harms = new @Nullable FaultKind[NODES];
  private final List<Step> steps = new ArrayList<>();
  private final boolean faults;
  private final boolean packet;
  private final boolean withPerNic;
  private @Nullable PerNicSoak perNic;
  private int injected;
  private long falseAlarms;

  /// Failures of members that are accounted for.
  private long failures;

  private ClusterSoak(PrintStream out, SoakOptions options, Setup setup) {
    this.timeline = new Timeline(out);
    this.options = options;
    this.faults = setup.faults;
    this.packet = setup.packet;
    this.withPerNic = setup.perNic;
    this.random = new Random(options.seed());
  }

  /// Runs it from the command line.
  public static void main(String[] args) throws IOException {
    Arguments arguments = new Arguments();
    try {
      new CommandLine(arguments).setOverwrittenOptionsAllowed(true).parseArgs(args);
    } catch (CommandLine.ParameterException e) {
      System.err.println("soak: " + e.getMessage());
      System.exit(2);
    }
    Setup setup = new Setup(!arguments.calm, arguments.packet, arguments.perNic);
    SoakOptions options =
        SoakOptions.parse(
            arguments.others.toArray(String[]::new),
            "usage: soak cluster [--minutes N | --seconds N] [--seed N] [--mode MODE] [--no-faults] [--packet] [--per-nic]",
            ABOUT,
            new Random());
    int status = 1;
    try {
      Result result =
          run(Path.of("target", "soak-logs"), System.out, options, setup, arguments.mode);
      System.out.println(result.summary);
      result.faults.forEach(fault -> System.out.println("FAIL " + fault));
      status = result.faults.isEmpty() ? 0 : 1;
    } catch (TestbedException e) {
      if (!Testbed.isInterrupted()) {
        System.err.println("soak: " + e.getMessage());
      }
    }
    System.exit(status);
  }

  /// Runs it.
  ///
  /// @param logs where the logs of all programs go
  /// @param out  gets the progress
  /// @param mode of alpha's bond
  public static Result run(
      Path logs, PrintStream out, SoakOptions options, Setup setup, String mode)
      throws IOException {
    return new ClusterSoak(out, options, setup).run(logs, mode);
  }

  private Result run(Path logs, String mode) throws IOException {
    timeline.say("start", "three hosts and a guest, seed " + options.seed());
    try (TestCluster cluster =
        TestCluster.builder().wiring(ClusterWiring.NAMESPACES).logs(logs).start()) {
      ClusterHost alpha = cluster.host("alpha");
      String command = ClusterDemo.POOL.replace(DEFAULT_MODE, mode);
      timeline.say("alpha#", "braid " + command);
      alpha.braid(command);
      ClusterGuest guest = alpha.bootGuest();
      LanClient gateway = cluster.gateway();
      cluster.awaitAllNics();
      perNic = withPerNic ? new PerNicSoak(cluster) : null;
      TcpTransfer transfer =
          TcpTransfer.start(cluster.testbed(), gateway.network(), guest.vm(), TCP_BYTES_PER_SECOND);
      UdpProbe probe =
          UdpProbe.start(
              guest.vm(),
              gateway::start,
              guest.address(),
              gateway.address(),
              UDP_PORT,
              UdpProbe.RATE);
      Deadline.pause(SETTLE);
      SoakMemory memory = new SoakMemory(ProcessHandle.of(alpha.node().pid()).orElseThrow());
      accidents(cluster, probe, transfer, memory);
      boolean alive = alpha.node().alive();
      Traffic.Reports reports = probe.finish();
      Result result = judge(reports, transfer.end(), alive, memory);
      return perNic == null ? result : perNic.finish(result);
    }
  }

  /// How often the present members of alpha's bond have failed.
  private static long failures(TestCluster cluster) {
    return cluster
        .host("alpha")
        .ask("bonds")
        .required(0)
        .required("members")
        .valueStream()
        .mapToLong(member -> member.required("failures").longValue())
        .sum();
  }

  private void accidents(
      TestCluster cluster, UdpProbe probe, TcpTransfer transfer, SoakMemory memory)
      throws IOException {
    failures = failures(cluster);
    long progress = transfer.progress();
    Deadline end = Deadline.in(Duration.ofSeconds(options.seconds()));
    Deadline lastThird = Deadline.in(Duration.ofSeconds(options.seconds() * 2 / 3));
    Deadline sample = Deadline.in(SAMPLE);
    while (!end.passed() || (faults && steps.size() < 2 * LEAST)) {
      if (memory.compiling() && lastThird.passed()) {
        memory.stopCompilers(cluster.testbed().directory());
        timeline.say("soak", "the guest's node compiles no more");
      }
      if (faults) {
        step(cluster, probe, random.nextInt(NODES));
      } else {
        rest(cluster, probe, probe.mark(), LONG_CALM);
      }
      if (sample.passed()) {
        sample = Deadline.in(SAMPLE);
        if (transfer.progress() == progress) {
          throw new TestbedException(STALLED);
        }
        progress = transfer.progress();
        Vitals now = memory.sample(injected);
        timeline.say(
            "soak",
            "%d %s, load %s; the guest's node: %s"
                .formatted(
                    faults ? steps.size() / 2 : falseAlarms,
                    faults ? "faults and ends" : "false alarms",
                    Environment.load(),
                    now));
      }
    }
  }

  /// Breaks a way out, or mends it if it is broken; then nothing happens for a while.
  private void step(TestCluster cluster, UdpProbe probe, int node) {
    FaultKind harm = harms[node];
    if (harm == null && broken() == NODES - 1) {
      return;
    }
    ClusterHost host = cluster.hosts().get(node);
    UdpProbe.Mark from = probe.mark();
    if (harm == null) {
      harm = any(node);
      harms[node] = harm;
      injected++;
      host.inject(Objects.requireNonNull(KINDS.get(harm)));
    } else {
      harms[node] = null;
      host.faults().forEach(ClusterFault::close);
    }
    ExpectedNics.await(cluster);
    Deadline.pause(SETTLE);
    UdpProbe.Mark settled = probe.mark();
    boolean over = harms[node] == null;
    steps.add(new Step(over ? harm.back() : harm.text(), !over && !harm.planned(), from, settled));
    failures = failures(cluster);
    rest(cluster, probe, settled, Duration.ofMillis(random.nextInt(CALM_MILLIS)));
  }

  private void rest(TestCluster cluster, UdpProbe probe, UdpProbe.Mark from, Duration time) {
    if (perNic == null) {
      Deadline.pause(time);
    } else {
      perNic.rest(time);
    }
    steps.add(new Step(CALM, false, from, probe.mark()));
    long before = failures;
    failures = failures(cluster);
    // Fewer when a dead node's NIC has left the bond.
    falseAlarms += Math.max(0, failures - before);
  }

  private FaultKind any(int node) {
    List<FaultKind> kinds = node == 0 ? AT_HOME : ELSEWHERE;
    return kinds.get(random.nextInt(kinds.size()));
  }

  private int broken() {
    int count = 0;
    for (FaultKind harm : harms) {
      count += harm == null ? 0 : 1;
    }
    return count;
  }

  private Result judge(
      Traffic.Reports reports, TcpTransfer.Reports tcp, boolean alive, SoakMemory memory) {
    FaultReport table = new FaultReport();
    long lost = 0;
    long lostInChanges = 0;
    long packets = 0;
    for (Step step : steps) {
      FaultReport.Way out = FaultReport.Way.of(reports.peer(), step.from.out(), step.to.out());
      FaultReport.Way in = FaultReport.Way.of(reports.guest(), step.from.in(), step.to.in());
      table.add(new FaultReport.Fault(step.name, FaultReport.NO_DETECTION, out, in));
      if (step.name.equals(CALM)) {
        packets += out.sent() + in.sent();
        lost += out.lost() + in.lost();
      } else if (!step.breaks) {
        lostInChanges += out.lost() + in.lost();
      }
    }
    List<String> wrong = new ArrayList<>();
    if (!alive) {
      wrong.add("the guest's node died");
    }
    if (lost > 0) {
      wrong.add(lost + " packets lost between the faults");
    }
    if (packet && lostInChanges > 0) {
      wrong.add(lostInChanges + " packets lost in returns, drains and removals");
    }
    if (!tcp.equal()) {
      wrong.add("TCP did not carry every byte: " + tcp);
    }
    if (!faults && falseAlarms > 0) {
      wrong.add(falseAlarms + " members given up without a fault");
    }
    wrong.addAll(memory.findings());
    String summary =
        String.format(
            Locale.ROOT,
            "%n%s%s%n%n%d packets between the faults, %d lost, %d false alarms;"
                + " %d lost in returns, drains and removals;"
                + " TCP: %,d bytes, SHA-256 %s%n%s",
            table.table(),
            FaultReport.LEGEND,
            packets,
            lost,
            falseAlarms,
            lostInChanges,
            tcp.received().bytes(),
            tcp.equal() ? "equal" : "DIFFERENT",
            memory.text());
    return new Result(summary, steps.size() / 2, packets, wrong);
  }
}
