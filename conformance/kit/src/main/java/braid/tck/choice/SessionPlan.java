package braid.tck.choice;

import java.util.List;
import java.util.Optional;

/// The unusual choices of one session. Every other choice has its usual value.
///
/// @param picks such as `layout=table`; they are kept in alphabetical order
public record SessionPlan(List<String> picks) {
  /// The session without an unusual choice.
  public static final SessionPlan USUAL = new SessionPlan(List.of());

  private static final String NONE = "the usual choices";

  /// Sorts the picks.
  public SessionPlan {
    picks = picks.stream().sorted().toList();
  }

  /// Reads what [#toString] has written, if it names unusual values of different `choices`.
  public static Optional<SessionPlan> parse(String text, List<Choice> choices) {
    SessionPlan plan = text.equals(NONE) ? USUAL : new SessionPlan(List.of(text.split(" ", -1)));
    long known =
        choices.stream().filter(choice -> choice.unusual().stream().anyMatch(plan::has)).count();
    return Optional.of(plan).filter(_ -> known == plan.picks.size());
  }

  /// Returns the value of a choice.
  public String get(Choice choice) {
    return choice.values().stream()
        .filter(value -> has(choice.pick(value)))
        .findFirst()
        .orElse(choice.values().getFirst());
  }

  /// Returns whether a choice has this value.
  ///
  /// @throws IllegalArgumentException if the choice has no such value
  public boolean is(Choice choice, String value) {
    if (!choice.values().contains(value)) {
      throw new IllegalArgumentException("there is no choice " + choice.pick(value));
    }
    return get(choice).equals(value);
  }

  /// Returns whether it has this unusual pick.
  public boolean has(String pick) {
    return picks.contains(pick);
  }

  /// Returns whether it has all picks of another.
  public boolean includes(SessionPlan other) {
    return picks.containsAll(other.picks);
  }

  @Override
  public String toString() {
    return picks.isEmpty() ? NONE : String.join(" ", picks);
  }
}
