package braid.cli.operator;

import braid.control.ControlClient;
import braid.control.Json;
import braid.control.NodeView;
import java.io.IOException;
import java.time.Instant;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

/// `braid nics`.
@Command(
    name = "nics",
    mixinStandardHelpOptions = true,
    description = "Lists the NICs of all nodes, as this node's directory knows them.",
    footer = {
      "",
      "Example:",
      "  braid nics --watch",
      "",
      "A map that is STALE is the last one known: traffic goes on without the directory.",
      "With -o json --watch prints one map a line."
    })
public final class NicsCommand implements Runnable {
  private static final String HOME_AND_CLEAR = "\u001b[H\u001b[2J";

  @Mixin private final Operator operator = new Operator();

  @Option(names = "--watch", description = "Go on: print each new map, until Ctrl-C.")
  private boolean watch;

  /// Made by picocli.
  public NicsCommand() {}

  @Override
  public void run() {
    if (!watch) {
      operator.print(text(operator.ask("nics", Json.object())));
      return;
    }
    boolean redraw = !operator.json() && Terminal.present();
    try (ControlClient client = operator.connect()) {
      client.stream(
          "nics.watch",
          Json.object(),
          map -> {
            operator.print((redraw ? HOME_AND_CLEAR : "") + text(map));
            if (operator.out().checkError()) {
              throw new IOException("the reader of the output is gone");
            }
          });
    } catch (IOException e) {
      // As intended with `| head`.
    }
  }

  private String text(JsonNode map) {
    return operator.json()
        ? Json.line(map)
        : Screens.nics(Json.read(NodeView.NicMap.class, map), Instant.now());
  }
}
