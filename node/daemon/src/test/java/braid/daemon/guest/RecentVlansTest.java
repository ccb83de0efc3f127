package braid.daemon.guest;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class RecentVlansTest {
  private static final long MINUTE = Duration.ofMinutes(1).toNanos();

  private final RecentVlans vlans = new RecentVlans();

  @Test
  void aGuestThatTriesAllVlansKeepsItsFirstOnes() {
    vlans.note(3000, 0);
    for (int id = -1; id <= 4095; id++) {
      vlans.note(id, 0);
    }
    assertThat(vlans.ids(0)).hasSize(RecentVlans.VLANS_MAX).startsWith(3000, 1, 2);
  }

  @Test
  void anIdleVlanMakesWay() {
    for (int id = 1; id <= RecentVlans.VLANS_MAX; id++) {
      vlans.note(id, 0);
    }
    vlans.note(7, 9 * MINUTE);
    vlans.note(7, 11 * MINUTE);
    vlans.note(99, 11 * MINUTE);
    assertThat(vlans.ids(11 * MINUTE)).containsExactlyInAnyOrder(7, 99);
  }
}
