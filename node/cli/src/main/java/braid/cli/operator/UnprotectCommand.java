package braid.cli.operator;

import braid.control.Json;
import braid.daemon.config.DidYouMean;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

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
    JsonNode result = operator.ask("bridge.unprotect", Json.object().put("name", bridge));
    boolean changed = result.path("changed").booleanValue(true);
    operator.done(result, "bridge " + bridge + ": " + (changed ? "no longer protected" : absent()));
  }

  private String absent() {
    List<String> known =
        operator.ask("status", Json.object()).path("bridges").findValuesAsString("name");
    return "was not protected. "
        + (known.isEmpty()
            ? "This node protects no bridge."
            : "There is no protected bridge of that name. " + DidYouMean.didYouMean(bridge, known));
  }
}
