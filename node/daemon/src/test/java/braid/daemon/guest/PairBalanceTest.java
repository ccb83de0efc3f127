package braid.daemon.guest;

import static org.assertj.core.api.Assertions.assertThat;

import braid.daemon.guest.PairBalance.Move;
import braid.daemon.guest.PairBalance.Pair;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

class PairBalanceTest {
  private static final long MUCH = 100 * PairBalance.WORTH;

  private final PairBalance balance = new PairBalance();
  private final long[] work = new long[8];

  /// A second in which pair `i` of one guest, on worker `at[i]`, did `done[i]`.
  private Optional<Move> second(int workers, int[] at, long... done) {
    List<Pair> pairs = new ArrayList<>();
    for (int i = 0; i < at.length; i++) {
      work[i] += done[i];
      pairs.add(new Pair("vm", i, at[i], work[i]));
    }
    return balance.next(pairs, workers);
  }

  @Test
  void thePairThatEvensTheLoadsMovesToTheIdlestWorker() {
    int[] at = {0, 0, 0, 1, 2};
    assertThat(second(3, at, 0, 0, 0, 0, 0)).isEmpty();
    assertThat(second(3, at, 2 * MUCH, 5 * MUCH, 4 * MUCH, MUCH, 0)).contains(new Move("vm", 1, 2));
  }

  @Test
  void whatWasDoneBeforeTheLastSecondDoesNotCount() {
    int[] at = {0, 0, 1};
    assertThat(second(2, at, MUCH, MUCH, 0)).as("nothing to compare with").isEmpty();
    assertThat(second(2, at, 0, 0, MUCH)).isEmpty();
  }

  @Test
  void onePairThatIsAllTheLoadStays() {
    int[] at = {0, 0, 1};
    second(2, at, 0, 0, 0);
    assertThat(second(2, at, MUCH, 0, 0)).isEmpty();
  }

  @Test
  void littleLoadAndLittleGainAreNotWorthIt() {
    int[] at = {0, 0, 1};
    second(2, at, 0, 0, 0);
    assertThat(second(2, at, PairBalance.WORTH / 3, PairBalance.WORTH / 3, 0)).isEmpty();
    assertThat(second(2, at, 10 * MUCH, MUCH, 9 * MUCH)).isEmpty();
  }

  @Test
  void steadyLoadsComeToRest() {
    long seed = new Random().nextLong();
    Random random = new Random(seed);
    for (int round = 0; round < 200; round++) {
      int workers = 2 + random.nextInt(3);
      int[] at = random.ints(8, 0, workers).toArray();
      long[] load = random.longs(8, 0, MUCH).toArray();
      second(workers, at, new long[8]);
      int moves = 0;
      for (Optional<Move> move = second(workers, at, load);
          move.isPresent();
          move = second(workers, at, load)) {
        at[move.get().index()] = move.get().to();
        moves++;
        assertThat(moves)
            .as("seed %d, loads %s, at %s", seed, Arrays.toString(load), Arrays.toString(at))
            .isLessThan(50);
      }
    }
  }
}
