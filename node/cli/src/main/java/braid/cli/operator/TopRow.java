package braid.cli.operator;

import braid.control.NodeView;
import braid.control.WholeGuest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A line of `braid top`: something that moves frames, its state and its rates.
///
/// @param kind      `bridge`, `guest`, `bond`, `member`, `nic`, `session`
/// @param name      of it
/// @param within    the bond of a member, otherwise empty
/// @param state     in a word or two
/// @param wrong     that needs a look
/// @param framesIn  frames a second that it gave to the node
/// @param framesOut frames a second that it took
/// @param bitsIn    bits a second that it gave
/// @param bitsOut   bits a second that it took
/// @param drops     lost frames a second
record TopRow(
    String kind,
    String name,
    String within,
    String state,
    boolean wrong,
    long framesIn,
    long framesOut,
    long bitsIn,
    long bitsOut,
    long drops) {
  private static final double NANOS = 1e9;

  /// Frames, bytes and drops of all ports between two looks.
  private record Rates(
      Map<String, NodeView.Port> now, Map<String, NodeView.Port> before, double seconds) {
    private long of(String port, String counter) {
      return perSecond(value(now, port, counter) - value(before, port, counter));
    }

    private static long value(Map<String, NodeView.Port> ports, String port, String counter) {
      NodeView.Port found = ports.get(port);
      return found == null ? 0 : found.counters().getOrDefault(counter, 0L);
    }

    private long drops(String port) {
      NodeView.Port found = now.get(port);
      return found == null
          ? 0
          : found.counters().keySet().stream()
              .filter(NodeView.Port::loss)
              .mapToLong(counter -> of(port, counter))
              .sum();
    }

    /// A port that was made anew in between counts from 0.
    private long perSecond(long count) {
      return Math.round(Math.max(0, count) / seconds);
    }

    TopRow row(String kind, String name, String within, String state, boolean wrong, String port) {
      return row(kind, name, within, state, wrong, List.of(port));
    }

    TopRow row(
        String kind, String name, String within, String state, boolean wrong, List<String> ports) {
      ToLongFunction<String> sum =
          counter -> ports.stream().mapToLong(port -> of(port, counter)).sum();
      return new TopRow(
          kind,
          name,
          within,
          state,
          wrong,
          sum.applyAsLong("rx_frames"),
          sum.applyAsLong("tx_frames"),
          8 * sum.applyAsLong("rx_bytes"),
          8 * sum.applyAsLong("tx_bytes"),
          ports.stream().mapToLong(this::drops).sum());
    }
  }

  /// All lines: guests, bonds with their members, NICs, and sessions of other nodes.
  ///
  /// @param before the same node earlier; null, or another process: all rates are 0
  /// @param time   between the two
  static List<TopRow> of(NodeView.Status now, NodeView.@Nullable Status before, Duration time) {
    boolean same = before != null && before.startedAt().equals(now.startedAt());
    Map<String, NodeView.Port> ports = byName(now);
    Rates rates =
        new Rates(
            ports,
            before != null && same ? byName(before) : ports,
            Math.max(1, time.toNanos()) / NANOS);
    List<TopRow> rows = new ArrayList<>();
    for (NodeView.Bridge bridge : now.bridges()) {
      rows.add(
          rates.row(
              "bridge",
              bridge.name(),
              "",
              NodeView.word(bridge.state()),
              bridge.state() != NodeView.BridgeState.PROTECTED,
              bridge.standby()));
    }
    List<WholeGuest> machines = WholeGuest.of(now);
    machines.forEach(guest -> rows.add(guest(guest, rates)));
    for (NodeView.Bond bond : now.bonds()) {
      String state = bond.up() ? bond.mode() : "DOWN";
      Stream<String> devices =
          bond.members().stream().map(member -> WholeGuest.devicesPort(bond, member));
      List<String> counted = Stream.concat(Stream.of(bond.name()), devices).toList();
      rows.add(rates.row("bond", bond.name(), "", state, !bond.up(), counted));
      bond.members()
          .forEach(member ->
              rows.add(member(bond, member, WholeGuest.uses(machines, bond, member), rates)));
    }
    for (NodeView.Port port : now.ports()) {
      if (port.kind() == NodeView.PortKind.NIC || port.kind() == NodeView.PortKind.SESSION) {
        String state = port.up() ? Units.speed(port.speedMbps()) : "DOWN";
        String shown = state.equals("-") ? "up" : state;
        String kind = NodeView.word(port.kind());
        rows.add(rates.row(kind, port.name(), "", shown, !port.up(), port.name()));
      }
    }
    return rows;
  }

  private static Map<String, NodeView.Port> byName(NodeView.Status status) {
    Map<String, NodeView.Port> ports = new HashMap<>();
    status.ports().forEach(port -> ports.put(port.name(), port));
    return ports;
  }

  private static TopRow guest(WholeGuest machine, Rates rates) {
    NodeView.Guest guest = machine.telling();
    boolean refused = !guest.refusal().isEmpty();
    return rates.row("guest", machine.name(), "", Screens.state(guest), refused, machine.ports());
  }

  private static TopRow member(
      NodeView.Bond of, NodeView.Member member, boolean used, Rates rates) {
    String bond = of.name();
    String local = bond + "@" + member.name();
    String port = rates.now.containsKey(local) ? local : member.name() + " (" + bond + ")";
    boolean up = member.state().equals("up");
    String state =
        member.draining() ? "draining" : up ? (used ? "in use" : "stands by") : member.state();
    return rates.row(
        "member",
        member.name(),
        bond,
        state,
        !up,
        List.of(port, WholeGuest.devicesPort(of, member)));
  }

  /// The text is in its name, kind, bond or state.
  boolean fits(String text) {
    return String.join(" ", kind, within, name, state)
        .toLowerCase(Locale.ROOT)
        .contains(text.toLowerCase(Locale.ROOT));
  }
}
