package braid.cli.operator;

import braid.cli.libvirt.Detacher;
import braid.cli.libvirt.DomainReport;
import braid.cli.libvirt.NodeGuests;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `braid detach`.
@Command(
    name = "detach",
    mixinStandardHelpOptions = true,
    description = {
      "Gives an attached libvirt domain its former interfaces back.",
      "",
      "Your later changes to the definition stay. A running machine keeps its guest: repeat the"
          + " command after it was shut down."
    },
    footer = {"", "Example:", "  braid detach web1"})
public final class DetachCommand implements Runnable {
  @Mixin private final Operator operator = new Operator();

  @Parameters(paramLabel = "DOMAIN", description = "Its name or UUID.")
  private String domain = "";

  @Option(names = "--dry-run", description = "Show the difference, and change nothing.")
  private boolean dryRun;

  /// Made by picocli.
  public DetachCommand() {}

  @Override
  public void run() {
    DomainReport report = new Detacher(new NodeGuests(operator::ask), domain, dryRun).detach();
    operator.done(report.json(), report.text());
  }
}
