package braid.fabric;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import org.junit.jupiter.api.Test;

/// When a socket that takes nothing counts as full, and when not.
class LivenessTest {
  private static final long TICK = 100_000_000;

  private final Arena arena = Arena.ofAuto();
  private final MemorySegment bytes = arena.allocate(8);
  private final ByteRing ring = new ByteRing(arena.allocate(64, 64));
  private final Liveness liveness = new Liveness(Timing.DEFAULT, 0);

  private void put() {
    ring.put(bytes.address(), 8);
    ring.publish();
  }

  @Test
  void whatCameThisMomentAfterALongSilenceIsNoBlockage() {
    liveness.begin(0);
    assertThat(liveness.blockedChange(ring)).isZero();
    put();
    assertThat(liveness.blockedChange(ring)).isZero();
    ring.consume(8);
    assertThat(liveness.blockedChange(ring)).isZero();
  }

  @Test
  void whatWaitsFromOneLookToTheNextIsOneUntilSomethingIsTaken() {
    liveness.begin(0);
    put();
    assertThat(liveness.blockedChange(ring)).isZero();
    assertThat(liveness.blockedChange(ring)).isEqualTo(1);
    put();
    assertThat(liveness.blockedChange(ring)).as("said once").isZero();
    ring.consume(8);
    assertThat(liveness.blockedChange(ring)).isEqualTo(-1);
  }

  @Test
  void aRingThatIsNeverEmptyButMovesIsNone() {
    liveness.begin(0);
    put();
    for (int i = 0; i < 5; i++) {
      put();
      ring.consume(8);
      assertThat(liveness.blockedChange(ring)).isZero();
    }
  }

  @Test
  void aWorkerThatStoodStillBlamesNobodyForIt() {
    liveness.begin(0);
    liveness.turn(50 * TICK);
    assertThat(liveness.tick(ring, 50 * TICK)).as("silence").isEqualTo(TICK);
  }

  /// Two ends that send only the necessary records.
  @Test
  void quietEndsAskEachOtherAFewTimesASecondAndNeverGiveUp() {
    Liveness[] ends = {new Liveness(Timing.DEFAULT, 0), new Liveness(Timing.DEFAULT, 0)};
    long[] phase = {0, 130_000_000};
    ends[0].begin(phase[0]);
    ends[1].begin(phase[1]);
    int pings = 0;
    int looks = 0;
    for (long now = TICK; now < 100 * TICK; now += 1_000_000) {
      for (int i = 0; i < 2; i++) {
        ends[i].turn(now + phase[i]);
        if (!ends[i].due(now + phase[i])) {
          continue;
        }
        looks++;
        long silence = ends[i].tick(ring, now + phase[i]);
        assertThat(silence).isLessThan(Timing.DEFAULT.hung());
        if (ends[i].pingDue(silence)) {
          pings++;
          ends[0].heard(now + phase[0]);
          ends[1].heard(now + phase[1]);
        }
      }
    }
    assertThat(pings).as("in 10 s").isBetween(10, 30);
    assertThat(looks).as("in 10 s, of both").isLessThan(60);
  }

  @Test
  void aPeerThatIsSilentIsAskedAtLeastTwiceBeforeItIsGivenUp() {
    liveness.begin(0);
    int pings = 0;
    long silence = 0;
    for (long now = 0; silence < Timing.DEFAULT.hung(); now += 1_000_000) {
      liveness.turn(now);
      if (liveness.due(now)) {
        silence = liveness.tick(ring, now);
        pings += liveness.pingDue(silence) && silence < Timing.DEFAULT.hung() ? 1 : 0;
      }
      assertThat(now).isLessThan(Timing.DEFAULT.hung() + Timing.DEFAULT.ping());
    }
    assertThat(pings).isGreaterThanOrEqualTo(2);
  }

  @Test
  void endsOfOneWorkerAreLookedAtTogether() {
    Liveness other = new Liveness(Timing.DEFAULT, 0);
    liveness.begin(0);
    other.begin(37_000_000);
    assertThat(other.deadline()).isEqualTo(liveness.deadline());
  }
}
