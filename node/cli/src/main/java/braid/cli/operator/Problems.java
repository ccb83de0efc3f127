package braid.cli.operator;

import braid.control.NodeView;
import braid.control.health.Condition;
import braid.control.health.Health;
import braid.control.health.Kind;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Groups a node's conditions by their cause, for people. One failed port is a condition of its
/// NIC, of each bond that has the NIC, and of the bridge that has left it, but only one thing needs
/// repair. Every condition is part of exactly one [Problem]. Pure.
///
/// - A member that is down, or a pattern without a NIC, follows from its node's or NIC's condition.
/// - The same finding about one NIC in several bonds is one problem.
/// - A bridge's failover follows from the condition of its uplink.
/// - A bond that is down, or a bridge without a standby, follows from a member's condition.
/// - A stale directory follows from a missing node.
public final class Problems {
  private static final Set<String> OF_NODE =
      kinds(Kind.NODE_LOST, Kind.NODE_UNSEEN, Kind.PEER_REFUSED);
  private static final Set<String> OF_NIC = kinds(Kind.NIC_DOWN, Kind.NIC_MISSING, Kind.NIC_LOOP);
  private static final Set<String> OF_MEMBER =
      kinds(Kind.MEMBER_DOWN, Kind.MEMBER_UNCONFIRMED, Kind.MEMBER_LIMITED);

  private final NodeView.Status node;

  /// The first condition of each node and NIC that makes it unusable, by its name.
  private final Map<String, Condition> nodes = new LinkedHashMap<>();

  private final Map<String, Condition> nics = new LinkedHashMap<>();

  /// The first condition of each finding about a member, in whichever bond.
  private final Map<String, Condition> findings = new LinkedHashMap<>();

  private Problems(NodeView.Status node) {
    this.node = node;
    for (Condition each : node.conditions()) {
      if (OF_NODE.contains(each.kind())) {
        nodes.putIfAbsent(each.subject(), each);
      } else if (OF_NIC.contains(each.kind())) {
        nics.putIfAbsent(each.subject(), each);
      } else if (OF_MEMBER.contains(each.kind())) {
        findings.putIfAbsent(finding(each), each);
      }
    }
  }

  /// The problems of a node, the worst first.
  public static List<Problem> of(NodeView.Status node) {
    Problems problems = new Problems(node);
    Map<Condition, List<Condition>> groups = new LinkedHashMap<>();
    for (Condition each : node.conditions()) {
      groups.computeIfAbsent(problems.cause(each).orElse(each), _ -> new ArrayList<>()).add(each);
    }
    return groups.entrySet().stream()
        .map(group -> problem(group.getKey(), group.getValue()))
        .sorted(Comparator.comparing(Problem::level).reversed())
        .toList();
  }

  private static Set<String> kinds(Kind... kinds) {
    return Arrays.stream(kinds).map(Kind::text).collect(Collectors.toUnmodifiableSet());
  }

  private static boolean is(Condition condition, Kind kind) {
    return condition.kind().equals(kind.text());
  }

  private Optional<Condition> cause(Condition effect) {
    if (is(effect, Kind.MEMBER_DOWN) || is(effect, Kind.PATTERN_EMPTY)) {
      return whyUnusable(member(effect));
    }
    if (OF_MEMBER.contains(effect.kind())) {
      return Optional.ofNullable(findings.get(finding(effect)));
    }
    if (is(effect, Kind.BRIDGE_FAILED_OVER)) {
      return firstCause(members(effect.subject()).filter(member -> member.distance() == 0));
    }
    if (is(effect, Kind.BOND_DOWN)) {
      return firstCause(members(effect.subject()));
    }
    if (is(effect, Kind.BRIDGE_UNPROTECTED)) {
      return whyNoStandby(effect.subject());
    }
    return is(effect, Kind.DIRECTORY_STALE) ? missingNode() : Optional.empty();
  }

  /// @param member `NIC` or `NODE/NIC`
  private Optional<Condition> whyUnusable(String member) {
    int slash = member.indexOf('/');
    return Optional.ofNullable(slash < 0 ? nics.get(member) : nodes.get(member.substring(0, slash)))
        .or(() -> Optional.ofNullable(findings.get(downFinding(member))));
  }

  private Optional<Condition> firstCause(Stream<NodeView.Member> members) {
    return members.flatMap(member -> whyUnusable(member.name()).stream()).findFirst();
  }

  private Optional<Condition> whyNoStandby(String bridge) {
    boolean ownObstacle =
        node.bridges().stream()
            .anyMatch(one -> one.name().equals(bridge) && one.uplink().isEmpty());
    if (ownObstacle) {
      return Optional.empty();
    }
    List<NodeView.Member> standby = members(bridge).filter(member -> !member.active()).toList();
    return standby.isEmpty() ? missingNode() : firstCause(standby.stream());
  }

  private Optional<Condition> missingNode() {
    return nodes.values().stream().filter(each -> !is(each, Kind.PEER_REFUSED)).findFirst();
  }

  private Stream<NodeView.Member> members(String bond) {
    return node.bonds().stream()
        .filter(each -> each.name().equals(bond))
        .flatMap(each -> each.members().stream());
  }

  // The subject of a member's or a pattern's condition is "BOND MEMBER".

  private static String bond(Condition condition) {
    return condition.subject().substring(0, Math.max(0, condition.subject().indexOf(' ')));
  }

  private static String member(Condition condition) {
    return condition.subject().substring(condition.subject().indexOf(' ') + 1);
  }

  private static String downFinding(String member) {
    return member + " is down";
  }

  /// What a member's condition says, in words that are the same in each bond.
  private static String finding(Condition condition) {
    return is(condition, Kind.MEMBER_DOWN)
        ? downFinding(member(condition))
        : withoutBond(condition);
  }

  private static String withoutBond(Condition condition) {
    String member = member(condition);
    return condition.text().replace("member " + member + " of " + bond(condition), "nic " + member);
  }

  /// @param all the cause and its effects
  private static Problem problem(Condition cause, List<Condition> all) {
    if (all.size() == 1) {
      return new Problem(cause.level(), cause.since(), cause.text(), List.of(), cause.remedy());
    }
    List<String> effects = new ArrayList<>();
    List<String> bonds = new ArrayList<>();
    for (Condition each : all) {
      if (OF_MEMBER.contains(each.kind()) || is(each, Kind.PATTERN_EMPTY)) {
        bonds.add(bond(each));
      } else if (!each.equals(cause)) {
        effects.add(each.text());
      }
    }
    if (!bonds.isEmpty()) {
      effects.add(inBonds(cause, bonds.stream().distinct().toList()));
    }
    String text = OF_MEMBER.contains(cause.kind()) ? withoutBond(cause) : cause.text();
    // A lost majority may need a step of its own, if the missing node does not return.
    String remedy =
        Stream.concat(Stream.of(cause), all.stream().filter(each -> is(each, Kind.DIRECTORY_STALE)))
            .map(Condition::remedy)
            .filter(each -> !each.isEmpty())
            .collect(Collectors.joining(". "));
    return new Problem(Health.worst(all), cause.since(), text, effects, remedy);
  }

  private static String inBonds(Condition cause, List<String> bonds) {
    String names =
        (bonds.size() == 1 ? "bond " : "bonds ")
            + StatusScreen.few(bonds.stream().map(bond -> "'" + bond + "'").toList());
    if (OF_NODE.contains(cause.kind())) {
      return names + " cannot use its NICs";
    }
    boolean unusable = OF_NIC.contains(cause.kind()) || is(cause, Kind.MEMBER_DOWN);
    return unusable ? names + " cannot use it" : "this applies in " + names;
  }
}
