package braid.cli.operator;

import static braid.control.RefusedException.Kind.INVALID;

import braid.control.ControlClient;
import braid.control.Json;
import braid.control.RefusedException;
import java.time.Duration;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.HelpCommand;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// `braid nic`: adds and removes NICs of a running node.
@Command(
    name = "nic",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    description = "Plugs this node's NICs in and out while it runs.",
    subcommands = HelpCommand.class,
    footer = {"", "Example:", "  braid nic drain a1 && braid nic remove a1"})
public final class NicCommand extends CommandGroup {
  /// Made by picocli.
  public NicCommand() {}

  @Command(
      name = "add",
      mixinStandardHelpOptions = true,
      description = "Plugs a NIC in; keys as of 'braid node --nic'.",
      footer = {
        "",
        "Example:",
        "  braid nic add a1=tap:brd-a1,bridge=br1,uplink=eth1",
        "",
        "Without --save it holds until the node ends or its configuration is reloaded."
      })
  void add(
      @Mixin Operator operator,
      @Mixin SaveOption save,
      @Parameters(
              paramLabel = "NAME=KIND:IFNAME[,KEY=VALUE...]",
              description = "The NIC, and with bonds=BOND[+BOND...] the bonds that it joins.")
          String nic) {
    ObjectNode args = nic(nic);
    save.change(operator, "nic.add", args, "nic " + args.path("name").stringValue("") + ": added");
  }

  /// `a1=tap:brd-a1,bridge=br1` as the protocol has it: a name and settings.
  static ObjectNode nic(String text) {
    int equals = text.indexOf('=');
    if (equals <= 0) {
      throw wrong(text);
    }
    ObjectNode settings = Json.object();
    // The first setting may be written KIND:IFNAME, as in --nic.
    String rest = text.substring(equals + 1).replaceFirst("^([a-zA-Z]+):", "$1=");
    String key = "";
    for (String pair : rest.split(",", -1)) {
      int middle = pair.indexOf('=');
      if (middle < 0 && key.equals("bonds")) {
        settings.put(key, settings.path(key).stringValue("") + "," + pair.strip());
        continue;
      }
      key = pair.substring(0, Math.max(0, middle)).strip().toLowerCase(Locale.ROOT);
      if (key.isEmpty() || settings.get(key) != null) {
        throw wrong(text);
      }
      settings.put(key, pair.substring(middle + 1).strip());
    }
    return Json.object().put("name", text.substring(0, equals)).set("settings", settings);
  }

  private static RefusedException wrong(String text) {
    return new RefusedException(
        INVALID,
        "'" + text + "' is not NAME=KIND:IFNAME[,KEY=VALUE...], each key once",
        "For instance a1=tap:brd-a1,bridge=br1");
  }

  @Command(
      name = "remove",
      mixinStandardHelpOptions = true,
      description = {
        "Takes a NIC out of its bonds and closes it.",
        "",
        "Drain it first to lose nothing."
      },
      footer = {"", "Example:", "  braid nic remove a1"})
  void remove(
      @Mixin Operator operator,
      @Mixin SaveOption save,
      @Parameters(paramLabel = "NAME", description = "A NIC of this node.") String name,
      @Option(names = "--force", description = "Also when it is the last usable member of a bond.")
          boolean force) {
    save.change(
        operator,
        "nic.remove",
        Json.object().put("name", name).put("force", force),
        "nic " + name + ": removed");
  }

  @Command(
      name = "drain",
      mixinStandardHelpOptions = true,
      description = {
        "Moves traffic off a NIC, and returns when it holds no frame any more.",
        "",
        "It stays plugged in, unused, until it is removed or used again."
      },
      footer = {
        "",
        "Example:",
        "  braid nic drain a1",
        "  braid nic drain a1 --undo    # use it again"
      })
  void drain(
      @Mixin Operator operator,
      @Parameters(paramLabel = "NAME", description = "A NIC of this node.") String name,
      @Option(
              names = "--timeout",
              paramLabel = "SECONDS",
              description = "How long to wait for the last frame, 0-3600; default 10.",
              defaultValue = "10")
          int seconds,
      @Option(names = "--undo", description = "Use a drained NIC again.") boolean undo) {
    if (undo) {
      JsonNode result = operator.ask("nic.resume", Json.object().put("name", name));
      operator.done(result, "nic " + name + ": in use again");
      return;
    }
    if (seconds < 0 || seconds > 3600) {
      throw new RefusedException(INVALID, "--timeout " + seconds, "Give 0 to 3600 seconds.");
    }
    Duration patience = Duration.ofSeconds(seconds);
    ObjectNode args = Json.object().put("name", name).put("patience_ms", patience.toMillis());
    try (ControlClient client = operator.connect()) {
      JsonNode result = client.ask("nic.drain", args, patience);
      operator.done(result, "nic " + name + ": drained, it holds no frame");
    }
  }
}
