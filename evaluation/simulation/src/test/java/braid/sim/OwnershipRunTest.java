package braid.sim;

import static org.assertj.core.api.Assertions.assertThatCode;

import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Ownership alone is cheap, so it gets more seeds than [SimulationTest] has.
class OwnershipRunTest {
  private static final int SEEDS = Integer.getInteger("seeds", 2_000);
  private static final int FIRST = 200;

  @Test
  void ownershipFollowsTheGuestsInTheFirstSeeds() {
    run(1, FIRST);
  }

  @Test
  @Tag("long")
  void ownershipFollowsTheGuestsInEachSeed() {
    run(FIRST + 1, SEEDS);
  }

  private static void run(long first, long last) {
    for (long seed = first; seed <= last; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      assertThatCode(() -> OwnershipRun.run(random)).as("seed %d", seed).doesNotThrowAnyException();
    }
  }
}
