package braid.daemon.bond.offload;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ContentionTest {
  private static final long HALF_SECOND = 500_000_000;
  private static final int SPEED_MBPS = 1000;

  private final Contention contention =
      new Contention(new Contention.Sample(0, 0, 0, SPEED_MBPS, false));
  private long now;
  private long bytes;
  private long others;
  private boolean queued;

  /// Half a second at this rate, in which the other users send so many frames.
  private boolean after(long megabits, int othersSend, boolean backlog) {
    now += HALF_SECOND;
    bytes += megabits * 1_000_000 / 16;
    others += othersSend;
    return contention.contended(
        new Contention.Sample(now, bytes, others, SPEED_MBPS, queued), () -> backlog);
  }

  @Test
  void aGuestMayFillAnUplinkThatNobodyElseUses() {
    assertThat(after(990, 0, true)).isFalse();
  }

  @Test
  void othersMayUseAnUplinkThatHasRoom() {
    assertThat(after(700, 1000, false)).isFalse();
  }

  @Test
  void oneFrameOfAnotherUserOnAFullUplinkCountsForTheHoldTime() {
    assertThat(after(900, 1, false)).isTrue();
    for (long left = Contention.HOLD - HALF_SECOND; left > 0; left -= HALF_SECOND) {
      assertThat(after(900, 0, false)).isTrue();
    }
    assertThat(after(900, 0, false)).isFalse();
  }

  @Test
  void aShapedUplinkIsFoundByItsQdiscAndThenFollowedByTheNodesQueue() {
    queued = true;
    assertThat(after(50, 1, false)).as("a node that is only slow").isFalse();
    assertThat(after(50, 1, true)).isTrue();
    for (int i = 0; i < 40; i++) {
      assertThat(after(50, 1, false)).isTrue();
    }
  }

  @Test
  void aFrameInTheQdiscOfAnIdleUplinkIsChance() {
    assertThat(after(0, 1, true)).isFalse();
  }
}
