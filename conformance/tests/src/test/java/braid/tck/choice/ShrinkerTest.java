package braid.tck.choice;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ShrinkerTest {
  private static final List<Integer> HUNDRED = IntStream.range(0, 100).boxed().toList();

  @Test
  void whatTheFaultNeedsIsLeft() {
    long seed = System.nanoTime();
    Random random = new Random(seed);
    for (int i = 0; i < 200; i++) {
      List<Integer> needed = new ArrayList<>(HUNDRED);
      Collections.shuffle(needed, random);
      List<Integer> few = needed.subList(0, random.nextInt(5)).stream().sorted().toList();
      assertThat(Shrinker.of(HUNDRED, list -> list.containsAll(few)))
          .as("seed %d", seed)
          .isEqualTo(few);
    }
  }

  @Test
  void ofSeveralWaysOneIsLeft() {
    List<Integer> left =
        Shrinker.of(HUNDRED, list -> list.stream().filter(each -> each % 10 == 0).count() >= 3);
    assertThat(left).hasSize(3).allMatch(each -> each % 10 == 0);
  }

  /// All together were lucky; otherwise any earlier step ends the session before the fault.
  @Test
  void aStepIsFoundBehindOthersThatMostlyHideIt() {
    assertThat(Shrinker.of(HUNDRED, list -> list.equals(HUNDRED) || list.indexOf(70) == 0))
        .containsExactly(70);
  }

  @Test
  void aFaultThatNeedsNothingLeavesNothing() {
    assertThat(Shrinker.of(HUNDRED, _ -> true)).isEmpty();
  }
}
