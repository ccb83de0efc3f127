package braid.sim;

import static org.assertj.core.api.Assertions.assertThatNoException;

import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// The run with several networks alone; [SimulationTest] has it in every fourth seed.
class PathRunTest {
  static IntStream seeds() {
    return IntStream.rangeClosed(1, Integer.getInteger("seeds", 10));
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void noFrameIsLostWhileOneNetworkIsLeft(int seed) {
    assertThatNoException().isThrownBy(() -> PathRun.run(new SplittableRandom(seed)));
  }
}
