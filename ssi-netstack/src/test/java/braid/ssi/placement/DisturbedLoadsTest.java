package braid.ssi.placement;

import static org.assertj.core.api.Assertions.assertThat;

import braid.ssi.placement.FluidCluster.Direction;
import braid.ssi.placement.FluidCluster.Knowledge;
import braid.ssi.placement.FluidCluster.Policy;
import java.util.Comparator;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Seeded loads of greedy transfers on three ports, with stalls of the sender and the worker, bursts
/// and noisy reports. The property `braid.seeds` sets their number.
class DisturbedLoadsTest {
  private static final int SEEDS = Integer.getInteger("braid.seeds", 20);

  private record Result(int seed, double gain) {}

  private static FluidCluster disturbed(Knowledge knowledge, Direction direction, int seed) {
    FluidCluster cluster = new FluidCluster(knowledge, direction, seed, -1, 1000, 1000, 1000);
    SplittableRandom random = new SplittableRandom(seed);
    cluster.unfairness = 0.3;
    cluster.senderStalls = random.nextDouble(0.1);
    cluster.workerStalls = random.nextDouble(0.05);
    cluster.bursts = random.nextDouble(1.2);
    cluster.reportNoise = random.nextDouble(0.25);
    cluster.greedy(0, random.nextInt(3, 13));
    return cluster;
  }

  private static double megabits(FluidCluster cluster, Policy policy) {
    cluster.policy = policy;
    cluster.run(60);
    return cluster.megabits(_ -> true);
  }

  @ParameterizedTest
  @EnumSource
  void poolingAtLeastDoublesTheRate(Knowledge knowledge) {
    for (Direction direction : Direction.values()) {
      Result worst =
          IntStream.range(0, SEEDS)
              .mapToObj(seed ->
                  new Result(
                      seed,
                      megabits(disturbed(knowledge, direction, seed), Policy.POOLING)
                          / megabits(disturbed(knowledge, direction, seed), Policy.ONE_PORT)))
              .min(Comparator.comparingDouble(Result::gain))
              .orElseThrow();
      System.out.println(knowledge + ", " + direction + ": the worst is " + worst);
      assertThat(worst.gain).as("%s, seed %d", direction, worst.seed).isGreaterThan(2);
    }
  }
}
