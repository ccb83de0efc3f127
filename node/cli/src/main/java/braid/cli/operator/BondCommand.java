package braid.cli.operator;

import braid.control.Json;
import braid.control.NodeView;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.HelpCommand;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// `braid bond`: shows and steers the bonds of a node.
@Command(
    name = "bond",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    description = "Shows and steers bonds.",
    subcommands = HelpCommand.class,
    footer = {"", "Example:", "  braid bond show bond0"})
public final class BondCommand extends CommandGroup {
  /// Made by picocli.
  public BondCommand() {}

  @Command(
      name = "show",
      mixinStandardHelpOptions = true,
      description = "Shows bonds with their options and members; * is the member in use.",
      footer = {"", "Example:", "  braid bond show bond0 -o json"})
  void show(
      @Mixin Operator operator,
      @Parameters(
              arity = "0..1",
              paramLabel = "BOND",
              description = "The bond to show; default: all.")
          @Nullable String bond) {
    ObjectNode args = Json.object();
    if (bond != null) {
      args.put("bond", bond);
    }
    JsonNode result = operator.ask("bonds", args);
    if (operator.json()) {
      operator.print(Json.line(result));
      return;
    }
    List<NodeView.Bond> bonds = new ArrayList<>();
    result.forEach(each -> bonds.add(Json.read(NodeView.Bond.class, each)));
    operator.print(Screens.bonds(bonds));
  }

  @Command(
      name = "set-active",
      mixinStandardHelpOptions = true,
      description = "Sends through this member as long as it is healthy.",
      footer = {
        "",
        "Example:",
        "  braid bond set-active bond0 a1",
        "  braid bond set-active bond0 auto    # the bond chooses by its own rules again"
      })
  void setActive(
      @Mixin Operator operator,
      @Parameters(paramLabel = "BOND", description = "A bond of this node.") String bond,
      @Parameters(paramLabel = "MEMBER", description = "A member's name, or 'auto'.")
          String member) {
    boolean auto = member.equals("auto");
    JsonNode result =
        operator.ask(
            "bond.set-active", Json.object().put("bond", bond).put("member", auto ? "" : member));
    operator.done(
        result, auto ? bond + ": chooses its active member itself" : bond + ": active " + member);
  }

  @Command(
      name = "set-mode",
      mixinStandardHelpOptions = true,
      description = "Changes how the bond spreads frames; loses none.",
      footer = {"", "Example:", "  braid bond set-mode bond0 flowlet"})
  void setMode(
      @Mixin Operator operator,
      @Parameters(paramLabel = "BOND", description = "A bond of this node.") String bond,
      @Parameters(
              paramLabel = "MODE",
              description =
                  "One of 802.3ad, active-backup, balance-rr, balance-xor, broadcast, balance-tlb,"
                      + " balance-alb, flowlet.")
          String mode) {
    JsonNode result =
        operator.ask("bond.set-mode", Json.object().put("bond", bond).put("mode", mode));
    operator.done(result, bond + ": mode " + mode);
  }

  @Command(
      name = "set",
      mixinStandardHelpOptions = true,
      description = {
        "Changes options of a bond, all of them or none; loses no frame.",
        "",
        "Setting a target turns its monitor on, and removing it turns it off."
      },
      footer = {
        "",
        "Example:",
        "  braid bond set bond0 primary=a1 hold=1000ms",
        "  braid bond set bond0 arp-target=10.0.0.1 arp-interval=20ms",
        "  braid bond set bond0 arp-target=    # no probes any more",
        "",
        "Without --save it holds until the node ends or its configuration is reloaded."
      })
  void set(
      @Mixin Operator operator,
      @Mixin SaveOption save,
      @Parameters(index = "0", paramLabel = "BOND", description = "A bond of this node.")
          String bond,
      @Parameters(
              index = "1..*",
              arity = "1..*",
              paramLabel = "OPTION=VALUE",
              description = "Keys and values as in the configuration; 'OPTION=' takes one out.")
          List<String> settings) {
    ObjectNode options = Operator.settings(settings, "OPTION", "primary=a1");
    save.change(
        operator,
        "bond.set-options",
        Json.object().put("bond", bond).set("options", options),
        options.propertyNames().stream()
            .map(name -> bond + ": " + name + " " + shown(options.path(name).stringValue("")))
            .collect(Collectors.joining("\n")));
  }

  private static String shown(String value) {
    return value.isEmpty() ? "as by default" : value;
  }
}
