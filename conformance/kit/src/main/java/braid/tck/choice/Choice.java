package braid.tck.choice;

import java.util.List;
import java.util.function.Predicate;

/// Something that the kit may do in several ways. Its words appear in the names of failures, which
/// users store, so they never change.
///
/// @param values the first is the usual one
public record Choice(String name, List<String> values) {
  /// Makes a choice whose first value is the usual one.
  public static Choice of(String name, String... values) {
    return new Choice(name, List.of(values));
  }

  /// Returns a value as a [SessionPlan] names it.
  public String pick(String value) {
    return name + "=" + value;
  }

  /// Returns the picks of all values but the usual one.
  public List<String> unusual() {
    return values.stream().skip(1).map(this::pick).toList();
  }

  /// Returns this choice with its usual value, and with the others whose pick is possible.
  public Choice limitedTo(Predicate<String> possible) {
    return new Choice(
        name,
        values.stream()
            .filter(value -> value.equals(values.getFirst()) || possible.test(pick(value)))
            .toList());
  }
}
