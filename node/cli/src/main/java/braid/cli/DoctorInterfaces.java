package braid.cli;

import braid.cli.operator.Table;
import braid.cli.operator.Table.Mood;
import braid.cli.operator.Units;
import braid.control.Json;
import braid.control.NodeView;
import braid.daemon.host.UplinkWays.Uplink;
import braid.daemon.host.UplinkWays.Way;
import braid.daemon.host.path.HostNetwork;
import braid.daemon.host.path.InterfaceRole;
import braid.daemon.host.path.InterfaceRole.Role;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.ToLongFunction;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// The part of `braid doctor` that says how this host's interfaces can be used.
///
/// @param uplinks each interface with all ways to make it a NIC
/// @param mbps    the speed of an interface in Mbit/s, 0 if it is unknown
record DoctorInterfaces(HostNetwork host, List<Uplink> uplinks, ToLongFunction<String> mbps) {
  /// Whether a node could have a NIC on this host.
  boolean anyUsable() {
    return uplinks.stream().anyMatch(this::usable);
  }

  private boolean usable(Uplink uplink) {
    return uplink.fastest().isPresent() || !role(uplink).bridge().isEmpty();
  }

  private InterfaceRole role(Uplink uplink) {
    return InterfaceRole.of(host, uplink.name());
  }

  /// One line for each interface that is of use. If there is none, the reasons are what helps.
  String brief() {
    List<Uplink> useful =
        uplinks.stream()
            .filter(uplink -> usable(uplink) && role(uplink).role() != Role.INTERNAL)
            .toList();
    if (useful.isEmpty()) {
      return wide();
    }
    Table table = new Table("INTERFACE", "LINK", ">SPEED", "HAS", "USE");
    for (Uplink uplink : useful) {
      InterfaceRole role = role(uplink);
      describe(table.row(), uplink).cell(evidence(role)).cell(advice(uplink, role));
    }
    return table
        + "'braid doctor --wide' lists every interface, with each NIC type that it allows.";
  }

  private Table describe(Table row, Uplink uplink) {
    return row.cell(uplink.name())
        .cell(uplink.carrier() ? "up" : "down", uplink.carrier() ? Mood.GOOD : Mood.BAD)
        .cell(Units.speed(mbps.applyAsLong(uplink.name())));
  }

  private static String evidence(InterfaceRole role) {
    String address = role.addresses().isEmpty() ? "no address" : role.addresses().getFirst() + "";
    return (role.role() == Role.LAN ? "the default route" : address)
        + (role.bridge().isEmpty() ? "" : ", in bridge " + role.bridge());
  }

  private String advice(Uplink uplink, InterfaceRole role) {
    if (role.role() == Role.CLUSTER) {
      return "as the link to the other hosts";
    }
    String how =
        role.bridge().isEmpty()
            ? "--nic " + uplink.fastest().orElseThrow().option()
            : "braid protect %1$s, or --nic a%2$d=tap:brd-a%2$d,bridge=%1$s"
                .formatted(role.bridge(), uplinks.indexOf(uplink));
    return role.role() == Role.LAN ? how : "if it leads to the LAN: " + how;
  }

  /// Each way to use each interface, with its option or with what stands against it.
  String wide() {
    if (uplinks.isEmpty()) {
      return "this host has no network interface that leads anywhere: 'ip link' shows those there are";
    }
    Table table = new Table("INTERFACE", "LINK", ">SPEED", "KIND", "CAN BE", "");
    for (Uplink uplink : uplinks) {
      Optional<Way> fastest = uplink.fastest();
      for (Way way : uplink.ways()) {
        table.row();
        if (way.equals(uplink.ways().getFirst())) {
          describe(table, uplink);
        } else {
          table.cell("").cell("").cell("");
        }
        table
            .cell(word(way))
            .cell(
                Optional.of(way).equals(fastest) ? "fastest" : way.possible() ? "yes" : "no",
                way.possible() ? Mood.GOOD : Mood.PLAIN)
            .cell(way.possible() ? "--nic " + way.option() : way.problem());
      }
    }
    return table.toString().stripTrailing();
  }

  private static String word(Way way) {
    return way.kind().name().toLowerCase(Locale.ROOT);
  }

  /// All interfaces, for programs.
  ObjectNode json() {
    ObjectNode json = Json.object();
    ArrayNode interfaces = json.putArray("interfaces");
    for (Uplink uplink : uplinks) {
      InterfaceRole role = role(uplink);
      ObjectNode entry =
          interfaces
              .addObject()
              .put("name", uplink.name())
              .put("up", uplink.carrier())
              .put("mbps", mbps.applyAsLong(uplink.name()))
              .put("role", NodeView.word(role.role()))
              .put("bridge", role.bridge());
      uplink.fastest().ifPresent(way -> entry.put("fastest", word(way)));
      ArrayNode ways = entry.putArray("ways");
      for (Way way : uplink.ways()) {
        ObjectNode one = ways.addObject().put("kind", word(way)).put("possible", way.possible());
        if (way.possible()) {
          one.put("nic", way.option());
        } else {
          one.put("problem", way.problem());
        }
      }
    }
    return json;
  }
}
