package braid.cli.operator;

import braid.cli.operator.Table.Mood;
import braid.control.NodeView;
import braid.control.TraceResult;
import braid.control.WholeGuest;
import braid.control.health.Condition;
import braid.control.health.Health;
import braid.control.health.Level;
import braid.port.text.PlainText;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// The output of commands for people, at most 100 columns wide for names of usual length, and never
/// more than [Table#COLUMNS]. Pure.
final class Screens {
  private static final int WIDTH = 86;

  /// Of a step of a frame's way.
  private static final int TEXT = 78;

  private Screens() {}

  /// `braid status` in a pipe or with `--wide`; programs read it, so it may only gain fields.
  static String status(NodeView.Status node, Instant now) {
    StringBuilder out = new StringBuilder();
    Table head = new Table("", "");
    head.row()
        .cell("node")
        .cell(
            "%s, braid %s, pid %d, up %s"
                .formatted(node.node(), node.version(), node.pid(), ago(node.startedAt(), now)));
    head.row()
        .cell("config")
        .cell("%s, applied %s ago".formatted(node.config(), ago(node.configApplied(), now)));
    node.notes().forEach(note -> head.row().cell("note").cell(note));
    node.unsaved()
        .forEach(change -> head.row().cell("unsaved").cell(change + ", until the next reload"));
    NodeView.Directory directory = node.directory();
    head.row()
        .cell("directory")
        .cell(directory(directory), directory.stale() ? Mood.BAD : Mood.PLAIN);
    if (!directory.voters().isEmpty()) {
      head.row().cell("voters").cell(VotersCommand.summary(directory));
    }
    if (!node.certificates().isEmpty()) {
      Instant expires = node.certificates().getFirst().expires();
      head.row().cell("certificate").cell("until " + LocalDate.ofInstant(expires, ZoneOffset.UTC));
    }
    health(head, node, now);
    accepted(node).forEach(line -> head.row().cell("accepted").cell(line));
    out.append(head);
    section(out, node.bridges(), bridges(node.bridges()));
    section(out, node.guests(), guests(node.guests()));
    section(out, node.bonds(), bondLines(node.bonds()));
    node.bonds().forEach(bond -> out.append(notes(bond, node.conditions())));
    out.append(PathScreens.singleFailures(node.bonds()));
    section(out, node.peers(), peers(node.peers(), now));
    out.append(PathScreens.paths(node.bonds()));
    section(out, node.ports(), ports(node.ports()));
    return out.toString();
  }

  private static void health(Table head, NodeView.Status node, Instant now) {
    if (node.conditions().isEmpty()) {
      head.row().cell("health").cell("ok", Mood.GOOD);
      return;
    }
    Level worst = Health.worst(node.conditions());
    head.row()
        .cell("health")
        .cell(
            "%s: %d to fix, %d to look at%s"
                .formatted(
                    NodeView.word(worst),
                    node.failures().size(),
                    node.warnings().size(),
                    node.ready() ? "" : "; NOT READY"),
            Mood.BAD);
    for (Condition each : node.conditions()) {
      boolean fault = each.level() == Level.FAULT;
      String mark = fault ? "FAULT" : "WARNING";
      for (String line : wrapped(each.text() + " (" + ago(each.since(), now) + ")")) {
        head.row().cell(mark, Mood.BAD).cell(line, fault ? Mood.BAD : Mood.PLAIN);
        mark = "";
      }
      wrapped(each.remedy()).forEach(line -> head.row().cell("").cell("  " + line));
    }
  }

  /// Lines that fit beside the marks; a longer word is not cut.
  private static List<String> wrapped(String text) {
    return text.isEmpty() ? List.of() : Table.wrapped(text, WIDTH);
  }

  private static void section(StringBuilder out, List<?> content, Table table) {
    if (!content.isEmpty()) {
      out.append('\n').append(table);
    }
  }

  private static String directory(NodeView.Directory directory) {
    if (directory.kind().equals("none")) {
      return "none: this node knows its own NICs only";
    }
    String state = directory.stale() ? "STALE (" + directory.reason() + ")" : "fresh";
    return "%s, map %d, %s, nodes: %s%s"
        .formatted(
            directory.kind(),
            directory.version(),
            state,
            String.join(" ", directory.nodes()),
            directory.stopped().isEmpty()
                ? ""
                : "; stopped: " + String.join(" ", directory.stopped()));
  }

  private static String ago(Instant then, Instant now) {
    return Units.span(Duration.between(then, now));
  }

  /// A line for each bridge that may fail over although that changes whom its stations reach.
  static List<String> accepted(NodeView.Status node) {
    return node.bridges().stream()
        .filter(bridge -> !bridge.accepted().isEmpty())
        .map(bridge ->
            "%s accepts these differences: %s"
                .formatted(bridge.name(), String.join(", ", bridge.accepted())))
        .toList();
  }

  private static Table bridges(List<NodeView.Bridge> bridges) {
    Table table = new Table("BRIDGE", "STATE", "UPLINK", "VIA", ">FAILOVERS");
    for (NodeView.Bridge bridge : bridges) {
      table
          .row()
          .cell(bridge.name())
          .cell(
              NodeView.word(bridge.state()),
              bridge.state() == NodeView.BridgeState.PROTECTED ? Mood.GOOD : Mood.BAD)
          .cell(bridge.uplink())
          .cell(bridge.via())
          .cell(bridge.failovers());
    }
    return table;
  }

  static Table guests(List<NodeView.Guest> guests) {
    boolean taps = anyTap(guests);
    Table table =
        new Table("GUEST", "STATE", "MAC", ">MTU", "UPLINK", "SOCKET", taps ? "OFFLOAD" : "");
    for (NodeView.Guest guest :
        WholeGuest.of(guests).stream().flatMap(machine -> machine.devices().stream()).toList()) {
      boolean first = WholeGuest.nameOf(guest.name()).equals(guest.name());
      table
          .row()
          .cell(first ? guest.name() : "  " + guest.name())
          .cell(state(guest), mood(guest))
          .cell(guest.mac())
          .cell(guest.mtu())
          .cell(
              guest.uplink() + (guest.sendsThrough().isEmpty() ? "" : ": " + guest.sendsThrough()))
          .cell(guest.tap().isEmpty() ? guest.socket() : "tap " + guest.tap())
          .cell(taps ? offload(guest) : "");
    }
    return table;
  }

  /// Only a `tap` guest can be offloaded, so without one that column is left out.
  static boolean anyTap(List<NodeView.Guest> guests) {
    return guests.stream().anyMatch(guest -> !guest.tap().isEmpty());
  }

  /// Whether the kernel forwards a guest's frames, and otherwise why not.
  static String offload(NodeView.Guest guest) {
    if (guest.tap().isEmpty() || guest.notOffloaded().isEmpty()) {
      return guest.offloaded() ? "yes" : "no";
    }
    return (guest.offloaded() ? "receive only: " : "no: ") + guest.notOffloaded();
  }

  static String state(NodeView.Guest guest) {
    if (!guest.refusal().isEmpty()) {
      return "REFUSED";
    }
    return guest.attached() ? "attached" : guest.connected() ? "connected" : "absent";
  }

  static Mood mood(NodeView.Guest guest) {
    return !guest.refusal().isEmpty() ? Mood.BAD : guest.attached() ? Mood.GOOD : Mood.PLAIN;
  }

  private static Table bondLines(List<NodeView.Bond> bonds) {
    Table table = new Table("BOND", "MODE", "LINK", ">SPEED", "ACTIVE", "MEMBERS");
    for (NodeView.Bond bond : bonds) {
      link(table.row().cell(bond.name()).cell(bond.mode()), bond.up())
          .cell(Units.speed(bond.speedMbps()))
          .cell(bond.active().isEmpty() ? "-" : bond.active())
          .cell(
              bond.members().stream()
                  .map(m -> m.name() + (m.state().equals("up") ? "" : " (" + m.state() + ")"))
                  .collect(Collectors.joining(", ")));
    }
    return table;
  }

  /// What beacons say of a bond's members; members with the same note share a paragraph.
  ///
  /// @param shown conditions on the same screen, which are not repeated
  private static String notes(NodeView.Bond bond, List<Condition> shown) {
    Map<String, List<String>> names = new LinkedHashMap<>();
    bond.members().stream()
        .filter(member -> !member.note().isEmpty())
        .filter(member -> shown.stream().noneMatch(each -> each.text().endsWith(member.note())))
        .forEach(member ->
            names.computeIfAbsent(member.note(), _ -> new ArrayList<>()).add(member.name()));
    return names.entrySet().stream()
        .map(each ->
            "note: %s of %s: %s"
                .formatted(String.join(", ", each.getValue()), bond.name(), each.getKey()))
        .flatMap(line -> Table.wrapped(PlainText.of(line), Table.COLUMNS).stream())
        .map(line -> line + "\n")
        .collect(Collectors.joining());
  }

  private static Table link(Table row, boolean up) {
    return row.cell(up ? "up" : "down", up ? Mood.GOOD : Mood.BAD);
  }

  private static Table peers(List<NodeView.Peer> peers, Instant now) {
    Table table = new Table("NODE", "FABRIC", ">SINCE", "ADDRESS", "REASON");
    for (NodeView.Peer peer : peers) {
      boolean connected = peer.state() == NodeView.PeerState.CONNECTED;
      table
          .row()
          .cell(peer.node())
          .cell(NodeView.word(peer.state()), connected ? Mood.GOOD : Mood.BAD)
          .cell(ago(peer.since(), now))
          .cell(peer.address())
          .cell(peer.reason());
    }
    return table;
  }

  private static Table ports(List<NodeView.Port> ports) {
    Table table =
        new Table(
            "PORT", "KIND", "LINK", ">SPEED", ">RX", ">RX BYTES", ">TX", ">TX BYTES", ">DROPS");
    for (NodeView.Port port : ports) {
      Map<String, Long> counters = port.counters();
      long drops =
          counters.entrySet().stream()
              .filter(entry -> NodeView.Port.loss(entry.getKey()))
              .mapToLong(Map.Entry::getValue)
              .sum();
      link(table.row().cell(port.name()).cell(NodeView.word(port.kind())), port.up())
          .cell(Units.speed(port.speedMbps()))
          .cell(Units.count(counters.getOrDefault("rx_frames", 0L)))
          .cell(Units.bytes(counters.getOrDefault("rx_bytes", 0L)))
          .cell(Units.count(counters.getOrDefault("tx_frames", 0L)))
          .cell(Units.bytes(counters.getOrDefault("tx_bytes", 0L)))
          .cell(Units.count(drops), drops > 0 ? Mood.BAD : Mood.PLAIN);
    }
    return table;
  }

  /// `braid bond show`.
  static String bonds(List<NodeView.Bond> bonds) {
    return bonds.isEmpty()
        ? "This node has no bond.\n"
        : bonds.stream().map(Screens::bond).collect(Collectors.joining("\n"));
  }

  private static String speed(long mbps) {
    return mbps == 0 ? "speed unknown" : Units.speed(mbps) + "bit/s";
  }

  private static String bond(NodeView.Bond bond) {
    Table head = new Table("", "");
    head.row().cell("bond").cell(bond.name() + ", " + bond.mode());
    head.row()
        .cell("link")
        .cell(
            (bond.up() ? "up, " + speed(bond.speedMbps()) : "DOWN: no usable member")
                + (bond.active().isEmpty() ? "" : ", active " + bond.active()),
            bond.up() ? Mood.PLAIN : Mood.BAD);
    bond.options().forEach((key, value) -> head.row().cell(key).cell(value));
    Table members =
        new Table(
            "",
            "MEMBER",
            "NODE",
            "STATE",
            "LINK",
            ">SPEED",
            ">PRIO",
            ">FAILURES",
            ">MISSED",
            ">SILENCE");
    for (NodeView.Member member : bond.members()) {
      boolean fine = member.state().equals("up") && !member.draining();
      link(
              members
                  .row()
                  .cell(member.active() ? "*" : "")
                  .cell(member.name())
                  .cell(member.node().isEmpty() ? "-" : member.node())
                  .cell(
                      member.draining() ? "draining" : member.state(), fine ? Mood.GOOD : Mood.BAD),
              member.up())
          .cell(Units.speed(member.speedMbps()))
          .cell(member.priority())
          .cell(member.failures())
          .cell(member.missed())
          .cell(Units.silence(member.silenceMicros()));
    }
    return head + "\n" + members + pooling(bond) + notes(bond, List.of());
  }

  /// Why each member of a pooling bond is used or not; empty in other modes.
  private static String pooling(NodeView.Bond bond) {
    if (bond.members().stream().allMatch(member -> member.pooling().isEmpty())) {
      return "";
    }
    Table table = new Table("MEMBER", "POOLING");
    for (NodeView.Member member : bond.members()) {
      String name = member.name();
      for (String direction : member.pooling().split("; ", -1)) {
        table.row().cell(name).cell(direction);
        name = "";
      }
    }
    return "\n" + table;
  }

  /// `braid trace`.
  static String trace(TraceResult way) {
    Table table = new Table("", "", "");
    line(table, "frame", "", way.frame(), Mood.PLAIN);
    if (!way.assumed().isEmpty()) {
      line(table, "", "", "assumed: " + String.join("; ", way.assumed()), Mood.PLAIN);
    }
    for (TraceResult.Step step : way.steps()) {
      line(table, NodeView.word(step.place()), step.name(), step.text(), Mood.PLAIN);
      for (TraceResult.Choice member : step.members()) {
        String name = (member.picked() ? "> " : "  ") + member.name();
        line(table, "", name, member.reason(), member.picked() ? Mood.GOOD : Mood.PLAIN);
      }
    }
    boolean lost = way.outcome() == TraceResult.Outcome.DROPPED;
    line(table, "result", "", way.result(), lost ? Mood.BAD : Mood.GOOD);
    return table.toString();
  }

  private static void line(Table table, String what, String name, String text, Mood mood) {
    for (String part : Table.wrapped(text, TEXT)) {
      table.row().cell(what).cell(name).cell(part, mood);
      what = "";
      name = "";
    }
  }

  /// `braid nics`.
  static String nics(NodeView.NicMap map, Instant now) {
    String head =
        map.stale()
            ? "map %d, STALE for %s: %s"
                .formatted(map.version(), ago(map.since(), now), PlainText.of(map.reason()))
            : "map %d, fresh".formatted(map.version());
    Table table =
        new Table("NODE", "NIC", "KIND", "MAC", "LINK", ">SPEED", ">MTU", ">LOAD", "OFFLOADS");
    for (NodeView.Nic nic : map.nics()) {
      link(table.row().cell(nic.node()).cell(nic.name()).cell(nic.kind()).cell(nic.mac()), nic.up())
          .cell(Units.speed(nic.speedMbps()))
          .cell(nic.mtu())
          .cell(nic.load() + "%")
          .cell(nic.offloads().isEmpty() ? "-" : String.join(",", nic.offloads()));
    }
    return String.join("\n", Table.wrapped(head, Table.COLUMNS))
        + "\n"
        + (map.nics().isEmpty() ? "no NIC\n" : table)
        + lans(map.nics());
  }

  /// The NICs of each LAN; nothing while none is known.
  private static String lans(List<NodeView.Nic> nics) {
    Map<String, List<String>> names = new TreeMap<>();
    nics.stream()
        .filter(nic -> !nic.lan().isEmpty())
        .forEach(nic ->
            names
                .computeIfAbsent(nic.lan(), _ -> new ArrayList<>())
                .add(nic.node() + "/" + nic.name()));
    Table table = new Table("LAN", "NICS");
    names.forEach((lan, members) -> {
      String first = lan;
      for (String line : wrapped(String.join(" ", members))) {
        table.row().cell(first).cell(line);
        first = "";
      }
    });
    return names.isEmpty() ? "" : "\n" + table;
  }
}
