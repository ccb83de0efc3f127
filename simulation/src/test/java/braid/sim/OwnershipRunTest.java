package braid.sim;

import static org.assertj.core.api.Assertions.assertThatCode;

import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/// Ownership alone is cheap, so it gets more seeds than [SimulationTest] has.
class OwnershipRunTest {
  private static final int SEEDS = Integer.getInteger("seeds", 2_000);

  @Test
  void ownershipFollowsTheGuestsInEachSeed() {
    for (long seed = 1; seed <= SEEDS; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      assertThatCode(() -> OwnershipRun.run(random)).as("seed %d", seed).doesNotThrowAnyException();
    }
  }
}
