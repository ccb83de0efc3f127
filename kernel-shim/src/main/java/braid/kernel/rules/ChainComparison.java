package braid.kernel.rules;

import braid.kernel.rules.PortRule.Effect;
import braid.kernel.rules.PortRule.Side;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// Compares what a sequence of rules does with the frames of an uplink and of its standby port. It
/// may call two chains different that do the same, and never the reverse. Pure.
final class ChainComparison {
  /// The uplink is a frame's input port, its output port, or both.
  static final List<Set<Side>> CASES =
      List.of(Set.of(Side.IN), Set.of(Side.OUT), Set.of(Side.IN, Side.OUT));

  private ChainComparison() {}

  /// Whether both ports meet the same rules in the same order. So each rule matches both or neither,
  /// or has a counterpart for the other port.
  static boolean alike(List<PortRule> rules, PortIdentity.Pair pair) {
    return rules.stream().noneMatch(rule -> rule.differs(pair))
        || CASES.stream()
            .allMatch(sides ->
                view(rules, sides, pair.uplink()).equals(view(rules, sides, pair.standby())));
  }

  /// Whether the only difference is that rules drop frames of the uplink. A further chain with such
  /// rules for the standby port then makes the two alike.
  static boolean onlyDropsMore(List<PortRule> rules, PortIdentity.Pair pair) {
    return rules.stream()
        .allMatch(rule ->
            CASES.stream()
                .filter(sides -> rule.differs(sides, pair))
                .allMatch(sides ->
                    rule.effect() == Effect.DROP
                        && rule.outcome(sides, pair.uplink()).equals(PortRule.YES)
                        && rule.outcome(sides, pair.standby()).equals(PortRule.NO)));
  }

  /// The rules that can match a port. The order of neighbours that all drop, or all accept, does not
  /// matter, so they are one set.
  private static List<Set<String>> view(List<PortRule> rules, Set<Side> sides, PortIdentity port) {
    List<Set<String>> runs = new ArrayList<>();
    Effect last = Effect.NONE;
    for (int i = 0; i < rules.size(); i++) {
      PortRule rule = rules.get(i);
      String outcome = rule.outcome(sides, port);
      if (rule.effect() == Effect.NONE || outcome.equals(PortRule.NO)) {
        continue;
      }
      if (rule.effect() != last || last == Effect.OTHER) {
        runs.add(new HashSet<>());
      }
      last = rule.effect();
      runs.getLast().add(rule.tests().isEmpty() ? "#" + i : text(rule, sides) + outcome);
    }
    return runs;
  }

  private static String text(PortRule rule, Set<Side> without) {
    return rule.tests().stream()
        .filter(test -> !without.contains(test.side()))
        .map(test -> test.side() + test.text())
        .collect(Collectors.joining(" ", rule.rest().get(), " "));
  }
}
