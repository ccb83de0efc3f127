package braid.cli.frontend;

import braid.control.RefusedException;
import braid.control.health.Finding;
import braid.control.health.Level;
import braid.daemon.config.ConfigException;
import braid.daemon.host.HostChecks;
import braid.ssi.BondMode;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;

/// `braid guest enable`: makes `ssi0` this virtual machine's interface, now and at each boot.
@Command(
    name = "enable",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Makes ssi0 this virtual machine's interface, now and at each boot.",
      "",
      "Without --transparent, each virtio NIC on which a node answers becomes a member."
          + " ssi0 gets the MAC address and the"
          + " settings of the one with the default route, from systemd-networkd, netplan or"
          + " ifupdown. It is safe over SSH: everything is undone unless the same addresses and"
          + " gateway are back within 120 s."
    },
    footer = {
      "",
      "Examples:",
      "  braid guest enable --transparent",
      "  braid guest enable",
      "  braid guest enable --mode balance-alb",
      "",
      "Exit codes: 0 enabled, 1 refused or undone, 2 wrong input."
    })
public final class EnableCommand implements Runnable {
  @Option(
      names = "--transparent",
      description =
          "Keep the machine's interface and its settings. It gets the further name ssi0, and"
              + " 'braid status' lists the cluster's NICs. Recommended for a machine that does real work.")
  private boolean transparent;

  @Option(
      names = "--nic",
      paramLabel = "NIC",
      description =
          "Name, MAC address or PCI address of a virtio NIC that becomes a member even if no node"
              + " answers on it; repeatable.")
  private List<String> nics = new ArrayList<>();

  @Option(
      names = "--mode",
      paramLabel = "MODE",
      description =
          "Mode of the bond of the NICs: active-backup (default), or balance-alb to use all devices of the per-NIC layout.")
  private String mode = BondMode.ACTIVE_BACKUP.text();

  @Option(
      names = "--driver",
      paramLabel = "DRIVER",
      description =
          "Driver of the NICs: vfio (Braid's), kernel, or auto (default), which is vfio behind an"
              + " IOMMU.")
  private Enablement.Driver driver = Enablement.Driver.AUTO;

  @Option(names = "--dry-run", description = "Run all checks, show the plan, and change nothing.")
  private boolean dryRun;

  @Spec private @Nullable CommandSpec spec;

  /// Made by picocli.
  public EnableCommand() {}

  @Override
  public void run() {
    Enablement.Request request = new Enablement.Request(List.copyOf(nics), mode(), driver, dryRun);
    Enablement enablement = onThisMachine(Objects.requireNonNull(spec).commandLine());
    Finding ring = HostChecks.ioUring();
    if (ring.level() != Level.OK) {
      throw new ConfigException(ring.subject(), ring.text(), ring.remedy());
    }
    if (transparent) {
      enablement.enableTransparent(request);
    } else {
      enablement.enable(request);
    }
  }

  private BondMode mode() {
    try {
      return BondMode.of(mode);
    } catch (IllegalArgumentException _) {
      throw new RefusedException(
          RefusedException.Kind.INVALID,
          "--mode " + mode + ": there is no such mode",
          "Choose one of " + String.join(", ", BondMode.texts()));
    }
  }

  /// The steps of a subcommand of `braid guest`, which print to its output.
  static Enablement onThisMachine(CommandLine command) {
    ParseResult parent = command.getParent().getParseResult();
    if (!parent.matchedOptions().isEmpty()) {
      throw new CommandLine.ParameterException(
          command,
          "%s before '%s' would have no effect"
              .formatted(
                  parent.matchedOptions().getFirst().longestName(), command.getCommandName()));
    }
    PrintWriter out = command.getOut();
    return new Enablement(
        new LocalMachine(),
        line -> {
          out.println(line);
          out.flush();
        });
  }
}
