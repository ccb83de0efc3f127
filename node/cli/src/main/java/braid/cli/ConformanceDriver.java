package braid.cli;

import braid.cli.conformance.EffortOptions;
import braid.cli.conformance.JudgedDriver;
import braid.cli.conformance.QemuOptions;
import braid.cli.conformance.RunOptions;
import braid.daemon.config.ConfigException;
import braid.ssi.monitor.ArpTarget;
import braid.tck.choice.Effort;
import braid.tck.device.DriverJudge;
import braid.tck.program.BootPlan;
import braid.tck.program.QemuCommand;
import braid.tck.report.Case;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `braid conformance driver`: judges a driver and its front-end.
@Command(
    name = "driver",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Plays back-end and device for any virtio-net driver.",
      "",
      "With --kernel, --disk or arguments for QEMU, it boots the guest and ends it afterwards."
          + " Otherwise it waits at --socket for a front-end that shares its memory, such as QEMU,"
          + " user-mode Linux or DPDK's virtio-user.",
      "",
      "The guest is booted once for each offer of features, and again after a failure that stops it."
          + " At --socket without --start, the kit hangs up instead, and briefly awaits a new connection.",
      "",
      "The guest need only answer ARP and ping. It gets the address --guest by DHCP, or has it"
          + " already. Behind the device is a host that answers ARP, ping and TCP for every other"
          + " address. The guest's segmentation offload is judged if it sends a stream, for"
          + " instance by 'head -c 10000000 /dev/zero | nc 10.9.9.1 9'.",
      "",
      "Exit code 0 when all is well, 1 when a test failed or the run ended early, 2 for wrong input."
    },
    footer = {
      "",
      "Example:",
      "  braid conformance driver --kernel bzImage --initrd initrd",
      "  braid conformance driver --disk image.qcow2 --junit kit.xml -- -m 2G -smp 2",
      "  braid conformance driver --socket /tmp/device --start './my-frontend /tmp/device'",
      "  braid conformance driver --socket /tmp/device --guest 10.9.9.2"
    })
final class ConformanceDriver implements Callable<Integer> {
  @Mixin private final QemuOptions qemu = new QemuOptions();

  @Option(
      names = "--socket",
      paramLabel = "SOCKET",
      description = "Where to listen for a front-end that you start.")
  private @Nullable Path socket;

  @Option(
      names = "--start",
      paramLabel = "COMMAND",
      description =
          "A shell command that runs that front-end in the foreground. It is started anew for each boot.")
  private @Nullable String start;

  @Option(names = "--connect", description = "The front-end listens there.")
  private boolean connect;

  @Option(
      names = "--guest",
      paramLabel = "IPV4",
      description = "The guest's address; default 10.9.9.2, or the one that it announces by ARP.")
  private @Nullable String guest;

  @Option(
      names = "--packed",
      description = "Offer packed rings in every boot, and not only in the last.")
  private boolean packed;

  @Option(names = "--plain", description = "Offer no checksum and segmentation offloads.")
  private boolean plain;

  @Option(
      names = "--translated",
      description = "Offer ACCESS_PLATFORM, which a driver behind an IOMMU needs.")
  private boolean translated;

  @Option(
      names = "--without",
      split = ",",
      paramLabel = "FEATURE",
      description =
          "Never offer this feature, such as EVENT_IDX, nor those that require it. May be repeated.")
  private List<String> without = new ArrayList<>();

  @Option(
      names = "--broken",
      description =
          "Also be a broken device: the driver may give it up, but its machine has to live.")
  private boolean broken;

  @Option(
      names = "--wait",
      paramLabel = "SECONDS",
      description =
          "How long to wait until the guest answers, 1 to 3600; default ${DEFAULT-VALUE}.")
  private int wait = 120;

  @Option(
      names = "--patience",
      paramLabel = "SECONDS",
      description =
          "How long to wait for an answer, 1 to 600. A guest has stopped after eight times as long; default ${DEFAULT-VALUE}.")
  private int patience = 2;

  @Mixin private final EffortOptions effort = new EffortOptions();

  @Mixin private final RunOptions options = new RunOptions();

  /// Made by picocli.
  ConformanceDriver() {}

  private int address() {
    try {
      return ArpTarget.parse(guest == null ? "10.9.9.2" : guest);
    } catch (IllegalArgumentException e) {
      throw new ConfigException("--guest " + guest, "not an IPv4 address", "As 10.9.9.2");
    }
  }

  @Override
  public Integer call() {
    GuestCommand.range("--wait", wait, 1, 3600);
    GuestCommand.range("--patience", patience, 1, 600);
    return options.run(DriverJudge.cases(), DriverJudge::session, this::prepare);
  }

  private JudgedDriver prepare(List<Case> tests) {
    boolean startsQemu = qemu.namesGuest();
    if (!startsQemu && socket == null) {
      throw new ConfigException(
          "braid conformance driver",
          "there is no guest",
          "Give --kernel, --disk, QEMU's arguments after '--', or --socket");
    }
    if (startsQemu && connect) {
      throw new ConfigException("--connect", "the kit starts QEMU itself", "Omit this option");
    }
    if (startsQemu && start != null) {
      throw new ConfigException("--start", "the kit starts QEMU itself", "Choose one of them");
    }
    Effort wanted = effort.effort();
    Path path = socket != null ? socket : privateSocket();
    DriverJudge.Options judging =
        new DriverJudge.Options(
            path, connect, address(), packed, !plain, translated, 1000 * patience);
    long withdrawn = BootPlan.features(without);
    refuseWithdrawal(packed, "--packed", "PACKED", withdrawn);
    refuseWithdrawal(translated, "--translated", "ACCESS_PLATFORM", withdrawn);
    JudgedDriver.Boot boot = null;
    if (startsQemu) {
      QemuCommand command = qemu.command();
      command.check(withdrawn, translated);
      boot = new JudgedDriver.Qemu(command, options.newLog());
    } else if (start != null) {
      boot = new JudgedDriver.Shell(start, options.newLog());
    }
    return new JudgedDriver(
        judging,
        tests,
        wanted,
        boot,
        machine ->
            new BootPlan(machine, Duration.ofSeconds(wait), broken, withdrawn, guest == null));
  }

  private static void refuseWithdrawal(
      boolean given, String option, String feature, long withdrawn) {
    if (given && (withdrawn & BootPlan.features(List.of(feature))) != 0) {
      throw new ConfigException(option, "--without withdraws " + feature, "Choose one of them");
    }
  }

  private static Path privateSocket() {
    try {
      Path folder = Files.createTempDirectory("braid-conformance-");
      folder.toFile().deleteOnExit();
      return folder.resolve("device.sock");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
