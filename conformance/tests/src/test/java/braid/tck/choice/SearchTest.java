package braid.tck.choice;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The sessions of a search have every combination, and its failures are minimal and hide no other.
class SearchTest {
  private static final List<Choice> CHOICES =
      List.of(
          Choice.of("a", "0", "1", "2", "3"),
          Choice.of("b", "0", "1", "2"),
          Choice.of("c", "0", "1", "2"),
          Choice.of("d", "0", "1"),
          Choice.of("e", "0", "1"),
          Choice.of("f", "0", "1"));

  private final List<SessionPlan> ran = new ArrayList<>();
  private int sessionsMax = Integer.MAX_VALUE;
  private Duration extra = Duration.ZERO;

  private static SessionPlan plan(String text) {
    return SessionPlan.parse(text, CHOICES).orElseThrow();
  }

  /// A failure of the check "ends" ends its session, and one of any other does not.
  private List<String> search(
      Combinations combinations, BiFunction<SessionPlan, Boolean, Map<String, String>> device) {
    Search<String> search =
        new Search<>(
            combinations,
            new Search.Target<>() {
              @Override
              public Map<String, String> run(SessionPlan plan, boolean brief) {
                ran.add(plan);
                return device.apply(plan, brief);
              }

              @Override
              public boolean excludes(String check) {
                return check.equals("ends");
              }

              @Override
              public boolean goesOn() {
                return ran.size() < sessionsMax;
              }
            });
    search.run(List.of(), extra);
    return search.findings().stream()
        .map(each -> each.repeats() ? each.plan().toString() : "once")
        .toList();
  }

  private Set<List<String>> combinations(int strength) {
    Set<List<String>> seen = new HashSet<>();
    for (SessionPlan plan : ran) {
      IntStream.range(0, 1 << CHOICES.size())
          .filter(mask -> Integer.bitCount(mask) == strength)
          .forEach(mask ->
              seen.add(
                  IntStream.range(0, CHOICES.size())
                      .filter(i -> (mask >> i & 1) != 0)
                      .mapToObj(i -> CHOICES.get(i).pick(plan.get(CHOICES.get(i))))
                      .toList()));
    }
    return seen;
  }

  @ParameterizedTest
  @CsvSource({"1, 16, 6", "2, 105, 20", "3, 362, 60"})
  void fewSessionsHaveEveryCombination(int strength, int all, int sessions) {
    assertThat(search(new Combinations(CHOICES, strength, 0), (_, _) -> Map.of())).isEmpty();
    assertThat(combinations(strength)).hasSize(all);
    assertThat(ran).hasSizeLessThanOrEqualTo(sessions);
  }

  @Test
  void anExcludedPairNeverOccursAndAllOthersDo() {
    Combinations combinations = new Combinations(CHOICES, 2, 0);
    combinations.exclude(plan("a=1 b=2"));
    search(combinations, (_, _) -> Map.of());
    assertThat(combinations(2)).hasSize(104).doesNotContain(List.of("a=1", "b=2"));
  }

  @Test
  void aSeedGivesTheSameSessionsAlsoAfterAllPairs() {
    extra = Duration.ofDays(1);
    sessionsMax = 200;
    List<List<SessionPlan>> runs = new ArrayList<>();
    for (long seed : new long[] {1, 1, 2}) {
      search(new Combinations(CHOICES, 2, seed), (_, _) -> Map.of());
      runs.add(List.copyOf(ran));
      ran.clear();
    }
    assertThat(runs.get(0)).hasSize(200).isEqualTo(runs.get(1)).isNotEqualTo(runs.get(2));
    assertThat(Set.copyOf(runs.get(0))).hasSizeGreaterThan(100);
  }

  @ParameterizedTest
  @ValueSource(strings = {"ends", "goes on"})
  void eachFailureIsFoundWithItsOwnChoicesWhateverTheSeed(String check) {
    List<String> faults = List.of("d=1", "a=2 b=1", "a=3 e=1", "b=2 c=2");
    for (long seed = 0; seed < 50; seed++) {
      assertThat(
              search(
                  new Combinations(CHOICES, 2, seed),
                  (plan, _) ->
                      faults.stream().map(SearchTest::plan).anyMatch(plan::includes)
                          ? Map.of(check, "")
                          : Map.of()))
          .containsExactlyInAnyOrderElementsOf(faults);
    }
  }

  @Test
  void aCheckThatAlwaysFailsHidesNoOtherCheck() {
    assertThat(
            search(
                new Combinations(CHOICES, 2, 0),
                (plan, _) -> Map.of(plan.includes(plan("a=1 f=1")) ? "ends" : "header", "")))
        .containsExactly("the usual choices", "a=1 f=1");
  }

  @Test
  void aDeviceThatIsTooSlowForBriefWaitsIsNotBlamedForThat() {
    assertThat(
            search(
                new Combinations(CHOICES, 2, 0),
                (plan, brief) ->
                    brief || plan.includes(plan("a=1 f=1")) ? Map.of("ends", "") : Map.of()))
        .containsExactly("a=1 f=1");
  }

  @Test
  void aFailureThatDoesNotRepeatIsKept() {
    assertThat(
            search(
                new Combinations(CHOICES, 2, 0),
                (_, _) -> ran.size() == 4 ? Map.of("ends", "") : Map.of()))
        .containsExactly("once");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "a", "a=0", "a=4", "z=1", "a=1 a=2", "a=1 a=1", "a=1  b=1"})
  void aWrongPlanIsRefused(String text) {
    assertThat(SessionPlan.parse(text, CHOICES)).isEmpty();
  }
}
