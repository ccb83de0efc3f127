package braid.bench;

import braid.kernel.LinuxException;
import braid.vm.Testbed;
import braid.vm.TestbedException;
import java.io.IOException;
import java.util.List;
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

      """
          + DpdkOptions.USAGE
          + """

                 bench node [--json FILE]

            Start, memory and idle processor time of `braid node`, and what each idle guest adds.

                 bench fabric [--json FILE] [--rounds N] [--seconds S] [--transport auto] [--spin 50]
                              [--kills N] [--no-stages]

            Frames between two nodes with TLS, beside iperf3 and a UDP tunnel without; and through
            shared memory. One frame there and back by both, beside plain TCP and two eventfds.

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
      case "ring", "switch", "frontend" ->
          args -> new DpdkBench(DpdkOptions.parse(name, args), System.out)::run;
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

  private Bench() {}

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

  private static Run node(List<String> args) {
    return new NodeBench(new BenchArguments(args, "--json=").json(), System.out)::run;
  }
}
