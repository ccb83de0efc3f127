package braid.daemon.diagnosis;

import braid.control.health.Condition;
import braid.control.health.Kind;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// What stopped nodes mean for the conditions. Their NICs are not faulty, and where protection is
/// lost, they are the first thing to look at. Pure.
///
/// @param names of the nodes that are absent after a goodbye
record StoppedNodes(List<String> names) {
  private static final int NAMED_MAX = 3;
  private static final Set<String> OF_MEMBER =
      kinds(Kind.MEMBER_DOWN, Kind.MEMBER_UNCONFIRMED, Kind.MEMBER_LIMITED, Kind.MEMBER_LOSSY);
  private static final Set<String> EFFECTS =
      kinds(Kind.BOND_DOWN, Kind.BRIDGE_UNPROTECTED, Kind.PATTERN_EMPTY, Kind.DIRECTORY_STALE);

  private static Set<String> kinds(Kind... kinds) {
    return Stream.of(kinds).map(Kind::text).collect(Collectors.toUnmodifiableSet());
  }

  /// Whether a member, `NODE/NIC`, is on one of them.
  boolean have(String member) {
    return names.stream().anyMatch(node -> member.startsWith(node + "/"));
  }

  /// Leaves out the conditions of their NICs, and names them in those that they may cause.
  List<Condition> amend(List<Condition> found) {
    return found.stream().filter(each -> !ofTheirNic(each)).map(this::explained).toList();
  }

  /// The subject of a member's condition is `BOND MEMBER`.
  private boolean ofTheirNic(Condition condition) {
    String subject = condition.subject();
    return OF_MEMBER.contains(condition.kind())
        && have(subject.substring(subject.indexOf(' ') + 1));
  }

  private Condition explained(Condition condition) {
    if (names.isEmpty() || !EFFECTS.contains(condition.kind())) {
      return condition;
    }
    String who =
        names.size() == 1
            ? "Node " + names.getFirst() + " is"
            : names.size() <= NAMED_MAX
                ? "Nodes " + String.join(", ", names) + " are"
                : names.size() + " nodes are";
    return new Condition(
        condition.kind(),
        condition.subject(),
        condition.level(),
        condition.since(),
        condition.text(),
        who + " stopped" + (condition.remedy().isEmpty() ? "" : ". " + condition.remedy()));
  }
}
