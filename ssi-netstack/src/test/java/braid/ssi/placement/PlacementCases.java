package braid.ssi.placement;

import static braid.ssi.placement.FluidCluster.FOR_EVER;
import static braid.ssi.placement.FluidCluster.GREEDY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.junit.jupiter.params.provider.EnumSource.Mode.EXCLUDE;

import braid.ssi.placement.FluidCluster.Direction;
import braid.ssi.placement.FluidCluster.Knowledge;
import braid.ssi.placement.FluidCluster.Policy;
import braid.ssi.placement.FluidCluster.Transfer;
import braid.ssi.pool.PortLoad;
import braid.ssi.pool.PortLoad.Basis;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// The decision to borrow, on a [FluidCluster]. A port of 1,000 Mbit/s carries 950.
abstract class PlacementCases {
  private final Direction direction;

  PlacementCases(Direction direction) {
    this.direction = direction;
  }

  private FluidCluster cluster(Knowledge knowledge, int... speeds) {
    return new FluidCluster(knowledge, direction, 1, -1, speeds);
  }

  private FluidCluster equal(Knowledge knowledge) {
    return cluster(knowledge, 1000, 1000, 1000);
  }

  @ParameterizedTest
  @EnumSource
  void busyTransfersFillAllPortsWithinTwoSecondsAndThenStay(Knowledge knowledge) {
    for (int count : List.of(3, 4, 7, 40)) {
      FluidCluster cluster = equal(knowledge);
      cluster.greedy(0, count);
      cluster.run(2);
      assertThat(cluster.rate()).isGreaterThan(2849);
      cluster.run(120);
      assertThat(cluster.rate()).isGreaterThan(2849);
      assertThat(cluster.transfers).allMatch(one -> one.moved <= 1);
      assertThat(cluster.usage(1)).isEqualTo(Usage.BORROWED);
    }
  }

  /// A shaper lets a burst through after a pause, and so does a worker that has been stalled.
  @ParameterizedTest
  @CsvSource({"LOAD, 0", "LOAD, 1", "NOTHING, 0", "NOTHING, 1"})
  void aBurstOnAPortInUseDoesNotKeepTheOthersClosed(Knowledge knowledge, int port) {
    FluidCluster cluster = equal(knowledge);
    cluster.greedy(0, 2);
    cluster.run(10);
    cluster.capacity[port] *= 2;
    cluster.run(0.25);
    cluster.capacity[port] /= 2;
    cluster.run(5);
    assertThat(cluster.rate()).isCloseTo(1900, within(1.0));

    cluster.greedy(0, 1);
    cluster.run(5);
    assertThat(cluster.rate()).isGreaterThan(2849);
  }

  @ParameterizedTest
  @CsvSource({"LOAD", "NOTHING"})
  void portsThatWereOnceAThirdFasterCountAsFullAgain(Knowledge knowledge) {
    FluidCluster cluster = equal(knowledge);
    cluster.greedy(0, 2);
    cluster.run(10);
    Arrays.fill(cluster.capacity, 1250);
    cluster.run(1);
    Arrays.fill(cluster.capacity, 950);

    cluster.greedy(0, 1);
    cluster.run(10);
    assertThat(cluster.rate()).isGreaterThan(2849);
  }

  @ParameterizedTest
  @EnumSource(names = {"LOAD", "FLAGS", "NOTHING"})
  void portsInUseThatBecomeMuchSlowerDoNotKeepTheOthersClosed(Knowledge knowledge) {
    FluidCluster cluster = equal(knowledge);
    cluster.greedy(0, 2);
    cluster.run(10);
    Arrays.fill(cluster.capacity, 400);
    cluster.greedy(0, 7);
    cluster.run(8);
    assertThat(cluster.rate()).isCloseTo(1200, within(1.0));
    cluster.run(60);
    assertThat(cluster.rate()).isCloseTo(1200, within(1.0));
  }

  @ParameterizedTest
  @CsvSource({"LOAD, 3", "FLAGS, 3", "NOTHING, 3", "NOTHING, 9"})
  void aFasterBurstBeforeTheLoadDelaysPoolingByNoMoreThanSeconds(Knowledge knowledge, int count) {
    FluidCluster cluster = equal(knowledge);
    cluster.greedy(0, count);
    cluster.capacity[0] *= 10;
    cluster.run(0.25);
    cluster.capacity[0] /= 10;
    cluster.run(7);
    assertThat(cluster.rate()).isGreaterThan(2849);
  }

  /// The lenders open for transfers that limit themselves, and so never show what they can carry.
  @ParameterizedTest
  @EnumSource
  void portsThatOpenedForASmallLoadTakeTheirShareOfALargeOne(Knowledge knowledge) {
    FluidCluster cluster = equal(knowledge);
    for (int i = 0; i < 27; i++) {
      cluster.transfer(0, 100, 0.4 * i, FOR_EVER);
    }
    cluster.run(30);
    assertThat(cluster.rate()).isGreaterThan(2600);
  }

  /// Two ports are enough for these transfers, and the bond is right to think that they have room.
  @ParameterizedTest
  @EnumSource
  void retrialsThatGainNothingBecomeRarerAndLeaveNothingBorrowed(Knowledge knowledge) {
    FluidCluster cluster = equal(knowledge);
    List<Transfer> all = cluster.greedy(0, 12);
    cluster.run(10);
    all.forEach(one -> one.wanted = 100);
    cluster.run(130);
    int trials = 0;
    for (long used = 2; cluster.seconds < 900; cluster.run(0.25)) {
      long before = used;
      used = all.stream().mapToInt(one -> one.port).distinct().count();
      trials += used > before ? 1 : 0;
      assertThat(cluster.rate()).isCloseTo(1200, within(1.0));
    }
    assertThat(trials).isBetween(1, 4);
    all.forEach(one -> one.wanted = 50);
    cluster.run(3);
    assertThat(all).noneMatch(Transfer::away);
  }

  /// The load does not grow by half afterwards, which would end any wait.
  @ParameterizedTest
  @EnumSource
  void minutesWithoutProcessorTimeDoNotDelayPoolingByMinutes(Knowledge knowledge) {
    FluidCluster cluster = equal(knowledge);
    cluster.greedy(0, 9);
    cluster.senderLimit = 900;
    cluster.senderStalls = 0.1;
    cluster.workerStalls = 0.1;
    cluster.run(150);
    cluster.senderLimit = GREEDY;
    cluster.senderStalls = 0;
    cluster.workerStalls = 0;
    cluster.run(40);
    assertThat(cluster.rate()).isGreaterThan(2849);
  }

  /// The port and the bond count over different intervals, so some of the bond's own bytes seem to
  /// be those of others now and then.
  @Test
  void aReportOfOthersThatTheTotalLacksDoesNotKeepPortsClosed() {
    FluidCluster cluster = equal(Knowledge.LOAD);
    cluster.greedy(0, 2);
    cluster.run(10);
    cluster.amend =
        (_, load) -> {
          long total = load.in().total();
          var rates = new PortLoad.Rates(total, total / 3, 0, PortLoad.Rates.UNLIMITED);
          return new PortLoad(Basis.MEASURED, 0, rates, rates);
        };
    cluster.run(0.25);
    cluster.amend = (_, load) -> load;

    cluster.greedy(0, 1);
    cluster.run(5);
    assertThat(cluster.rate()).isGreaterThan(2849);
  }

  @ParameterizedTest
  @EnumSource
  void loneTransfersNeverMoveEvenOneRightAfterAnother(Knowledge knowledge) {
    FluidCluster cluster = cluster(knowledge, 1000, 400, 1000);
    cluster.transfer(0, 2, 0, FOR_EVER);
    for (int i = 0; i < 10; i++) {
      cluster.transfer(0, GREEDY, 3 * i, 3 * i + 3);
    }
    cluster.run(30);
    assertThat(cluster.moves()).isZero();
  }

  @Test
  void aPortThatIsNotNearlyFullKeepsEverything() {
    FluidCluster cluster = equal(Knowledge.SPEED_AND_LOAD);
    for (int i = 0; i < 7; i++) {
      cluster.transfer(0, 100, 0, FOR_EVER);
    }
    cluster.run(60);
    assertThat(cluster.moves()).isZero();
    assertThat(cluster.usage(1)).isEqualTo(Usage.NOT_NEEDED);
  }

  @Test
  void aSlowerPortTakesOnlyTransfersThatGain() {
    FluidCluster cluster = cluster(Knowledge.SPEED_AND_LOAD, 1000, 400, 400);
    cluster.greedy(0, 2);
    cluster.run(10);
    assertThat(cluster.moves()).isZero();
    assertThat(cluster.usage(1)).isEqualTo(Usage.NOT_FASTER);
    cluster.greedy(0, 4);
    cluster.run(2);
    assertThat(cluster.rate()).isGreaterThan(1709);
  }

  @ParameterizedTest
  @EnumSource
  void theLastTransferComesBack(Knowledge knowledge) {
    FluidCluster cluster = cluster(knowledge, 1000, 400, 400);
    List<Transfer> all = cluster.greedy(0, 6);
    cluster.run(10);
    Transfer last = all.stream().filter(Transfer::away).findAny().orElseThrow();
    all.forEach(one -> one.until = one == last ? FOR_EVER : 0);
    cluster.run(2);
    assertThat(last.got).isEqualTo(950);
    cluster.run(2);
    assertThat(cluster.running()).noneMatch(Transfer::away);
  }

  @ParameterizedTest
  @EnumSource
  void transfersThatSlowDownComeBack(Knowledge knowledge) {
    FluidCluster cluster = equal(knowledge);
    List<Transfer> all = cluster.greedy(0, 6);
    cluster.run(10);
    all.forEach(one -> one.wanted = 80);
    while (all.stream().anyMatch(Transfer::away)) {
      assertThat(cluster.seconds).isLessThan(12);
      cluster.run(0.25);
    }
  }

  @ParameterizedTest
  @EnumSource(names = "NOTHING", mode = EXCLUDE)
  void aLenderGetsItsPortBackAndLendsItAgainLater(Knowledge knowledge) {
    FluidCluster cluster = cluster(knowledge, 1000, 1000);
    cluster.greedy(0, 12);
    cluster.run(10);
    Transfer lenders = cluster.transfer(1, GREEDY, 10, 40);
    cluster.run(2);
    int moves = cluster.moves();
    cluster.run(27);
    assertThat(lenders.got).isEqualTo(950);
    assertThat(lenders.moved).isZero();
    assertThat(cluster.moves()).isEqualTo(moves);
    assertThat(cluster.usage(1)).isEqualTo(Usage.BUSY);
    cluster.run(3);
    assertThat(cluster.rate(one -> one.host == 0)).isGreaterThan(1899);
  }

  @Test
  void transfersThatHaveEndedDoNotLengthenALaterWait() {
    FluidCluster cluster = cluster(Knowledge.LOAD, 1000, 1000);
    for (int start = 0; start < 90; start += 15) {
      cluster.transfer(0, GREEDY, start, start + 5);
      cluster.transfer(0, GREEDY, start, start + 5);
      cluster.transfer(1, 0.01, start + 3, start + 14);
    }
    cluster.run(90);
    cluster.greedy(0, 4);
    cluster.transfer(1, GREEDY, 95, 100);
    cluster.run(15);
    assertThat(cluster.rate()).isGreaterThan(1899);
  }

  @ParameterizedTest
  @EnumSource
  void theLenderIsBorrowedAgainAfterEachFailBack(Knowledge knowledge) {
    FluidCluster cluster = cluster(knowledge, 1000, 1000);
    cluster.greedy(0, 4);
    for (int round = 0; round < 10; round++) {
      cluster.carrier(false);
      cluster.greedy(0, 2);
      cluster.run(3);
      cluster.carrier(true);
      cluster.run(2);
      assertThat(cluster.rate()).as("round %d", round).isGreaterThan(1899);
      endTwoAtHome(cluster);
    }
  }

  @ParameterizedTest
  @EnumSource(names = "NOTHING", mode = EXCLUDE)
  void aReturnThatOnlyEvensOutThePortsDoesNotLengthenALaterWait(Knowledge knowledge) {
    FluidCluster cluster = cluster(knowledge, 1000, 1000);
    cluster.greedy(0, 4);
    for (int round = 0; round < 10; round++) {
      cluster.run(35);
      cluster.transfer(1, GREEDY, cluster.seconds, cluster.seconds + 6);
      cluster.greedy(0, 2);
      cluster.run(8);
      assertThat(cluster.rate()).as("round %d", round).isGreaterThan(1899);
      endTwoAtHome(cluster);
    }
  }

  /// Leaves one transfer on host 0's own port and three on the lender's, one of which returns.
  private static void endTwoAtHome(FluidCluster cluster) {
    cluster.transfers.stream()
        .filter(one -> one.port == 0 && one.got > 0)
        .limit(2)
        .forEach(one -> one.until = 0);
    cluster.run(2);
    assertThat(cluster.transfers).filteredOn(one -> one.got > 0 && one.away()).hasSize(2);
  }

  @ParameterizedTest
  @EnumSource(names = "NOTHING", mode = EXCLUDE)
  void busyHostsDoNotBorrowFromEachOther(Knowledge knowledge) {
    FluidCluster cluster = equal(knowledge);
    for (int host = 0; host < 3; host++) {
      cluster.greedy(host, 1 + 3 * host);
    }
    cluster.run(60);
    assertThat(cluster.moves()).isZero();
  }

  @ParameterizedTest
  @EnumSource
  void hostsThatDecideAtOnceSettle(Knowledge knowledge) {
    FluidCluster cluster = cluster(knowledge, 1000, 1000, 1000, 1000);
    for (int host = 0; host < 3; host++) {
      cluster.greedy(host, 4);
    }
    cluster.run(300);
    int moves = cluster.moves();
    cluster.run(200);
    // Each of the three bonds may try each lender once, there and back; without reports, twice.
    int most = knowledge == Knowledge.NOTHING ? 36 : 18;
    assertThat(cluster.moves() - moves).isLessThanOrEqualTo(most);
    assertThat(cluster.rate()).isGreaterThan(2849);
  }

  @Test
  void theHostsOwnNicComesBeforeLenders() {
    FluidCluster cluster =
        new FluidCluster(Knowledge.SPEED_AND_LOAD, direction, 1, 2, 1000, 1000, 1000);
    for (int i = 0; i < 4; i++) {
      cluster.transfer(0, 330, 0, FOR_EVER);
    }
    cluster.run(20);
    assertThat(cluster.transfers).extracting(one -> one.port).containsOnly(0, 2);
    cluster.transfers.forEach(one -> one.wanted = GREEDY);
    cluster.run(2);
    assertThat(cluster.rate()).isGreaterThan(2849);
  }

  @ParameterizedTest
  @EnumSource
  void trialsThatGainNothingBecomeRarerUntilTheLoadGrows(Knowledge knowledge) {
    FluidCluster cluster = equal(knowledge);
    double rate = knowledge.speed() ? 290 : 100;
    for (int i = 0; i < 3; i++) {
      cluster.transfer(0, rate, 0, FOR_EVER);
    }
    List<Double> starts = new ArrayList<>();
    for (boolean away = false; cluster.seconds < 200; cluster.run(0.25)) {
      boolean before = away;
      away = cluster.transfers.stream().anyMatch(Transfer::away);
      if (away && !before) {
        starts.add(cluster.seconds);
      }
    }
    assertThat(starts).hasSizeBetween(3, 7);
    for (int i = 2; i < starts.size(); i++) {
      assertThat(starts.get(i) - starts.get(i - 1))
          .isGreaterThan(starts.get(i - 1) - starts.get(i - 2));
    }
    assertThat(cluster.usage(1)).isEqualTo(Usage.NO_GAIN);
    if (!knowledge.speed()) {
      cluster.transfers.forEach(one -> one.wanted = GREEDY);
      cluster.run(2);
      assertThat(cluster.rate()).isGreaterThan(2849);
    }
  }

  @ParameterizedTest
  @EnumSource
  void aLenderThatIsSlowerThanItSaysIsLeftAndTheOtherKept(Knowledge knowledge) {
    FluidCluster cluster = equal(knowledge);
    cluster.capacity[1] = 10;
    cluster.greedy(0, 6);
    cluster.run(200);
    assertThat(cluster.rate()).isBetween(1899.0, 1901.0);
    assertThat(cluster.transfers).allMatch(one -> one.megabits > 200 * 950 / 6.0);
  }

  @ParameterizedTest
  @EnumSource
  void aSecondLinkAsFastAsOnePortIsFilledAndSharedAboutEvenly(Knowledge knowledge) {
    FluidCluster cluster = equal(knowledge);
    cluster.secondLink = 950;
    cluster.greedy(0, 12);
    cluster.run(120);
    assertThat(cluster.transfers).allMatch(one -> one.megabits > 0.7 * 120 * 1900 / 12);
    assertThat(cluster.megabits(_ -> true)).isGreaterThan(0.98 * 120 * 1900);
    assertThat(cluster.moves()).isLessThan(60);
  }

  @ParameterizedTest
  @EnumSource
  void transfersOfAnyLengthDoNotDelayLaterLongOnes(Knowledge knowledge) {
    for (double length = 0.3; length < 3; length += 0.15) {
      FluidCluster cluster = equal(knowledge);
      for (double start = 0; start < 45; start += length + 0.05) {
        cluster.transfer(0, GREEDY, start, start + length);
        cluster.transfer(0, GREEDY, start, start + length);
      }
      cluster.run(45);
      cluster.greedy(0, 6);
      cluster.run(5);
      assertThat(cluster.rate()).as("after pairs of %.2f s", length).isGreaterThan(2849);
    }
  }

  @Test
  void waitingFramesOverruleATrustedSpeed() {
    FluidCluster cluster = equal(Knowledge.SPEED_AND_LOAD);
    Arrays.fill(cluster.capacity, 100);
    cluster.greedy(0, 3);
    cluster.run(5);
    assertThat(cluster.moves()).isZero();
    cluster.framesWait = true;
    cluster.run(2);
    assertThat(cluster.rate()).isEqualTo(300);
    cluster.run(60);
    assertThat(cluster.moves()).isEqualTo(2);
  }

  @Test
  void aPathWithoutRoomOrThroughTheOwnPortIsNotUsed() {
    FluidCluster cluster = equal(Knowledge.SPEED_AND_LOAD);
    cluster.greedy(0, 3);
    cluster.amend =
        (port, load) ->
            port != 1
                ? load
                : new PortLoad(load.basis(), 1000, load.in().withPathRoom(100_000_000), load.out());
    cluster.run(10);
    assertThat(cluster.transfers).extracting(one -> one.port).containsOnly(0, 2);
    cluster.amend = (port, load) -> port == 0 ? load : PortLoad.of(Basis.THROUGH_OWN_PORT, 0);
    cluster.run(0.25);
    assertThat(cluster.transfers).noneMatch(Transfer::away);
    int moves = cluster.moves();
    cluster.run(30);
    assertThat(cluster.moves()).isEqualTo(moves);
    assertThat(cluster.usage(2)).isEqualTo(Usage.THROUGH_OWN_PORT);
  }

  /// Runs a minute of transfers that begin and end at random, on ports of mixed speeds.
  private FluidCluster seeded(Knowledge knowledge, long seed, boolean pooling) {
    Random random = new Random(seed);
    int[] speeds = random.ints(random.nextInt(2, 5), 0, 4).map(i -> i == 0 ? 400 : 1000).toArray();
    FluidCluster cluster = new FluidCluster(knowledge, direction, seed, -1, speeds);
    cluster.policy = pooling ? Policy.POOLING : Policy.ONE_PORT;
    int busyHosts = random.nextInt(1, speeds.length + 1);
    for (int i = random.nextInt(1, 16); i > 0; i--) {
      double from = random.nextInt(40);
      double wanted = random.nextBoolean() ? GREEDY : random.nextInt(5, 500);
      cluster.transfer(random.nextInt(busyHosts), wanted, from, from + random.nextInt(10, 60));
    }
    cluster.run(60);
    return cluster;
  }

  private static double megabits(FluidCluster cluster, int host) {
    return cluster.transfers.stream()
        .filter(one -> host < 0 || one.host == host)
        .mapToDouble(one -> one.megabits)
        .sum();
  }

  /// The bounds are shares of the result without pooling. What is lost goes to trials, and to the
  /// second in which a borrower has not yet seen that its lender needs the port. A bond that gets
  /// no reports never sees that.
  @ParameterizedTest
  @CsvSource({
    "SPEED_AND_LOAD, 0.99, 0.95, 0.9, 18",
    "SPEED_AND_FLAGS, 0.99, 0.95, 0.88, 18",
    "LOAD, 0.93, 0.89, 0.8, 26",
    "FLAGS, 0.93, 0.89, 0.8, 26",
    "NOTHING, 0.9, 0.35, 0.23, 30"
  })
  void seededLoadsAreNotSlowerThanWithoutPooling(
      Knowledge knowledge, double ofCluster, double ofHost, double ofTransfer, int moves) {
    int seeds = 300;
    double gains = 0;
    for (int seed = 0; seed < seeds; seed++) {
      FluidCluster plain = seeded(knowledge, seed, false);
      FluidCluster pooled = seeded(knowledge, seed, true);
      double gain = megabits(pooled, -1) / megabits(plain, -1);
      gains += gain;
      assertThat(gain).as("seed %d", seed).isGreaterThan(ofCluster);
      for (int i = 0; i < plain.transfers.size(); i++) {
        Transfer one = pooled.transfers.get(i);
        String which = "transfer " + i + " of seed " + seed;
        assertThat(megabits(pooled, one.host) / megabits(plain, one.host))
            .as(which)
            .isGreaterThan(ofHost);
        assertThat(one.megabits / plain.transfers.get(i).megabits)
            .as(which)
            .isGreaterThan(ofTransfer);
        assertThat(one.moved).as(which).isLessThanOrEqualTo(moves);
      }
    }
    assertThat(gains / seeds).isGreaterThan(1.5);
  }
}
