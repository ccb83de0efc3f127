package braid.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Timeout;

/// What a process goes through before its first guest, and before a takeover.
@Timeout(60)
class RehearsalTest {
  @RepeatedTest(10)
  void framesTakeTheWholeWayAndTheSessionMoves() {
    assertThat(Rehearsal.whole()).isPositive();
  }

  @RepeatedTest(3)
  void theFirstOneServesAFrontEndLikeQemuAndThenOurOwn() {
    assertThat(Rehearsal.run(() -> false, false)).isPositive();
  }
}
