package braid.cli.operator;

import braid.control.Json;
import braid.control.Provisioning;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

/// `braid protect`.
@Command(
    name = "protect",
    mixinStandardHelpOptions = true,
    description = {
      "Keeps everything on a Linux bridge connected when its uplink fails.",
      "",
      "Frames stay in the kernel while the uplink works, and go through another NIC of the cluster while"
          + " it does not. The protection is saved, and outlasts reloads, restarts and upgrades."
    },
    footer = {"", "Examples:", "  braid protect vmbr0 --dry-run", "  braid protect vmbr0 hold=5s"})
public final class ProtectCommand implements Runnable {
  @Mixin private final Operator operator = new Operator();

  @Parameters(index = "0", paramLabel = "BRIDGE", description = "A bridge of this host.")
  private String bridge = "";

  @Parameters(
      index = "1..*",
      paramLabel = "KEY=VALUE",
      description = "As below 'bridges' in the configuration; 'KEY=' takes one out.")
  private List<String> settings = new ArrayList<>();

  @Option(names = "--dry-run", description = "Show what would be done, and change nothing.")
  private boolean dryRun;

  /// Made by picocli.
  public ProtectCommand() {}

  @Override
  public void run() {
    JsonNode result =
        operator.ask(
            "bridge.protect",
            Json.object()
                .put("name", bridge)
                .put("dry_run", dryRun)
                .set("settings", Operator.settings(settings, "KEY", "hold=5s")),
            Provisioning.PATIENCE);
    String steps =
        result
            .path("steps")
            .valueStream()
            .map(step -> "\n  " + Table.clean(step.stringValue("")))
            .collect(Collectors.joining());
    String notes =
        steps
            .lines()
            .filter(step -> step.startsWith("  note: "))
            .map(note -> "\n" + note)
            .collect(Collectors.joining());
    String outcome =
        dryRun
            ? "nothing was changed; the node would" + steps
            : "protected. Test it with 'braid drill'" + notes;
    String warnings = UnprotectedInterfaces.warnings(operator, List.of(bridge));
    operator.done(
        result,
        warnings + "bridge " + bridge + ": " + (steps.isEmpty() ? "protected already" : outcome));
  }
}
