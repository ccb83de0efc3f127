package braid.cli.operator;

import braid.control.Json;
import braid.control.NodeView;
import braid.daemon.config.DidYouMean;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// `braid guests`: adds, changes and removes guests of a running node.
@Command(
    name = "guests",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    description = {
      "Adds, changes and removes guests without editing a file.",
      "",
      "Changes are saved, and outlast reloads, restarts and upgrades. Repeating one does nothing."
    },
    subcommands = CommandLine.HelpCommand.class,
    footer = {"", "Example:", "  braid guests add vm2 vlan=20"})
public final class GuestsCommand extends CommandGroup {
  /// Made by picocli.
  public GuestsCommand() {}

  @Command(
      name = "list",
      mixinStandardHelpOptions = true,
      description = "Lists all guests of the node.",
      footer = {"", "Example:", "  braid guests list -o json"})
  void list(@Mixin Operator operator) {
    JsonNode result = operator.ask("guests", Json.object());
    List<NodeView.Guest> guests =
        result.valueStream().map(each -> Json.read(NodeView.Guest.class, each)).toList();
    operator.done(
        result, guests.isEmpty() ? "This node has no guest." : Screens.guests(guests).toString());
  }

  @Command(
      name = "add",
      mixinStandardHelpOptions = true,
      description = {
        "Adds a guest.",
        "",
        "By default its socket is /run/braid/NAME.sock, and it uses the node's only bond or NIC.",
        "It learns the names of the hosts and their NICs only with view=on."
      },
      footer = {
        "",
        "Examples:",
        "  braid guests add vm2 bond=all vlan=20",
        "  braid guests add containers tap=braid0"
      })
  void add(
      @Mixin Operator operator,
      @Parameters(index = "0", paramLabel = "NAME", description = "Of the new guest.") String name,
      @Parameters(
              index = "1..*",
              paramLabel = "KEY=VALUE",
              description = "As below 'guests' in the configuration.")
          @Nullable List<String> settings) {
    operator.changed(
        operator.ask("guest.add", arguments(name, settings == null ? List.of() : settings)),
        "guest " + name,
        "added",
        "exists already");
  }

  @Command(
      name = "set",
      mixinStandardHelpOptions = true,
      description = {
        "Changes settings of an added guest.",
        "",
        "'mac', 'allow', 'anti-spoof', 'view', 'transparent', 'per-nic', 'devices', 'offload',"
            + " 'fixed-memory' and 'receive-offloads' can also be set for a guest of the"
            + " configuration file."
      },
      footer = {"", "Example:", "  braid guests set vm2 rate=100 vlan="})
  void set(
      @Mixin Operator operator,
      @Parameters(index = "0", paramLabel = "NAME", description = "An added guest.") String name,
      @Parameters(
              index = "1..*",
              arity = "1..*",
              paramLabel = "KEY=VALUE",
              description = "As below 'guests' in the configuration; 'KEY=' takes one out.")
          List<String> settings) {
    operator.changed(
        operator.ask("guest.set", arguments(name, settings)),
        "guest " + name,
        "changed",
        "has these settings already");
  }

  @Command(
      name = "remove",
      mixinStandardHelpOptions = true,
      description = "Disconnects and removes an added guest.",
      footer = {"", "Example:", "  braid guests remove vm2"})
  void remove(
      @Mixin Operator operator,
      @Parameters(paramLabel = "NAME", description = "An added guest.") String name) {
    JsonNode result = operator.ask("guest.remove", Json.object().put("name", name));
    operator.done(
        result,
        "guest "
            + name
            + ": "
            + (result.path("changed").booleanValue(true) ? "removed" : absent(operator, name)));
  }

  private static String absent(Operator operator, String name) {
    List<String> known =
        operator.ask("guests", Json.object()).findValuesAsString("name").stream()
            .filter(guest -> !guest.contains(":")) // not the further devices of a per-NIC guest
            .toList();
    return "does not exist. "
        + (known.isEmpty() ? "This node has no guest." : DidYouMean.didYouMean(name, known));
  }

  private static ObjectNode arguments(String name, List<String> settings) {
    return Json.object()
        .put("name", name)
        .set("settings", Operator.settings(settings, "KEY", "vlan=20"));
  }
}
