package braid.ssi.beacon;

import static braid.ssi.beacon.Schedule.MS;
import static braid.ssi.beacon.Schedule.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import braid.ssi.plan.Loss;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LossMeterTest {
  private final LossMeter meter = new LossMeter(15, 3);
  private long now;

  private void replies(int count, int missedBeforeEach) {
    for (int i = 0; i < count; i++) {
      now += 250 * MS;
      meter.answered(missedBeforeEach, now);
    }
    meter.advance(now);
  }

  @BeforeEach
  void loseHalf() {
    meter.restart(now);
    replies(20, 1);
    assertThat(meter.level()).isEqualTo(Loss.LASTING);
  }

  @Test
  void lossEndsWhenAWindowOfProbesIsAnswered() {
    replies(68, 0);
    assertThat(meter.level()).isEqualTo(Loss.NONE);
    assertThat(meter.percent()).isZero();
  }

  /// On a busy host most replies are late, and those are not measured.
  @Test
  void lossDoesNotEndWhileHardlyAnyProbeIsMeasured() {
    replies(1, 0);
    now += 60 * SECOND;
    replies(5, 0);
    assertThat(meter.level()).isEqualTo(Loss.SOME);
    assertThat(meter.percent()).isPositive();

    replies(60, 0);
    assertThat(meter.level()).isEqualTo(Loss.NONE);
  }
}
