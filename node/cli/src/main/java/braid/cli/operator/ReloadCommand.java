package braid.cli.operator;

import braid.control.Json;
import braid.port.text.PlainText;
import java.util.StringJoiner;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import tools.jackson.databind.JsonNode;

/// `braid reload`.
@Command(
    name = "reload",
    mixinStandardHelpOptions = true,
    description = {
      "Lets the node read its configuration file again.",
      "",
      "It is checked whole, and applied whole or not at all: a file with an error changes nothing,"
          + " and a correct one changes only what differs."
    },
    footer = {"", "Example:", "  braid config check /etc/braid/braid.yaml && braid reload"})
public final class ReloadCommand implements Runnable {
  @Mixin private final Operator operator = new Operator();

  /// Made by picocli.
  public ReloadCommand() {}

  @Override
  public void run() {
    JsonNode result = operator.ask("reload", Json.object());
    StringJoiner lines = new StringJoiner("\n").setEmptyValue("nothing differs");
    result.path("changes").forEach(line -> lines.add(PlainText.of(line.stringValue(""))));
    operator.done(result, lines.toString());
  }
}
