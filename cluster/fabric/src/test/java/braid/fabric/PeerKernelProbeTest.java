package braid.fabric;

import static org.assertj.core.api.Assertions.assertThat;

import braid.port.time.GraceSource;
import org.junit.jupiter.api.Test;

/// What the worker concludes from the answers of its I/O thread and of the peer's kernel.
class PeerKernelProbeTest {
  private static final long MS = 1_000_000;
  private static final long PATIENCE = 10 * MS;

  private final PeerKernelProbe witness = new PeerKernelProbe();
  private long now = 1_000 * MS;
  private long received;
  private int asked;
  private boolean lives = true;

  private final PeerKernel kernel =
      new PeerKernel() {
        @Override
        public void ask() {
          asked++;
        }

        @Override
        public boolean answered() {
          return lives;
        }
      };

  /// Asks every third of the patience, as a check does, until there is no excuse.
  ///
  /// @param runs the I/O thread runs when it is called
  /// @return how long there was one, at most 200 ms
  private long excused(boolean runs) {
    long began = now;
    while (now < began + 200 * MS && witness.graceUntil(PATIENCE, received, now) > now) {
      if (runs) {
        witness.look();
      }
      now += PATIENCE / 3;
    }
    return now - began;
  }

  @Test
  void aKernelThatAnswersExcusesItsProcess() {
    witness.kernel(kernel);
    assertThat(excused(true)).isGreaterThanOrEqualTo(200 * MS);
    assertThat(asked).as("questions in 200 ms").isBetween(5, 8);
  }

  @Test
  void aNodeThatIsDeadHasNoExcuse() {
    witness.kernel(kernel);
    lives = false;
    assertThat(excused(true)).isBetween(PATIENCE, 2 * PATIENCE);
    assertThat(asked).isEqualTo(1);
  }

  @Test
  void anAnswerThatOurOwnThreadHasNotSeenMayBeThere() {
    witness.kernel(kernel);
    assertThat(witness.graceUntil(PATIENCE, received, now)).isGreaterThan(now);
    witness.look();
    now += PATIENCE / 3;
    assertThat(excused(false)).isGreaterThanOrEqualTo(200 * MS);
    witness.look();
    assertThat(excused(true)).isGreaterThanOrEqualTo(200 * MS);
  }

  @Test
  void oneThatDiesWhileItsProcessIsSilentIsFoundOut() {
    witness.kernel(kernel);
    for (int i = 0; i < 20; i++) {
      assertThat(witness.graceUntil(PATIENCE, received, now)).isGreaterThan(now);
      witness.look();
      now += PATIENCE / 3;
    }
    lives = false;
    assertThat(excused(true)).isLessThan(110 * MS);
  }

  @Test
  void pausesOfTheWorkerDoNotBeginTheSilenceAnew() {
    witness.kernel(kernel);
    lives = false;
    for (int call = 0; call < 3; call++) {
      assertThat(witness.graceUntil(PATIENCE, received, now)).isGreaterThan(now);
      witness.look();
      now += 2 * PATIENCE;
    }
    assertThat(excused(true)).isZero();
    assertThat(asked).isEqualTo(1);
  }

  @Test
  void withoutAWitnessOnlyOurOwnThreadIsAnExcuse() {
    assertThat(excused(false)).as("the I/O thread does not run").isGreaterThanOrEqualTo(200 * MS);
    witness.look();
    assertThat(excused(true)).isLessThanOrEqualTo(2 * PATIENCE);
    witness.look();
    assertThat(witness.graceUntil(PATIENCE, received, now)).isEqualTo(GraceSource.NO_GRACE);
  }

  @Test
  void shortSilencesWithRestsBetweenThemDoNotAddUp() {
    witness.kernel(kernel);
    for (int silence = 0; silence < 20; silence++) {
      assertThat(witness.graceUntil(PATIENCE, received, now)).isGreaterThan(now);
      witness.look();
      received++;
      now += 300 * MS;
    }
    lives = false;
    assertThat(excused(true)).isBetween(PATIENCE, 2 * PATIENCE);
  }

  @Test
  void afterManyQuestionsWithoutARestTheKernelMayTakeItsTime() {
    witness.kernel(kernel);
    for (int silence = 0; silence < 20; silence++) {
      assertThat(witness.graceUntil(PATIENCE, received, now)).isGreaterThan(now);
      witness.look();
      received++;
      now += 2 * PATIENCE;
    }
    lives = false;
    assertThat(excused(true)).isBetween(60 * MS, 100 * MS);
    received++;
    now += 300 * MS;
    assertThat(excused(true)).as("after a rest").isBetween(PATIENCE, 2 * PATIENCE);
  }
}
