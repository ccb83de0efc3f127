package braid.fabric;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SendQueueLimitTest {
  private static final long MS = 1_000_000;

  private final SendQueueLimit limit = new SendQueueLimit(0);
  private long now;

  /// Hands over pieces as fast as a network takes them, and returns how often the limit changed.
  private int carry(int megabits, long nanos) {
    int changes = 0;
    for (long end = now + nanos; now < end; now += SocketPump.PIECE * 8_000L / megabits) {
      changes += limit.count(SocketPump.PIECE, now) ? 1 : 0;
    }
    return changes;
  }

  @ParameterizedTest
  @CsvSource({"100, 128, 0", "1000, 128, 0", "2500, 256, 1", "10000, 512, 1", "100000, 512, 1"})
  void followsTheRateOfTheNetwork(int megabits, int kib, int changes) {
    assertThat(carry(megabits, 1000 * MS)).isEqualTo(changes);
    assertThat(limit.waterMark().high()).isEqualTo(kib << 10);
  }

  @Test
  void fallsWhenTheNetworkBecomesSlow() {
    carry(10_000, 100 * MS);
    carry(1_000, 25 * MS);
    assertThat(limit.waterMark().high()).isEqualTo(SendQueueLimit.LEAST);
  }

  @Test
  void isLowAgainForTheFirstPieceAfterAPause() {
    carry(10_000, 100 * MS);
    assertThat(limit.count(SocketPump.PIECE, now + 1000 * MS)).isTrue();
    assertThat(limit.waterMark().high()).isEqualTo(SendQueueLimit.LEAST);
  }

  @Test
  void aBurstThatOnlyFillsTheQueuesDoesNotRaiseIt() {
    for (int i = 0; i < 3; i++) {
      assertThat(limit.count(SocketPump.PIECE, i)).isFalse();
    }
    assertThat(carry(1_000, 100 * MS)).isZero();
  }
}
