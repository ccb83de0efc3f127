package braid.cli.operator;

import braid.control.Json;
import braid.control.NodeView;
import braid.control.Provisioning;
import braid.control.health.Kind;
import braid.port.Clock;
import braid.port.text.PlainText;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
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
  private static final Duration STANDBY_PATIENCE = Duration.ofSeconds(10);
  private static final Duration POLL = Duration.ofMillis(250);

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
            .map(step -> "\n  " + PlainText.of(step.stringValue("")))
            .collect(Collectors.joining());
    String outcome;
    if (dryRun && !steps.isEmpty()) {
      outcome = "nothing was changed; the node would" + steps;
    } else {
      String done = steps.isEmpty() ? "protected already" : "protected. Test it with 'braid drill'";
      outcome = awaitStandby().map(why -> "configured, but unprotected: " + why).orElse(done);
    }
    String warnings = UnprotectedInterfaces.warnings(operator, List.of(bridge));
    operator.done(result, warnings + "bridge " + bridge + ": " + outcome);
  }

  /// Gives new members some time to prove themselves.
  ///
  /// @return why the bridge is still unprotected; empty if it is not
  private Optional<String> awaitStandby() {
    long end = Clock.SYSTEM.nanos() + STANDBY_PATIENCE.toNanos();
    Optional<String> why = whyUnprotected();
    while (why.isPresent() && Clock.SYSTEM.nanos() - end < 0) {
      LockSupport.parkNanos(POLL.toNanos());
      why = whyUnprotected();
    }
    return why;
  }

  private Optional<String> whyUnprotected() {
    return Json.read(NodeView.Status.class, operator.ask("status", Json.object()))
        .conditions()
        .stream()
        .filter(condition -> condition.kind().equals(Kind.BRIDGE_UNPROTECTED.text()))
        .filter(condition -> condition.subject().equals(bridge))
        .map(condition -> PlainText.of(condition.line()))
        .findFirst();
  }
}
