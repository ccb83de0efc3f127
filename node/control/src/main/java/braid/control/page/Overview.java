package braid.control.page;

import braid.control.NodeView;
import braid.control.WholeGuest;
import braid.control.health.Condition;
import braid.control.health.Kind;
import braid.control.health.Level;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Makes a [PageState] of a node's status: what belongs to which guest, and whether it has its
/// network.
final class Overview {
  /// Most guests and most NICs; more are left out, with a note.
  static final int THINGS_MAX = 1024;

  static final int BONDS_MAX = 64;

  private final NodeView.Status status;
  private final Map<String, OutIn> now;
  private final Map<String, OutIn> last;
  private final List<WholeGuest> machines;

  /// The subjects of all conditions.
  private final Set<String> warned;

  /// What is wrong with a NIC as a member of some bond, by its name.
  private final Map<String, String> troubles = new HashMap<>();

  private final List<String> notes = new ArrayList<>();

  /// @param status the node's
  /// @param now    rates of this moment, bit/s
  /// @param last   rates of the newest sample, bit/s
  Overview(NodeView.Status status, Map<String, OutIn> now, Map<String, OutIn> last) {
    this.status = status;
    this.now = now;
    this.last = last;
    this.warned = status.conditions().stream().map(Condition::subject).collect(Collectors.toSet());
    this.machines = WholeGuest.of(status);
    for (NodeView.Bond bond : status.bonds()) {
      for (NodeView.Member member : bond.members()) {
        if (troubled(bond, member)) {
          troubles.putIfAbsent(member.name(), state(bond, member));
        }
      }
    }
  }

  PageState state(Instant time, History history, Recent recent) {
    List<PageState.Guest> guests =
        Stream.concat(
                status.bridges().stream().map(this::bridge), machines.stream().map(this::guest))
            .toList();
    Level level = PageState.worst(status, guests);
    if (history.without() > 0) {
      notes.add("%d guests and NICs have no plot: no room is left".formatted(history.without()));
    }
    return new PageState(
        status.node(),
        status.version(),
        time,
        level,
        PageState.headline(guests),
        history.samples(),
        some("guests", THINGS_MAX, guests),
        some("NICs", THINGS_MAX, nics()),
        some("bonds", BONDS_MAX, status.bonds().stream().map(this::bond).toList()),
        some("conditions", BONDS_MAX, status.conditions()),
        recent.lines(),
        recent.failovers(),
        notes);
  }

  private <T> List<T> some(String what, int most, List<T> all) {
    if (all.size() <= most) {
      return all;
    }
    notes.add("%d more %s are not shown".formatted(all.size() - most, what));
    return all.subList(0, most);
  }

  private PageState.Guest guest(WholeGuest guest) {
    Condition worst = aboutGuest(guest);
    String cut = guest.attached() ? cut(guest.telling(), worst) : "";
    Level level = !cut.isEmpty() ? Level.FAULT : worst == null ? Level.OK : worst.level();
    String says = guest.attached() ? "connected" : "not connected";
    String key = Rates.guest(guest.name());
    return new PageState.Guest(
        guest.name(),
        key,
        guest.uplink(),
        nicsOf(guest),
        guest.attached(),
        level,
        !cut.isEmpty() ? cut : worst == null ? says : worst.text(),
        now.getOrDefault(key, OutIn.NONE),
        sample(key));
  }

  /// The members of its bond through which a guest sends.
  private List<String> nicsOf(WholeGuest guest) {
    return members(guest.uplink(), guest::uses);
  }

  private List<String> members(String uplink, Predicate<NodeView.Member> which) {
    NodeView.Bond bond = bond(uplink);
    return bond == null
        ? List.of()
        : bond.members().stream().filter(which).map(NodeView.Member::name).toList();
  }

  /// A bridge is shown as the guest of its bond. Only frames of its standby port are counted.
  private PageState.Guest bridge(NodeView.Bridge bridge) {
    Optional<Condition> worst =
        status.conditions().stream()
            .filter(each -> about(each, "bridge-", bridge.name()) || aboutBond(each, bridge.name()))
            .max(Comparator.comparing(Condition::level));
    String key = Rates.guest(bridge.standby());
    return new PageState.Guest(
        bridge.name(),
        key,
        bridge.name(),
        members(bridge.name(), NodeView.Member::active),
        !bridge.uplink().isEmpty(),
        worst.map(Condition::level).orElse(Level.OK),
        worst.map(Condition::text).orElse("protected bridge on " + bridge.uplink()),
        now.getOrDefault(key, OutIn.NONE),
        sample(key));
  }

  /// Why a guest has no network, empty when it has.
  private String cut(NodeView.Guest guest, @Nullable Condition worst) {
    if (!guest.refusal().isEmpty()) {
      return guest.refusal();
    }
    if (worst != null && worst.level() == Level.FAULT) {
      return worst.text();
    }
    return up(guest.uplink()) ? "" : guest.uplink() + " is down";
  }

  private boolean up(String uplink) {
    NodeView.Bond bond = bond(uplink);
    return bond != null
        ? bond.up()
        : status.ports().stream()
            .filter(port -> port.kind() == NodeView.PortKind.NIC && port.name().equals(uplink))
            .allMatch(NodeView.Port::up);
  }

  private NodeView.@Nullable Bond bond(String name) {
    return status.bonds().stream()
        .filter(bond -> bond.name().equals(name))
        .findFirst()
        .orElse(null);
  }

  /// The worst condition about a guest, or a fault of what is behind it.
  private @Nullable Condition aboutGuest(WholeGuest guest) {
    List<String> nics = bond(guest.uplink()) == null ? List.of(guest.uplink()) : nicsOf(guest);
    return status.conditions().stream()
        .filter(each ->
            guest.ports().stream().anyMatch(device -> about(each, "guest-", device))
                || (each.level() == Level.FAULT
                    && (each.kind().equals(Kind.WORKER_STOPPED.text())
                        || aboutBond(each, guest.uplink())
                        || nics.stream().anyMatch(nic -> about(each, "nic-", nic)))))
        .max(Comparator.comparing(Condition::level))
        .orElse(null);
  }

  private static boolean aboutBond(Condition condition, String bond) {
    return about(condition, "bond-", bond) || about(condition, Kind.LAN_UNREACHABLE.text(), bond);
  }

  private static boolean about(Condition condition, String kinds, String subject) {
    return condition.kind().startsWith(kinds) && condition.subject().equals(subject);
  }

  private List<PageState.Nic> nics() {
    Stream<PageState.Nic> own =
        status.ports().stream()
            .filter(port -> port.kind() == NodeView.PortKind.NIC)
            .map(port -> nic(port.name(), status.node(), port.up(), port.speedMbps()));
    Set<String> seen = new HashSet<>();
    Stream<PageState.Nic> others =
        status.bonds().stream()
            .flatMap(bond -> bond.members().stream())
            .filter(member -> !member.node().equals(status.node()) && seen.add(member.name()))
            .map(member -> nic(member.name(), member.node(), member.up(), member.speedMbps()))
            .sorted(Comparator.comparing(PageState.Nic::node).thenComparing(PageState.Nic::name));
    List<PageState.Nic> known = Stream.concat(own, others).toList();
    return Stream.concat(known.stream(), lostHosts(known)).toList();
  }

  /// The directory forgets the NICs of a lost host, so one entry stands for them.
  private Stream<PageState.Nic> lostHosts(List<PageState.Nic> known) {
    return status.conditions().stream()
        .filter(each -> each.kind().equals(Kind.NODE_LOST.text()))
        .map(Condition::subject)
        .filter(node -> known.stream().noneMatch(nic -> nic.node().equals(node)))
        .map(node ->
            new PageState.Nic(
                node + "/*",
                Rates.nic(node + "/*"),
                node,
                false,
                "its host does not answer",
                Level.WARNING,
                0,
                OutIn.NONE,
                OutIn.NONE));
  }

  private PageState.Nic nic(String name, String node, boolean up, long speed) {
    String key = Rates.nic(name);
    String trouble = troubles.getOrDefault(name, "");
    Level worst =
        status.conditions().stream()
            .filter(each -> about(each, "nic-", name))
            .map(Condition::level)
            .max(Comparator.naturalOrder())
            .orElse(up && trouble.isEmpty() ? Level.OK : Level.WARNING);
    String says = !up ? "no carrier" : trouble.isEmpty() ? "up" : trouble;
    return new PageState.Nic(
        name, key, node, up, says, worst, speed, now.getOrDefault(key, OutIn.NONE), sample(key));
  }

  private OutIn sample(String key) {
    OutIn rate = last.getOrDefault(key, OutIn.NONE);
    return new OutIn(rate.out() / 1_000, rate.in() / 1_000);
  }

  private PageState.Bond bond(NodeView.Bond bond) {
    return new PageState.Bond(
        bond.name(),
        bond.mode(),
        bond.up(),
        bond.members().stream().map(member -> member(bond, member)).toList());
  }

  private boolean troubled(NodeView.Bond bond, NodeView.Member member) {
    return !state(bond, member).equals("up") && !state(bond, member).equals("holding");
  }

  /// A member that the bond could use, but about which a condition warns, is `impaired`.
  private String state(NodeView.Bond bond, NodeView.Member member) {
    if (member.draining()) {
      return "draining";
    }
    if (member.up()
        && member.state().equals("up")
        && warned.contains(bond.name() + " " + member.name())) {
      return "impaired";
    }
    return member.up() ? member.state() : "down";
  }

  private PageState.Member member(NodeView.Bond bond, NodeView.Member member) {
    return new PageState.Member(
        member.name(),
        member.node(),
        state(bond, member),
        WholeGuest.uses(machines, bond, member),
        troubled(bond, member) ? Level.WARNING : Level.OK,
        member.speedMbps(),
        member.failures(),
        now.getOrDefault(Rates.member(bond.name(), member.name()), OutIn.NONE));
  }
}
