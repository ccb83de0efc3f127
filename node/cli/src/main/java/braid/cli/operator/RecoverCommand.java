package braid.cli.operator;

import braid.control.ClusterControl;
import braid.control.Json;
import braid.port.text.PlainText;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

/// `braid cluster recover`.
@Command(
    name = "recover",
    mixinStandardHelpOptions = true,
    description = {
      "Makes this node the only voter, after a majority of the voters was lost for good.",
      "",
      "Run it on one surviving host, while the node runs there. It refuses while a majority works."
          + " The other nodes follow by themselves, and so do lost voters that return. No traffic"
          + " is interrupted."
    },
    footer = {"", "Examples:", "  braid cluster recover --dry-run", "  braid cluster recover"})
public final class RecoverCommand implements Runnable {
  @Option(names = "--dry-run", description = "Says what it would do, and changes nothing.")
  private boolean dryRun;

  @Mixin private final Operator operator = new Operator();

  /// Made by picocli.
  public RecoverCommand() {}

  @Override
  public void run() {
    if (dryRun || !operator.json()) {
      JsonNode plan = ask(true);
      operator.done(plan, describe(plan) + (dryRun ? "\nNothing was changed." : ""));
    }
    if (!dryRun) {
      JsonNode result = ask(false);
      String removals =
          result
              .path("lost")
              .valueStream()
              .map(node -> "\n  braid cluster remove " + PlainText.of(node.stringValue("")))
              .collect(Collectors.joining());
      operator.done(
          result,
          "voters: "
              + VotersCommand.names(result.path("voters"))
              + (removals.isEmpty()
                  ? ""
                  : "\nNext, remove the nodes that will not return:" + removals));
    }
  }

  private JsonNode ask(boolean onlyCheck) {
    return operator.ask(
        "cluster.recover", Json.object().put("dry_run", onlyCheck), ClusterControl.PATIENCE);
  }

  private static String describe(JsonNode plan) {
    JsonNode lost = plan.path("lost");
    boolean tooFew = 2 * lost.size() >= plan.path("voters").size();
    return """
    The voters (%s) %s%s.
    This node will become the only voter, and begin a new log beside the old one.
    The owners of addresses will be rebuilt from the attached guests.
    Certificates, guests and removals stay as they are.\
    """
        .formatted(
            VotersCommand.names(plan.path("voters")),
            tooFew ? "have no majority" : "cannot commit a change",
            lost.isEmpty() ? "" : ": no answer from " + VotersCommand.names(lost));
  }
}
