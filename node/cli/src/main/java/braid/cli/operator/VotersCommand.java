package braid.cli.operator;

import braid.control.ClusterControl;
import braid.control.Json;
import braid.control.NodeView;
import braid.port.text.PlainText;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

/// `braid cluster voters`.
@Command(
    name = "voters",
    mixinStandardHelpOptions = true,
    description = {
      "Shows the nodes that vote, or changes them while the cluster runs.",
      "",
      "A majority of the voters decides who owns a guest's address. Three survive the loss of one"
          + " host, five of two. No file has to be changed and no node restarted."
    },
    footer = {"", "Examples:", "  braid cluster voters", "  braid cluster voters alpha beta gamma"})
public final class VotersCommand implements Runnable {
  private static final int ADVISED = 3;

  @Parameters(
      paramLabel = "NODE",
      arity = "0..*",
      split = ",",
      description = "All nodes that are to vote, 1 to 9. New ones must be running.")
  private List<String> nodes = new ArrayList<>();

  @Mixin private final Operator operator = new Operator();

  /// Made by picocli.
  public VotersCommand() {}

  @Override
  public void run() {
    JsonNode result =
        nodes.isEmpty()
            ? operator.ask("cluster.voters", Json.object())
            : operator.ask(
                "cluster.set-voters",
                Json.object().set("nodes", Json.of(nodes)),
                ClusterControl.PATIENCE);
    operator.done(result, "voters: " + names(result.path("voters")));
  }

  /// The voters for `braid status`, with a suggestion while there could be three and are fewer.
  static String summary(NodeView.Directory directory) {
    String voters = String.join(" ", directory.voters());
    if (!tooFew(directory)) {
      return voters;
    }
    String three =
        Stream.concat(directory.voters().stream(), directory.nodes().stream())
            .distinct()
            .limit(ADVISED)
            .collect(Collectors.joining(" "));
    return voters
        + "; three would survive the loss of any one: 'braid cluster voters "
        + three
        + "'";
  }

  /// The cluster has enough nodes to survive the loss of a voter, but not enough voters.
  static boolean tooFew(NodeView.Directory directory) {
    int voters = directory.voters().size();
    return voters > 0 && voters < ADVISED && directory.nodes().size() >= ADVISED;
  }

  /// An array of names as words.
  static String names(JsonNode array) {
    return array
        .valueStream()
        .map(name -> PlainText.of(name.stringValue("")))
        .collect(Collectors.joining(" "));
  }
}
