package braid.vm.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// The judgement of made-up soaks, whose last third has twenty samples and about ninety faults.
class LeaksTest {
  private static final int MIB = 1 << 20;
  private static final int SOAKS = 200;

  /// Besides the leak, each kind of memory has noise and grows once by a pool, and the mappings
  /// have sessions that come and go.
  ///
  /// @param leak   the bytes that are lost at a time
  /// @param period the faults from one loss to the next
  private static List<String> judge(int seed, Allocations leak, int period) {
    Random random = new Random(seed);
    Leaks leaks = new Leaks();
    int faults = 0;
    int poolFrom = random.nextInt(20);
    for (int sample = 0; sample < 20; sample++) {
      faults += 3 + random.nextInt(4);
      long pool = sample < poolFrom ? 0 : 8 * MIB;
      long losses = faults / period;
      long sessions = random.nextInt(5) == 0 ? 0 : 3 * MIB;
      leaks.add(
          faults,
          new Allocations(
              pool + random.nextInt(300_000) + losses * leak.heap(),
              pool + random.nextInt(300_000) + losses * leak.malloc(),
              pool + sessions + losses * leak.mappings()));
    }
    return leaks.findings();
  }

  @Test
  void poolsSessionsAndNoiseAreNoLeak() {
    assertThat(IntStream.range(0, SOAKS))
        .allSatisfy(seed -> assertThat(judge(seed, new Allocations(0, 0, 0), 1)).isEmpty());
  }

  @Test
  void fiftyKilobytesForEachFaultAreFoundInEachKindOfMemory() {
    assertThat(IntStream.range(0, SOAKS))
        .allSatisfy(
            seed -> assertThat(judge(seed, new Allocations(50_000, 50_000, 50_000), 1)).hasSize(3));
  }

  @Test
  void theSameLeakIsFoundIfOnlyEachTenthFaultHasIt() {
    assertThat(IntStream.range(0, SOAKS))
        .allSatisfy(seed ->
            assertThat(judge(seed, new Allocations(0, 500_000, 0), 10))
                .singleElement()
                .asString()
                .endsWith("malloc"));
  }

  @Test
  void samplesWithoutANewFaultAreNotJudged() {
    Leaks leaks = new Leaks();
    IntStream.range(0, 20).forEach(i -> leaks.add(1, new Allocations(i * MIB, 0, 0)));

    assertThat(leaks.findings()).isEmpty();
    assertThat(leaks.text()).isEqualTo("too few faults to judge leaks");
  }
}
