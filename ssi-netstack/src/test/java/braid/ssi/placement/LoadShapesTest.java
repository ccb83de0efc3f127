package braid.ssi.placement;

import static braid.ssi.placement.FluidCluster.FOR_EVER;
import static braid.ssi.placement.FluidCluster.GREEDY;
import static org.assertj.core.api.Assertions.assertThat;

import braid.ssi.placement.FluidCluster.Direction;
import braid.ssi.placement.FluidCluster.Knowledge;
import braid.ssi.placement.FluidCluster.Policy;
import braid.ssi.placement.FluidCluster.Transfer;
import java.util.Random;
import java.util.function.DoubleSupplier;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Seeded loads of many shapes on three gigabit ports, each compared with one port and with an even
/// split over all three.
class LoadShapesTest {
  private static final int SEEDS = 3;
  private static final double SECONDS = 40;

  /// The megabits that a port carries in a second.
  private static final double PORT = 950;

  enum Shape {
    REQUESTS_OF_MILLISECONDS,
    SHORT_REQUESTS,
    SHORT_REQUESTS_OF_THREE_CLIENTS,
    HEAVY_TAIL,
    RANDOM_ARRIVALS,
    BURSTS,
    ON_AND_OFF,
    PACED_STREAMS,
    MANY_SMALL_STREAMS,
    UDP_REQUESTS,
    MIXTURE
  }

  /// Clients that each fetch one answer after another.
  private record Clients(
      FluidCluster cluster, DoubleSupplier portSeconds, DoubleSupplier pause, boolean udp) {
    void start(int first, int count) {
      for (int client = first; client < first + count; client++) {
        fetch(client);
      }
    }

    private void fetch(int client) {
      Transfer one = cluster.transfer(0, GREEDY, cluster.seconds + pause.getAsDouble(), FOR_EVER);
      one.client = client;
      one.size = PORT * portSeconds.getAsDouble();
      one.unmarked = udp;
      one.atEnd = () -> fetch(client);
    }
  }

  private static void offer(Shape shape, FluidCluster cluster, Random random) {
    DoubleSupplier brief = () -> random.nextDouble(0.02, 0.1);
    // A Pareto distribution from 1 ms to two minutes.
    DoubleSupplier tail = () -> Math.min(120, 0.001 / Math.pow(1 - random.nextDouble(), 1.1));
    DoubleSupplier atOnce = () -> 0.001;
    switch (shape) {
      case REQUESTS_OF_MILLISECONDS ->
          new Clients(cluster, () -> random.nextDouble(0.001, 0.01), atOnce, false).start(0, 12);
      case SHORT_REQUESTS -> new Clients(cluster, brief, atOnce, false).start(0, 12);
      case SHORT_REQUESTS_OF_THREE_CLIENTS ->
          new Clients(cluster, brief, atOnce, false).start(0, 3);
      case HEAVY_TAIL -> new Clients(cluster, tail, atOnce, false).start(0, 12);
      case RANDOM_ARRIVALS -> {
        for (double at = 0; at < SECONDS; at += random.nextExponential() / 10) {
          Transfer one = cluster.transfer(0, GREEDY, at, at + 5);
          one.client = random.nextInt(30);
          one.size = PORT * 0.2 * random.nextExponential();
        }
      }
      case BURSTS -> {
        for (double at = 0; at < SECONDS; at += random.nextDouble(2.5, 4)) {
          for (int client = 0; client < 6; client++) {
            cluster.transfer(0, GREEDY, at, at + 2).client = client;
          }
        }
      }
      case ON_AND_OFF ->
          new Clients(cluster, () -> random.nextDouble(2), random::nextExponential, false)
              .start(0, 6);
      case PACED_STREAMS -> streams(cluster, random, 10, 400);
      case MANY_SMALL_STREAMS -> streams(cluster, random, 300, 14);
      case UDP_REQUESTS -> new Clients(cluster, brief, atOnce, true).start(0, 12);
      case MIXTURE -> {
        streams(cluster, random, 5, 200);
        streams(cluster, random, 20, 1);
        cluster.transfer(0, GREEDY, 5, 30);
        new Clients(cluster, tail, () -> 0.02 * random.nextExponential(), false).start(100, 8);
      }
    }
  }

  private static void streams(FluidCluster cluster, Random random, int count, double most) {
    for (int i = 0; i < count; i++) {
      double rate = random.nextDouble(most / 10, most);
      cluster.transfer(0, rate, random.nextDouble(5), FOR_EVER).unmarked = true;
    }
  }

  private static FluidCluster run(
      Shape shape, Direction direction, Knowledge knowledge, Policy policy, int seed) {
    FluidCluster cluster = new FluidCluster(knowledge, direction, seed, -1, 1000, 1000, 1000);
    cluster.policy = policy;
    cluster.unfairness = 0.3;
    offer(shape, cluster, new Random(seed));
    cluster.run(SECONDS);
    return cluster;
  }

  /// The bounds are shares of the even split, which uses all ports from the first moment, and the
  /// most moves of all transfers together.
  @ParameterizedTest
  @CsvSource({
    "REQUESTS_OF_MILLISECONDS, 0.97, 0.97, 12",
    "SHORT_REQUESTS, 0.97, 0.97, 12",
    "SHORT_REQUESTS_OF_THREE_CLIENTS, 0.95, 0.97, 4",
    "HEAVY_TAIL, 0.97, 0.97, 20",
    "RANDOM_ARRIVALS, 0.97, 0.95, 150",
    "BURSTS, 0.85, 0.85, 50",
    "ON_AND_OFF, 0.95, 0.9, 40",
    "PACED_STREAMS, 0.9, 0.8, 20",
    "MANY_SMALL_STREAMS, 0.85, 0.85, 600",
    "UDP_REQUESTS, 0.9, 0.97, 12",
    "MIXTURE, 0.95, 0.95, 30"
  })
  void poolingComesCloseToAnEvenSplit(Shape shape, double out, double in, int moves) {
    for (Direction direction : Direction.values()) {
      for (int seed = 0; seed < SEEDS; seed++) {
        double one =
            run(shape, direction, Knowledge.NOTHING, Policy.ONE_PORT, seed).megabits(_ -> true);
        double even =
            run(shape, direction, Knowledge.NOTHING, Policy.EVEN_SPLIT, seed).megabits(_ -> true);
        for (Knowledge knowledge : Knowledge.values()) {
          FluidCluster pooled = run(shape, direction, knowledge, Policy.POOLING, seed);
          String which = direction + ", " + knowledge + ", seed " + seed;
          assertThat(pooled.megabits(_ -> true))
              .as(which)
              .isGreaterThan(one)
              .isGreaterThan(even * (direction == Direction.OUT ? out : in));
          assertThat(pooled.moves()).as(which).isLessThanOrEqualTo(moves);
        }
      }
    }
  }

  /// A bond sees 256 packets of its clients in a period, so it knows their rates only roughly.
  @ParameterizedTest
  @CsvSource({"12, 1000", "50, 1000", "50, 40", "200, 1000", "200, 10"})
  void manyClientsAreSpreadFromFewSamples(int clients, double wanted) {
    for (Knowledge knowledge : Knowledge.values()) {
      FluidCluster cluster = new FluidCluster(knowledge, Direction.IN, 1, -1, 1000, 1000, 1000);
      cluster.greedy(0, clients).forEach(one -> one.wanted = wanted);
      while (cluster.seconds < 60) {
        cluster.sampleBytes = (long) (Math.max(PORT, cluster.rate()) * 1e6 / 8 / 4 / 256);
        cluster.run(0.25);
      }
      double possible = 60 * Math.min(3 * PORT, clients * wanted);
      assertThat(cluster.megabits(_ -> true)).as("%s", knowledge).isGreaterThan(0.97 * possible);
      assertThat(cluster.moves()).as("%s", knowledge).isLessThan(clients);
    }
  }

  /// Requests that need a twentieth of the port. Where its speed is not known, only trials can
  /// show that it is not full.
  @ParameterizedTest
  @CsvSource({"SPEED_AND_LOAD, 0", "LOAD, 0.05", "NOTHING, 0.05"})
  void aQuietServerKeepsToItsOwnPort(Knowledge knowledge, double shareElsewhere) {
    for (Direction direction : Direction.values()) {
      FluidCluster cluster = new FluidCluster(knowledge, direction, 1, -1, 1000, 1000, 1000);
      Random random = new Random(1);
      for (double at = 0; at < 300; at += random.nextExponential() / 30) {
        Transfer one = cluster.transfer(0, random.nextDouble(5, 100), at, FOR_EVER);
        one.client = random.nextInt(30);
        one.size = 1.6 * random.nextExponential();
      }
      cluster.run(300);
      assertThat(cluster.megabits(Transfer::away) / cluster.megabits(_ -> true))
          .as("%s", direction)
          .isLessThanOrEqualTo(shareElsewhere);
    }
  }
}
