package braid.cli.operator;

import braid.control.ClusterControl;
import braid.control.Json;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

/// `braid cluster remove`.
@Command(
    name = "remove",
    mixinStandardHelpOptions = true,
    description = {
      "Removes a node from the cluster, whether it runs or not.",
      "",
      "It loses its vote and its connections, and all nodes refuse its certificate from now on. Its"
          + " guests keep the NICs of their own host. The name can join again with a new token."
    },
    footer = {"", "Example:", "  braid cluster remove gamma"})
public final class RemoveNodeCommand implements Runnable {
  @Parameters(paramLabel = "NODE", description = "The name of the node.")
  private String node = "";

  @Mixin private final Operator operator = new Operator();

  /// Made by picocli.
  public RemoveNodeCommand() {}

  @Override
  public void run() {
    JsonNode result =
        operator.ask("cluster.remove", Json.object().put("node", node), ClusterControl.PATIENCE);
    String how =
        result.path("connected").booleanValue(false)
            ? "is removed"
            : "is not connected (if it should be, check the name); it is removed all the same";
    operator.done(
        result,
        "node %s %s, and its certificate is refused\n%s".formatted(node, how, rest(result)));
  }

  /// What an operator has to know of the cluster after a removal, in one or two lines.
  public static String rest(JsonNode removal) {
    String uninformed = VotersCommand.names(removal.path("uninformed"));
    return "voters: "
        + VotersCommand.names(removal.path("voters"))
        + (uninformed.isEmpty()
            ? ""
            : "\nnot confirmed by %s: such a node accepts it until it has heard of the removal"
                .formatted(uninformed));
  }
}
