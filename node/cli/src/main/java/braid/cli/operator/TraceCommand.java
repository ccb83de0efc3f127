package braid.cli.operator;

import braid.control.Json;
import braid.control.TraceResult;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// `braid trace`.
@Command(
    name = "trace",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Shows which way a guest's frame would go now, and what decides that.",
      "",
      "Nothing is sent, and nothing in the node changes."
    },
    footer = {
      "",
      "Examples:",
      "  braid trace vm1 --to 10.0.0.9:443",
      "  braid trace vm1 --to 10.0.0.9:53 --proto udp --from 10.0.0.5:40000",
      "  braid trace --from-lan 02:00:00:00:00:01",
      "",
      "What is not given and not known is assumed, and listed: a bond may choose its member by it."
    })
public final class TraceCommand implements Runnable {
  @Mixin private final Operator operator = new Operator();

  @Parameters(
      arity = "0..1",
      paramLabel = "GUEST",
      description = "The guest, or the protected bridge, that would send the frame.")
  private @Nullable String guest;

  @Option(
      names = "--to",
      paramLabel = "IP[:PORT]",
      description = "Where it would send the frame to.")
  private @Nullable String to;

  @Option(
      names = "--from",
      paramLabel = "IP[:PORT]",
      description = "Its own address and port; default: the address that it has shown.")
  private @Nullable String from;

  @Option(
      names = "--mac",
      paramLabel = "MAC",
      description = "The destination's MAC address; default: as far as the node knows it.")
  private @Nullable String mac;

  @Option(
      names = "--proto",
      paramLabel = "PROTOCOL",
      description = "One of tcp, udp, icmp; default: tcp with a port, otherwise icmp.")
  private @Nullable String protocol;

  @Option(
      names = "--vlan",
      paramLabel = "N",
      description = "The tag that the sender puts into the frame, 1-4094; default: none.")
  private @Nullable Integer vlan;

  @Option(
      names = "--from-lan",
      paramLabel = "MAC",
      description = "Follow a frame for this address that comes from the LAN instead.")
  private @Nullable String fromLan;

  /// Made by picocli.
  public TraceCommand() {}

  @Override
  public void run() {
    ObjectNode args = Json.object();
    Operator.put(args, "guest", guest);
    Operator.put(args, "to", to);
    Operator.put(args, "from", from);
    Operator.put(args, "mac", mac);
    Operator.put(args, "proto", protocol);
    Operator.put(args, "from_lan", fromLan);
    if (vlan != null) {
      args.put("vlan", vlan);
    }
    JsonNode result = operator.ask("trace", args);
    operator.print(
        operator.json() ? Json.line(result) : Screens.trace(Json.read(TraceResult.class, result)));
  }
}
