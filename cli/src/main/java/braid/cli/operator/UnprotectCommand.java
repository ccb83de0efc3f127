package braid.cli.operator;

import braid.control.Json;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `braid unprotect`.
@Command(
    name = "unprotect",
    mixinStandardHelpOptions = true,
    description = {
      "Undoes 'braid protect'.",
      "",
      "The bridge returns to its uplink at once, whether or not that works."
    },
    footer = {"", "Example:", "  braid unprotect vmbr0"})
public final class UnprotectCommand implements Runnable {
  @Mixin private final Operator operator = new Operator();

  @Parameters(paramLabel = "BRIDGE", description = "A protected bridge.")
  private String bridge = "";

  /// Made by picocli.
  public UnprotectCommand() {}

  @Override
  public void run() {
    operator.changed(
        operator.ask("bridge.unprotect", Json.object().put("name", bridge)),
        "bridge " + bridge,
        "no longer protected",
        "was not protected");
  }
}
