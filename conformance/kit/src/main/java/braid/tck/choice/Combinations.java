package braid.tck.choice;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Draws few plans in which every combination of so many values occurs: a covering array.
///
/// A plan begins with a combination that is still missing. Each other choice then gets the value
/// that completes most missing ones. The same seed and the same calls give the same plans.
public final class Combinations {
  private static final int OPEN = -1;

  /// A combination that a value completes counts more than one that it only leaves possible.
  private static final int COMPLETED = 16;

  /// Values of some choices, both by their index.
  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Tuple(int[] choices, int[] values) {
    int[] row(int length) {
      int[] row = new int[length];
      Arrays.fill(row, OPEN);
      for (int i = 0; i < choices.length; i++) {
        row[choices[i]] = values[i];
      }
      return row;
    }

    boolean occursIn(int[] row) {
      return IntStream.range(0, choices.length).allMatch(i -> row[choices[i]] == values[i]);
    }

    /// Adds to the gain of the value that this combination wants for `choice`.
    void vote(int[] row, int choice, long[] gains) {
      int wanted = OPEN;
      int weight = COMPLETED;
      for (int i = 0; i < choices.length; i++) {
        if (choices[i] == choice) {
          wanted = values[i];
        } else if (row[choices[i]] == OPEN) {
          weight = 1;
        } else if (row[choices[i]] != values[i]) {
          return;
        }
      }
      if (wanted != OPEN) {
        gains[wanted] += weight;
      }
    }
  }

  private final List<Choice> choices;
  private final Random random;
  private final List<Tuple> missing = new ArrayList<>();
  private final List<SessionPlan> excluded = new ArrayList<>();
  private final List<SessionPlan> avoided = new ArrayList<>();

  /// @param strength 1 for each value, 2 for pairs, 3 for triples
  public Combinations(List<Choice> choices, int strength, long seed) {
    this.choices =
        choices.stream()
            .filter(choice -> choice.values().size() > 1)
            .sorted(Comparator.comparingInt(choice -> -choice.values().size()))
            .toList();
    random = new Random(seed);
    addTuples(new Tuple(new int[0], new int[0]), 0, Math.min(strength, this.choices.size()));
  }

  private void addTuples(Tuple begun, int from, int left) {
    if (left == 0) {
      missing.add(begun);
      return;
    }
    for (int choice = from; choice < choices.size(); choice++) {
      for (int value = 0; value < choices.get(choice).values().size(); value++) {
        Tuple longer = new Tuple(append(begun.choices, choice), append(begun.values, value));
        addTuples(longer, choice + 1, left - 1);
      }
    }
  }

  private static int[] append(int[] some, int more) {
    return IntStream.concat(Arrays.stream(some), IntStream.of(more)).toArray();
  }

  /// No further plan has all of these picks.
  public void exclude(SessionPlan picks) {
    excluded.add(picks);
  }

  /// A further plan has all of these picks only for a combination that has them. All other
  /// combinations must also occur without them.
  public void avoid(SessionPlan picks) {
    avoided.add(picks);
  }

  /// Returns whether a plan has only values of these choices, and nothing that is excluded.
  public boolean allows(SessionPlan plan) {
    return plan(row(plan)).equals(plan) && excluded.stream().noneMatch(plan::includes);
  }

  /// Notes that the combinations of a plan have occurred.
  public void cover(SessionPlan plan) {
    int[] row = row(plan);
    List<SessionPlan> known = avoided.stream().filter(plan::includes).toList();
    missing.removeIf(
        tuple -> tuple.occursIn(row) && known.stream().allMatch(plan(tuple)::includes));
  }

  /// Returns a plan with a missing combination, or null if none is left. It has to be covered or
  /// excluded before the next call.
  public @Nullable SessionPlan next() {
    while (!missing.isEmpty()) {
      Tuple first = missing.getFirst();
      if (allows(plan(first))) {
        return complete(first.row(choices.size()));
      }
      missing.removeFirst();
    }
    return null;
  }

  /// Returns a random plan, once [#next] has none. The usual plan must be allowed.
  public SessionPlan any() {
    return complete(new Tuple(new int[0], new int[0]).row(choices.size()));
  }

  private SessionPlan complete(int[] row) {
    SessionPlan begun = plan(row);
    List<SessionPlan> unwanted = new ArrayList<>(excluded);
    avoided.stream().filter(picks -> !begun.includes(picks)).forEach(unwanted::add);
    for (int choice : shuffled(choices.size())) {
      if (row[choice] == OPEN) {
        long[] gains = new long[choices.get(choice).values().size()];
        missing.forEach(tuple -> tuple.vote(row, choice, gains));
        List<Integer> values = shuffled(gains.length);
        values.sort(Comparator.comparingLong(value -> -gains[value]));
        // The usual value adds no pick, so the loop finds one.
        for (int value : values) {
          row[choice] = value;
          if (unwanted.stream().noneMatch(plan(row)::includes)) {
            break;
          }
        }
      }
    }
    return plan(row);
  }

  private List<Integer> shuffled(int count) {
    List<Integer> numbers = new ArrayList<>(IntStream.range(0, count).boxed().toList());
    Collections.shuffle(numbers, random);
    return numbers;
  }

  private int[] row(SessionPlan plan) {
    return choices.stream().mapToInt(choice -> choice.values().indexOf(plan.get(choice))).toArray();
  }

  private SessionPlan plan(Tuple tuple) {
    return plan(tuple.row(choices.size()));
  }

  private SessionPlan plan(int[] row) {
    return new SessionPlan(
        IntStream.range(0, row.length)
            .filter(i -> row[i] > 0)
            .mapToObj(i -> choices.get(i).pick(choices.get(i).values().get(row[i])))
            .toList());
  }
}
