package braid.daemon.warmup;

import static org.assertj.core.api.Assertions.assertThat;

import braid.daemon.host.HostChecks;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Timeout;

/// What a process goes through before its first guest, and before a takeover.
@Timeout(60)
class RehearsalTest {
  /// A rehearsal does not throw its failures.
  @BeforeAll
  static void requireIoUring() {
    HostChecks.requireIoUring();
  }

  @RepeatedTest(10)
  void framesTakeTheWholeWayAndTheSessionMoves() {
    assertThat(GuestRehearsal.whole()).isPositive();
  }

  @RepeatedTest(3)
  void theFirstOneServesOurOwnFrontEnd() {
    assertThat(GuestRehearsal.run(() -> false, false)).isPositive();
  }
}
