package braid.bench;

import braid.kernel.LinuxException;
import braid.vm.Testbed;
import braid.vm.TestbedException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The command line: `bench NAME [options]`.
///
/// Exit codes: 0 done, 1 nothing valid was measured or the machine lacks something (with the
/// remedy), 2 wrong arguments.
public final class Bench {
  /// How long the worker of `braid node` spins by default.
  static final int NODE_SPIN_NANOS = 50_000;

  private static final String USAGE =
      """
      usage: bench all [--only LIST] [--resume] [--list]

        The benchmarks below, one after the other; writes their tables into the documentation.

             bench ring [--json FILE] [--minutes N] [--forks N] [--pairs N] [--sizes 64,256,1500]
                        [--ring KIND] [--quick] [--self-check] [--jvm-arg ARG]...

        DPDK's virtio-user front-end, in a loop, against our device and, in turn within the same
        run, against DPDK's net_vhost.

             bench switch [the same options, without --jvm-arg] [--traffic KIND]

        Two virtio-user that send to each other: through the switch of a `braid node`, and through
        two net_vhost that only forward. KIND is ipv4 (default), ipv6, vlan, or uplink (one of the two
        is the switch's uplink). With ipv6 and vlan our driver is the guest, with packed rings.

             bench frontend [--bond] [the same, without --ring, --self-check, --jvm-arg]

        Our driver with DPDK's net_vhost, beside DPDK's virtio-user: frames in a loop. With
        --bond, the SSI stack's port over two devices, beside DPDK's net_bonding.

             bench node [--json FILE]

        Start, memory and idle processor time of `braid node`, and what each idle guest adds.

             bench fabric [--json FILE] [--rounds N] [--seconds S] [--transport auto] [--spin 50]
                          [--kills N] [--no-stages]

        Frames between two nodes with TLS, beside iperf3 and a UDP tunnel without; and through
        shared memory. One frame there and back by both, beside plain TCP and two eventfds.

        --json FILE    also write the result as JSON
        --minutes N    stop after about N minutes (default 10)
        --forks N      fresh processes N times (default 5)
        --pairs N      valid pairs wanted per size and fork (default 8)
        --sizes LIST   frame bytes without FCS (default 64,256,1500)
        --ring KIND    split (default), packed, packed-in-order, packed-vectorized
        --quick        2 forks, 3 pairs, 2 minutes: shows that it works, is no measurement
        --self-check   net_vhost on both sides: the ratio must be near 1
        --jvm-arg ARG  further argument of our device's JVM, may be repeated

             bench latency [options]

        The round trip of one frame: both ends polling, beside net_vhost, and both sleeping, beside
        two threads that wake each other.

             bench tail [options]

        The first of these for a minute each, once in each of 5 starts, for the rare long ones.

             bench scale [options]

        A busy guest among 100 and 1,000 idle ones, beside one alone; a guest with 1,000 and 10,000
        flows or stations, beside one with a single flow; the time and memory that they cost.

             bench gso [options]

        TCP from one network namespace to another through our driver and a `braid node`, beside
        DPDK's virtio-user and net_vhost.

             bench uplink [options]

        Frames between a guest and a kernel's interface: through a `braid node` with a TAP or a
        packet socket, beside DPDK's net_vhost with net_tap or net_af_packet.

             bench guest [options]

        TCP and pings of guests of QEMU and user-mode Linux on a `braid node`, beside QEMU's own
        TAP back-end.

      """
          + TurnOptions.USAGE
          + "\n"
          + SsiOptions.USAGE
          + "\n"
          + FailoverOptions.USAGE
          + "\n"
          + PerNicBench.USAGE
          + "\n"
          + PathBench.USAGE
          + "\n"
          + BridgeBench.USAGE
          + "\n"
          + UdpEchoBench.USAGE
          + "\n"
          + MaintenanceBench.USAGE
          + "\n"
          + RestartBench.Options.USAGE;

  /// A bench whose arguments are checked.
  @FunctionalInterface
  private interface Run {
    /// @return the exit code
    int run() throws IOException;
  }

  @FunctionalInterface
  private interface Program {
    /// Checks the arguments after the name.
    Run prepare(List<String> args);
  }

  private static @Nullable Program program(String name) {
    return switch (name) {
      case "ring" -> args -> rates(args, Bench::loop);
      case "switch" -> args -> rates(args, Bench::switching);
      case "frontend" -> Bench::frontEnd;
      case "latency" -> args -> new LatencyBench(TurnOptions.parse(args), System.out)::run;
      case "tail" -> args -> new LatencyBench(TurnOptions.parse(args, 1, 60), System.out)::tail;
      case "scale" -> args -> new ScaleBench(TurnOptions.parse(args), System.out)::run;
      case "uplink" -> args -> new UplinkBench(TurnOptions.parse(args), System.out)::run;
      case "gso" -> args -> new GsoBench(TurnOptions.parse(args), System.out)::run;
      case "guest" -> args -> new GuestBench(TurnOptions.parse(args), System.out)::run;
      case "ssi" -> args -> new SsiBench(SsiOptions.parse(args), System.out)::run;
      case "bridge" -> args -> new BridgeBench(TurnOptions.parse(args, 5, 2), System.out)::run;
      case "maintenance" ->
          args -> new MaintenanceBench(TurnOptions.parse(args, 3, 2), System.out)::run;
      case "path" -> args -> new PathBench(TurnOptions.parse(args, 3, 2), System.out)::run;
      case "gigabit" -> args -> new GigabitBench(TurnOptions.parse(args, 3, 2), System.out)::run;
      case "pooling" -> args -> new PoolingBench(TurnOptions.parse(args, 3, 2), System.out)::run;
      case "workers" -> args -> new WorkersBench(TurnOptions.parse(args, 3, 2), System.out)::run;
      case "fairness" -> args -> new FairnessBench(TurnOptions.parse(args, 3, 2), System.out)::run;
      case "per-nic" -> args -> new PerNicBench(TurnOptions.parse(args, 3, 1.5), System.out)::run;
      case "udp-echo" -> args -> new UdpEchoBench(TurnOptions.parse(args, 5, 2), System.out)::run;
      case "node" -> Bench::node;
      case "fabric" -> args -> new FabricBench(FabricBench.Options.parse(args), System.out)::run;
      case "restart" -> args -> new RestartBench(RestartBench.Options.parse(args), System.out)::run;
      case "failover" -> args -> new FailoverBench(FailoverOptions.parse(args), System.out)::run;
      default -> null;
    };
  }

  private static Run rates(List<String> args, Function<Options, Contest> contest) {
    Options options = Options.parse(args);
    Contest chosen = contest.apply(options);
    if (options.traffic() != SwitchTraffic.IPV4 && !(chosen instanceof Contest.Switch)) {
      throw new IllegalArgumentException("--traffic is for 'switch'");
    }
    return new DpdkBench(chosen, options, System.out)::run;
  }

  private Bench() {}

  /// Options of `bench ring` and `bench switch`.
  ///
  /// @param json      where JSON goes, null for nowhere
  /// @param minutes   time budget
  /// @param forks     how often all processes are restarted
  /// @param pairs     valid pairs wanted per size and fork
  /// @param sizes     frame sizes in bytes, without FCS
  /// @param ring      what the front-end asks for
  /// @param traffic   the frames of `bench switch`
  /// @param selfCheck net_vhost on both sides
  /// @param jvmArgs   further arguments of our device's JVM
  record Options(
      @Nullable Path json,
      double minutes,
      int forks,
      int pairs,
      List<Integer> sizes,
      RingKind ring,
      SwitchTraffic traffic,
      boolean selfCheck,
      List<String> jvmArgs) {

    static Options parse(List<String> args) {
      BenchArguments given =
          new BenchArguments(
              args,
              "--quick",
              "--self-check",
              "--json=",
              "--minutes=",
              "--forks=",
              "--pairs=",
              "--sizes=",
              "--ring=",
              "--traffic=",
              "--jvm-arg=");
      boolean quick = given.has("--quick");
      SwitchTraffic traffic =
          given.value("--traffic").map(SwitchTraffic::of).orElse(SwitchTraffic.IPV4);
      if (traffic.needsOurDriver() && given.has("--ring")) {
        throw new IllegalArgumentException(
            "--ring is not for ipv6 and vlan, where our driver is the guest and uses packed rings");
      }
      return new Options(
          given.json(),
          given.number("--minutes", quick ? 2 : 10, 0.1, 600),
          given.integer("--forks", quick ? 2 : 5, 1, 100),
          given.integer("--pairs", quick ? 3 : 8, 1, 1000),
          given.list(
              "--sizes",
              List.of(64, 256, 1500),
              size -> (int) BenchArguments.within("--sizes", size, 60, 1514)),
          given.value("--ring").map(RingKind::of).orElse(RingKind.SPLIT),
          traffic,
          given.has("--self-check"),
          given.all("--jvm-arg"));
    }
  }

  /// See the class.
  public static void main(String[] args) {
    System.setProperty("braid.benchmark", "true"); // Nodes see the real number of processors.
    System.exit(run(List.of(args)));
  }

  /// Checks a command line, and runs nothing.
  ///
  /// @param args the name of a benchmark, and its options
  /// @throws IllegalArgumentException if the name or an option is wrong
  public static void check(List<String> args) {
    Program program = program(args.getFirst());
    if (program == null) {
      throw new IllegalArgumentException("there is no benchmark " + args.getFirst());
    }
    program.prepare(args.subList(1, args.size()));
  }

  static int run(List<String> args) {
    Program program = args.isEmpty() ? null : program(args.getFirst());
    if (program == null || args.contains("--help")) {
      (program == null ? System.err : System.out).print(USAGE);
      return program == null ? 2 : 0;
    }
    String name = args.getFirst();
    Run run;
    try {
      run = program.prepare(args.subList(1, args.size()));
    } catch (IllegalArgumentException e) {
      System.err.println("bench " + name + ": " + e.getMessage());
      System.err.println("'./dev bench " + name + " --help' shows the options");
      return 2;
    }
    try {
      return run.run();
    } catch (IllegalStateException | TestbedException | LinuxException | IOException e) {
      if (!Testbed.isInterrupted()) {
        System.err.println("bench " + name + ": " + e.getMessage());
      }
      return 1;
    }
  }

  private static Contest loop(Options options) {
    return new Contest.Loop(options.ring(), options.selfCheck(), options.jvmArgs());
  }

  private static Contest switching(Options options) {
    if (!options.jvmArgs().isEmpty()) {
      throw new IllegalArgumentException(
          "--jvm-arg is for 'ring'; a node takes them from BRAID_JAVA_OPTIONS");
    }
    return new Contest.Switch(options.ring(), options.traffic(), options.selfCheck());
  }

  private static Run frontEnd(List<String> args) {
    Contest contest = args.contains("--bond") ? new Contest.Bond() : new Contest.Driver();
    List<String> others = args.stream().filter(word -> !word.equals("--bond")).toList();
    return rates(others, options -> driving(options, contest));
  }

  private static Contest driving(Options options, Contest contest) {
    if (options.ring() != RingKind.SPLIT || options.selfCheck() || !options.jvmArgs().isEmpty()) {
      throw new IllegalArgumentException(
          "--ring, --self-check and --jvm-arg are for 'ring'; here both drivers use packed rings");
    }
    return contest;
  }

  private static Run node(List<String> args) {
    return new NodeBench(new BenchArguments(args, "--json=").json(), System.out)::run;
  }
}
