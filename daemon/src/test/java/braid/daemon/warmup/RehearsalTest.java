package braid.daemon.warmup;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Timeout;

/// What a process goes through before its first guest, and before a takeover.
@Timeout(60)
class RehearsalTest {
  @RepeatedTest(10)
  void framesTakeTheWholeWayAndTheSessionMoves() {
    assertThat(GuestRehearsal.whole()).isPositive();
  }

  @RepeatedTest(3)
  void theFirstOneServesOurOwnFrontEnd() {
    assertThat(GuestRehearsal.run(() -> false, false)).isPositive();
  }
}
