package braid.vm.demo;

import braid.vm.cluster.ClusterWiring;
import braid.vm.wiring.Topology;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/// A command line of `./dev demo` that has been checked.
@Command(
    name = "./dev demo",
    sortOptions = false,
    usageHelpWidth = 100,
    customSynopsis = {
      "./dev demo [ssi] [--one-device] [--wiring NAME] [--json FILE] [--rounds N] [--tcp MB]",
      "       ./dev demo failover [--json FILE] [--rounds N] [--tcp MB] [--guest OPTION]...",
      "       ./dev demo cluster [--json FILE] [--seconds N | --short]",
      "       ./dev demo wiring [--json FILE] [--wiring NAME]...",
      "       ./dev demo bridge [--json FILE]",
      "       ./dev demo migrate [--json FILE] [--moves N]",
      "       ./dev demo vtd [--json FILE]"
    },
    description = {
      "  ssi        A guest with Braid's driver pools three hosts' NICs, and outlives their faults.",
      "  failover   The bond in a guest fails over between two nodes.",
      "  cluster    A host's bond pools three hosts' NICs below an unmodified guest.",
      "  wiring     Clusters with default settings meet faults, on six layouts of cables.",
      "  bridge     A protected bridge keeps a guest, a container and its host connected.",
      "  migrate    A running guest moves between two nodes, beside other back-ends.",
      "  vtd        A node drives its NICs itself, behind an emulated VT-d.",
      ""
    })
final class DemoOptions {
  private static final List<String> NAMES =
      List.of("ssi", "failover", "cluster", "wiring", "bridge", "migrate", "vtd", "vm");
  private static final int MOST = 1000;

  @Parameters(hidden = true)
  private List<String> names = new ArrayList<>();

  @Option(
      names = "--one-device",
      description = "Give the guest of ssi one device, so that its host's bond chooses the NIC.")
  private boolean oneDevice;

  @Option(
      names = "--wiring",
      paramLabel = "NAME",
      description = {
        "namespaces, or sockets, which needs no privilege and runs only ssi. The default is what this machine allows.",
        "For the demo wiring, a layout, which may be repeated: one-nic, cluster-switch, triangle, bridge, cluster-first or two-hosts."
      })
  private List<String> wirings = new ArrayList<>();

  @Option(names = "--json", paramLabel = "FILE", description = "Write the results there as well.")
  @Nullable Path json;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      description = "Inject each fault N times, 1 to 1000 (ssi: 1, failover: 5).")
  Optional<Integer> rounds = Optional.empty();

  @Option(
      names = "--tcp",
      paramLabel = "MB",
      description = "Let each TCP stream carry at least this much (ssi: 1, failover: 105).")
  Optional<Integer> megabytes = Optional.empty();

  @Option(
      names = "--guest",
      paramLabel = "OPTION",
      description = "Give 'braid guest' one more option. With it the default demo is failover.")
  List<String> guestOptions = new ArrayList<>();

  @Option(
      names = "--seconds",
      paramLabel = "N",
      description = "Measure each rate for N seconds, 1 to 1000 (default 10).")
  int seconds = 10;

  @Option(names = "--short", description = "Inject each kind of fault once, and measure one rate.")
  boolean brief;

  @Option(
      names = "--moves",
      paramLabel = "N",
      description = "Move the guest N times over each back-end (default 10).")
  int moves = 10;

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "Show this text.")
  boolean help;

  /// @throws IllegalArgumentException if an argument is wrong
  DemoOptions(String... arguments) {
    try {
      commandLine().parseArgs(arguments);
    } catch (ParameterException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
    if (!help) {
      check();
    }
  }

  private CommandLine commandLine() {
    return new CommandLine(this)
        .setSeparator("=")
        .setExpandAtFiles(false)
        .setOverwrittenOptionsAllowed(true)
        .setAllowOptionsAsOptionParameters(true);
  }

  /// Returns the text of `--help`.
  static String usage() {
    return new DemoOptions().commandLine().getUsageMessage(CommandLine.Help.Ansi.OFF);
  }

  private void check() {
    for (String name : names) {
      if (!NAMES.contains(name)) {
        throw new IllegalArgumentException("unknown argument '" + name + "'");
      }
    }
    checkRange("--rounds", rounds.orElse(1));
    checkRange("--tcp", megabytes.orElse(1));
    checkRange("--seconds", seconds);
    checkRange("--moves", moves);
    topologies();
    if (name().equals("ssi") && !guestOptions.isEmpty()) {
      throw new IllegalArgumentException(
          "--guest is for the demo failover; ssi does not run 'braid guest'");
    }
    if (oneDevice && !name().equals("ssi")) {
      throw new IllegalArgumentException("--one-device is for the demo ssi");
    }
  }

  private static void checkRange(String option, int value) {
    if (value < 1 || value > MOST) {
      throw new IllegalArgumentException(option + " is 1 to " + MOST + ", not " + value);
    }
  }

  /// Returns the demo to run. `--guest` without a name means failover, which once was the default.
  String name() {
    return !names.isEmpty() ? names.getLast() : guestOptions.isEmpty() ? "ssi" : "failover";
  }

  ClusterWiring wiring() {
    return wirings.reversed().stream()
        .flatMap(DemoOptions::clusterWiring)
        .findFirst()
        .orElseGet(ClusterWiring::preferred);
  }

  List<Topology> topologies() {
    return wirings.stream()
        .filter(name -> clusterWiring(name).findAny().isEmpty())
        .map(Topology::labelled)
        .toList();
  }

  private static Stream<ClusterWiring> clusterWiring(String name) {
    return Stream.of(ClusterWiring.values()).filter(wiring -> wiring.toString().equals(name));
  }

  SsiDemo.Extent ssiExtent() {
    SsiDemo.Extent usual = SsiDemo.Extent.SHORT;
    return new SsiDemo.Extent(
        rounds.orElse(usual.rounds()), megabytes.orElse(usual.tcpMegabytes()), !oneDevice);
  }
}
