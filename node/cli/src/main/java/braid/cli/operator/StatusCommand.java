package braid.cli.operator;

import braid.control.Json;
import braid.control.NodeView;
import java.time.Instant;
import picocli.CommandLine.Command;
import picocli.CommandLine.IExitCodeGenerator;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

/// `braid status`.
@Command(
    name = "status",
    mixinStandardHelpOptions = true,
    description = {
      "Shows whether all is well, what carries the traffic and what stands by.",
      "",
      "On a terminal this is one screen, with each cause of a problem once. A pipe gets all that"
          + " --wide shows."
    },
    footer = {
      "",
      "Examples:",
      "  braid status",
      "  braid status --wide",
      "  braid status --check",
      "",
      "DROPS are losses, without the copies that a switch sends to members not in use. All ports but the",
      "ends of switches are what 'braid capture' takes."
    })
public final class StatusCommand implements Runnable, IExitCodeGenerator {
  @Mixin private final Operator operator = new Operator();

  @Option(
      names = "--wide",
      description = "Show every condition, the other nodes, the paths and the ports' counters.")
  private boolean wide;

  @Option(
      names = "--check",
      description = "End with 1 if there is a fault, such as a LAN that no member reaches.")
  private boolean check;

  private boolean fault;

  /// Made by picocli.
  public StatusCommand() {}

  @Override
  public void run() {
    JsonNode result = operator.ask("status", Json.object());
    fault = !result.path("failures").isEmpty();
    operator.print(
        operator.json() ? Json.line(result) : screen(Json.read(NodeView.Status.class, result)));
  }

  @Override
  public int getExitCode() {
    return check && fault ? 1 : 0;
  }

  private String screen(NodeView.Status node) {
    Instant now = Instant.now();
    if (FrontEndScreen.fits(node)) {
      return FrontEndScreen.status(node) + (wide ? "\n" + Screens.status(node, now) : "");
    }
    return wide || !Terminal.present() ? Screens.status(node, now) : StatusScreen.of(node, now);
  }
}
