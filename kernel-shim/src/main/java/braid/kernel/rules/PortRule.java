package braid.kernel.rules;

import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

/// A rule of any packet filter, as far as a comparison of two ports needs it.
///
/// @param tests its matches that look at a bridge port
/// @param rest  gives all else as text, which is equal for rules that do the same
record PortRule(List<Test> tests, Supplier<String> rest, Effect effect) {
  /// The outcome of a test that ends the rule.
  static final String NO = "";

  /// The outcome of a test that passes, whatever the frame is.
  static final String YES = "yes";

  /// The port of a frame that a test looks at.
  enum Side {
    IN,
    OUT
  }

  /// What a rule does with a frame that it matches.
  enum Effect {
    /// It counts or logs at most.
    NONE,
    DROP,
    ACCEPT,
    OTHER
  }

  /// A match on a port.
  ///
  /// @param text    is equal for tests that do the same
  /// @param outcome gives [#NO], [#YES], or a text for what else of the frame decides at that port
  record Test(Side side, String text, Function<PortIdentity, String> outcome) {
    static Test of(Side side, String text, Function<PortIdentity, Boolean> passes) {
      return new Test(side, text, port -> passes.apply(port) ? YES : NO);
    }
  }

  /// A rule that does not look at a port. It keeps no reference to what it was read from.
  static PortRule untested(Effect effect) {
    return new PortRule(List.of(), () -> "", effect);
  }

  /// The outcome of all its tests on these sides together.
  String outcome(Set<Side> sides, PortIdentity port) {
    StringBuilder conditions = new StringBuilder();
    for (Test test : tests) {
      String outcome = sides.contains(test.side) ? test.outcome.apply(port) : YES;
      if (outcome.equals(NO)) {
        return NO;
      }
      conditions.append(outcome.equals(YES) ? "" : outcome);
    }
    return conditions.isEmpty() ? YES : conditions.toString();
  }

  /// Whether it treats a frame otherwise if that has the standby port on these sides.
  boolean differs(Set<Side> sides, PortIdentity.Pair pair) {
    return effect != Effect.NONE
        && !outcome(sides, pair.uplink()).equals(outcome(sides, pair.standby()));
  }

  /// The same for any sides.
  boolean differs(PortIdentity.Pair pair) {
    return !tests.isEmpty() && ChainComparison.CASES.stream().anyMatch(at -> differs(at, pair));
  }
}
