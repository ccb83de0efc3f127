package braid.cli;

import braid.cli.frontend.DisableCommand;
import braid.cli.frontend.EnableCommand;
import braid.daemon.config.ConfigException;
import braid.daemon.config.ValueParser;
import braid.daemon.frontend.ForegroundStack;
import braid.ssi.BondMode;
import braid.ssi.bond.BondConfig;
import braid.ssi.monitor.ArpTarget;
import braid.ssi.monitor.Carrier;
import braid.ssi.monitor.CcmInterval;
import braid.ssi.monitor.Continuity;
import braid.ssi.monitor.Monitor;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `braid guest`: replaces this machine's virtio NICs by one interface, until SIGTERM.
@Command(
    name = "guest",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    subcommands = {EnableCommand.class, DisableCommand.class},
    description = {
      "Makes one interface, ssi0, of all virtio NICs of this virtual machine.",
      "",
      "'braid guest enable' makes ssi0 a service and moves the network settings to it. Without a"
          + " subcommand, it runs in the foreground and configures no address.",
      "",
      "With --socket it is of the devices that nodes serve on this host: a host or a container gets"
          + " its interface as a guest does, without a virtual machine."
    },
    footer = {
      "",
      "Example:",
      "  braid guest --arp-target 10.0.0.1",
      "  braid guest --socket /run/braid/vm1.sock --name braid0",
      "",
      "The options and what follows apply without a subcommand.",
      "The members are named n0, n1, ... in the order of their PCI addresses. Needs an IOMMU"
          + " (QEMU:",
      "-device intel-iommu, NICs with iommu_platform=on,ats=on; kernel: intel_iommu=on) and the",
      "modules vfio-pci and tun. On SIGTERM the NICs go back to the kernel's driver."
    })
final class GuestCommand implements Callable<Integer> {
  @Option(
      names = "--nic",
      paramLabel = "ADDRESS",
      description =
          "PCI address of a NIC to take, such as 0000:00:02.0; repeatable. Default: every virtio"
              + " NIC.")
  private List<String> nics = new ArrayList<>();

  @Option(
      names = "--socket",
      paramLabel = "PATH",
      description = "Socket of a guest of a node on this host, to use instead of NICs; repeatable.")
  private List<Path> sockets = new ArrayList<>();

  @Option(
      names = "--name",
      paramLabel = "IFNAME",
      description = "Name of the interface; default ssi0.")
  private String name = "ssi0";

  @Option(
      names = "--mode",
      paramLabel = "MODE",
      description =
          "Mode of the bond: active-backup (the default), balance-tlb, or balance-alb, which"
              + " pools the devices of a per-NIC guest in both directions.")
  private String mode = BondMode.ACTIVE_BACKUP.text();

  @Option(
      names = "--primary",
      paramLabel = "MEMBER",
      description =
          "Member that is used whenever it is healthy; default n0. 'none': stay where you are.")
  private String primary = "n0";

  @Option(
      names = "--ccm",
      paramLabel = "INTERVAL",
      description =
          "Continuity check interval: 3.33ms, 10ms, 100ms or 1s; default ${DEFAULT-VALUE}. A path"
              + " is dead after 3.5 of them. off: the members' other ends are no nodes of Braid, and"
              + " their carrier counts.",
      defaultValue = "10ms")
  private String ccm = "10ms";

  @Option(
      names = "--arp-target",
      paramLabel = "IPV4",
      description =
          "Host on the LAN, such as the gateway, that must answer ARP through each member. Of"
              + " several, separated by commas, one must.")
  private @Nullable String arpTarget;

  @Option(
      names = "--arp-interval",
      paramLabel = "MS",
      converter = TimeOption.Millis.class,
      description =
          "Milliseconds between two ARP probes, 1-60000. A path is dead after 3.5 of them."
              + " Default: at most 10 probes a second.")
  private @Nullable Integer arpInterval;

  @Option(
      names = "--hold",
      paramLabel = "MS",
      converter = TimeOption.Millis.class,
      description =
          "How long a member must be healthy after a failure before it is used again, 0-3600000;"
              + " default 500.")
  private int hold = 500;

  @Option(
      names = "--hold-max",
      paramLabel = "MS",
      converter = TimeOption.Millis.class,
      description =
          "Longest hold time: it doubles each time a member fails within 5 s after"
              + " coming up; default 30000.")
  private int holdMax = 30_000;

  @Option(
      names = "--spin",
      paramLabel = "MICROSECONDS",
      converter = TimeOption.Micros.class,
      description = "How long to look for more work before sleeping, 0-1000000; default 0.")
  private int spin;

  @Override
  public Integer call() throws InterruptedException {
    ForegroundStack.Options options = options();
    CountDownLatch end = new CountDownLatch(1);
    Shutdown.onSignal(end::countDown);
    try (ForegroundStack stack = ForegroundStack.start(options, end::countDown)) {
      end.await();
      return stack.failed() ? 1 : 0;
    }
  }

  ForegroundStack.Options options() {
    if (name.length() > 15 || !name.matches("[^\\s/:%]+")) {
      throw new ConfigException(
          "--name " + name,
          "not a valid interface name",
          "1 to 15 characters, none of space / : %");
    }
    range("--spin", spin, 0, 1_000_000);
    range("--hold", hold, 0, 3_600_000);
    range("--hold-max", holdMax, 0, 3_600_000);
    if (arpInterval != null) {
      range("--arp-interval", arpInterval, 1, 60_000);
    }
    List<Monitor> monitors = new ArrayList<>();
    if (!ValueParser.same(ccm, "off")) {
      monitors.add(Continuity.GUEST.every(interval()));
    }
    if (arpTarget != null) {
      monitors.add(target(arpTarget));
    }
    if (monitors.isEmpty()) {
      monitors.add(Carrier.ONLY);
    }
    long holdNanos = hold * 1_000_000L;
    BondConfig bond =
        BondConfig.DEFAULT
            .withMode(mode())
            .withMonitors(monitors)
            .withPrimary(ValueParser.same(primary, "none") ? "" : primary)
            .withHold(
                holdNanos,
                Math.max(holdNanos, holdMax * 1_000_000L),
                BondConfig.DEFAULT.health().flapNanos());
    if (!nics.isEmpty() && !sockets.isEmpty()) {
      throw new ConfigException(
          "--socket " + sockets.getFirst(),
          "there is --nic " + nics.getFirst() + " too",
          "Members are NICs or sockets, not both");
    }
    requireDistinctSockets();
    return new ForegroundStack.Options(
        name, List.copyOf(nics), List.copyOf(sockets), bond, spin * 1_000L);
  }

  private void requireDistinctSockets() {
    Set<Path> seen = new HashSet<>();
    for (Path socket : sockets) {
      if (!seen.add(socket.toAbsolutePath().normalize())) {
        throw new ConfigException(
            "--socket " + socket, "it is given twice", "Name each device once");
      }
    }
  }

  private BondMode mode() {
    return Stream.of(BondMode.ACTIVE_BACKUP, BondMode.BALANCE_ALB, BondMode.BALANCE_TLB)
        .filter(each -> ValueParser.same(mode, each.text()))
        .findFirst()
        .orElseThrow(() ->
            new ConfigException(
                "--mode " + mode,
                "not a mode for a guest's devices",
                "Choose active-backup, balance-alb or balance-tlb"));
  }

  private CcmInterval interval() {
    String micros =
        ValueParser.nanos(ccm, 1_000_000)
            .map(nanos -> nanos.movePointLeft(3).stripTrailingZeros().toPlainString())
            .orElse("");
    return switch (micros) {
      case "3330" -> CcmInterval.MS_3_33;
      case "10000" -> CcmInterval.MS_10;
      case "100000" -> CcmInterval.MS_100;
      case "1000000" -> CcmInterval.S_1;
      default ->
          throw new ConfigException(
              "--ccm " + ccm,
              "not an interval of 802.1ag",
              "Choose 3.33ms, 10ms, 100ms, 1s or off");
    };
  }

  private ArpTarget target(String text) {
    try {
      ArpTarget target =
          ArpTarget.limited(ValueParser.list(text).stream().map(ArpTarget::parse).toList(), 3);
      return arpInterval == null ? target : target.every(arpInterval * 1_000_000L);
    } catch (IllegalArgumentException e) {
      throw new ConfigException(
          "--arp-target " + text, String.valueOf(e.getMessage()), "Give a host such as 10.0.0.1");
    }
  }

  static void range(String option, int value, int min, int max) {
    if (value < min || value > max) {
      throw new ConfigException(option + " " + value, "out of range", "Give " + min + " to " + max);
    }
  }
}
