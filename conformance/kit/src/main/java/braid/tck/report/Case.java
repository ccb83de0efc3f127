package braid.tck.report;

import java.util.List;
import java.util.Set;

/// One test: what is done to the other side, and what may come of it.
///
/// @param name      a sentence, or what the guest or the front-end does
/// @param clauses   rules that it is about, by number ([braid.tck.clause.Rule#id]), or a whole
///                  section; of a hostile case those that it breaks
/// @param allowed   the allowed outcomes
/// @param needsEcho runs only against a back-end that echoes
/// @param body      does it and returns the outcome
public record Case(
    String name, List<String> clauses, Set<Outcome> allowed, boolean needsEcho, Body body) {
  /// Of what was seen while the other side worked by itself.
  public static final Body NOT_RUN =
      _ -> {
        throw new UnsupportedOperationException("seen while the driver works");
      };

  /// Does it.
  @FunctionalInterface
  public interface Body {
    /// Runs the case on a session of its own, which is closed afterwards.
    ///
    /// @throws RuleViolation  when a rule is not kept
    /// @throws NotApplicable when it cannot be tried on this back-end
    Outcome run(Subject subject);
  }

  /// Copies the collections.
  public Case {
    clauses = List.copyOf(clauses);
    allowed = Set.copyOf(allowed);
  }

  /// A hostile case that breaks something in one section.
  public Case(String name, String section, Set<Outcome> allowed, boolean needsEcho, Body body) {
    this(name, List.of(section), allowed, needsEcho, body);
  }

  /// A hostile case for every back-end.
  public static Case of(String name, String section, Set<Outcome> allowed, Body body) {
    return new Case(name, section, allowed, false, body);
  }

  /// A hostile case for those that echo.
  public static Case withEcho(String name, String section, Set<Outcome> allowed, Body body) {
    return new Case(name, section, allowed, true, body);
  }

  /// A test that a rule is kept.
  public static Case keeps(String name, List<String> clauses, Body body) {
    return new Case(name, clauses, Set.of(Outcome.KEPT, Outcome.LEFT_OUT), false, body);
  }

  /// It does something wrong, and looks what comes of it.
  public boolean hostile() {
    return !allowed.contains(Outcome.KEPT);
  }

  @Override
  public String toString() {
    return name + " (" + String.join(", ", clauses) + ")";
  }
}
