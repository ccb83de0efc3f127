package braid.cli;

import braid.cli.conformance.EffortOptions;
import braid.cli.conformance.JudgedDevice;
import braid.cli.conformance.RunOptions;
import braid.daemon.config.ConfigException;
import braid.ssi.monitor.ArpTarget;
import braid.tck.Conformance;
import braid.tck.choice.Effort;
import braid.tck.program.IsolatedNetwork;
import braid.tck.report.Case;
import braid.tck.report.Subject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `braid conformance device`: judges a back-end.
@Command(
    name = "device",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Plays front-end and driver against any vhost-user-net back-end.",
      "",
      "First as a good driver, which looks whether the device keeps to the rules; then as bad ones,"
          + " which the device has to survive. Needs no virtual machine and no root. Do not point it"
          + " at a back-end that others need.",
      "",
      "Its frames are judged only if the kit has their far end: --far, --far-tap, --echo or --gateway.",
      "",
      "Exit code 0 when all is well, 1 when a test failed or the run ended early, 2 for wrong input."
    },
    footer = {
      "",
      "Example:",
      "  braid conformance device --socket a.sock --start './my-backend a.sock' --far-tap tap0",
      "  braid conformance device --socket /run/braid/vm1.sock --far /run/braid/vm2.sock",
      "  braid conformance device --socket /tmp/s --echo --only SET_MEM_TABLE --html report.html",
      "  braid conformance device --socket /tmp/s --server       # it connects",
      "  braid conformance device --socket p.sock --gateway --start 'passt --vhost-user -f -s p.sock'",
      "  braid conformance device --list"
    })
final class ConformanceDevice implements Callable<Integer> {
  @Option(
      names = "--socket",
      paramLabel = "SOCKET",
      description = "Where the back-end listens; with --server, where it connects.")
  private @Nullable Path socket;

  @Option(
      names = "--start",
      paramLabel = "COMMAND",
      description =
          "A shell command that runs the back-end in the foreground. It is started again whenever it ends.")
  private @Nullable String start;

  @Option(
      names = "--wait",
      paramLabel = "SECONDS",
      description =
          "How long that command may take to answer, 1 to 3600; default ${DEFAULT-VALUE}.")
  private int wait = 20;

  @Option(names = "--server", description = "Listen there: the back-end connects.")
  private boolean server;

  @Option(
      names = "--far",
      paramLabel = "SOCKET",
      description = "Its other port, which gets the frames.")
  private @Nullable Path far;

  @Option(
      names = "--echo",
      description = "The back-end sends each frame back to its guest, so it needs no --far.")
  private boolean echo;

  @Option(
      names = "--far-tap",
      paramLabel = "INTERFACE",
      description =
          "The TAP to which it forwards frames. Without root, run both in 'unshare -Urn'.")
  private @Nullable String farTap;

  @Option(
      names = "--gateway",
      arity = "0..1",
      fallbackValue = "dhcp",
      paramLabel = "IPV4",
      description =
          "The back-end is its guest's gateway, as passt is, and answers ARP, ping and TCP at this address; default: ask by DHCP. --start then runs it in a network namespace with no way out.")
  private @Nullable String gateway;

  @Option(
      names = "--isolated",
      description =
          "You have isolated the gateway from this machine's services and from all real networks, so the kit makes no namespace.")
  private boolean isolated;

  @Option(
      names = "--patience",
      paramLabel = "SECONDS",
      description = "How long to wait for a reaction, 1 to 600; default ${DEFAULT-VALUE}.")
  private int patience = 5;

  @Mixin private final EffortOptions effort = new EffortOptions();

  @Mixin private final RunOptions options = new RunOptions();

  /// Made by picocli.
  ConformanceDevice() {}

  @Override
  public Integer call() {
    GuestCommand.range("--wait", wait, 1, 3600);
    return options.run(Conformance.cases(), Conformance::session, this::prepare);
  }

  private JudgedDevice prepare(List<Case> tests) {
    OptionalInt address = gatewayAddress();
    Effort wanted = effort.effort();
    JudgedDevice device = new JudgedDevice(subject(), tests, server, start());
    device.generate(wanted);
    address.ifPresent(device::judgeAsGateway);
    return device;
  }

  /// Returns nothing without `--gateway`, and 0 for DHCP.
  private OptionalInt gatewayAddress() {
    if (gateway == null) {
      if (isolated) {
        throw new ConfigException(
            "--isolated", "there is no --gateway", "Add that, or omit this option");
      }
      return OptionalInt.empty();
    }
    if (far != null || farTap != null || echo) {
      throw new ConfigException(
          "--gateway", "there is --far, --far-tap or --echo, too", "Choose one of them");
    }
    if (start == null && !isolated) {
      throw new ConfigException(
          "--gateway",
          "a gateway passes the kit's traffic on to this machine and its LAN",
          "Give its command with --start, which isolates it, or add --isolated if you have done that");
    }
    try {
      return OptionalInt.of(gateway.equals("dhcp") ? 0 : ArpTarget.parse(gateway));
    } catch (IllegalArgumentException e) {
      throw new ConfigException(
          "--gateway " + gateway,
          "not an IPv4 address",
          "Write it as 10.0.2.2, or omit it for DHCP");
    }
  }

  private JudgedDevice.@Nullable Start start() {
    if (start == null) {
      return null;
    }
    List<String> prefix = gateway == null || isolated ? List.of() : IsolatedNetwork.prefix();
    return new JudgedDevice.Start(prefix, start, Duration.ofSeconds(wait), options.newLog());
  }

  private Subject subject() {
    if (socket == null) {
      throw new ConfigException(
          "braid conformance device", "there is no --socket", "Say where the back-end listens");
    }
    listens("--socket", socket);
    GuestCommand.range("--patience", patience, 1, 600);
    Subject near = new Subject(socket, 1000 * patience, echo);
    if (farTap != null && (far != null || echo)) {
      throw new ConfigException(
          "--far-tap " + farTap, "there is --far or --echo, too", "Choose one of them");
    }
    if (far == null) {
      return farTap == null ? near : near.withFarTap(farTap);
    }
    if (echo) {
      throw new ConfigException("--far " + far, "there is --echo, too", "Choose one of them");
    }
    listens("--far", far);
    return near.withFar(far);
  }

  private void listens(String option, Path path) {
    if (!server && start == null && !Files.exists(path)) {
      throw new ConfigException(
          option + " " + path,
          "there is nothing",
          "Start the back-end first, or give its command with --start");
    }
  }
}
