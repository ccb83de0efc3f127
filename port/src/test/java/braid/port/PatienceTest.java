package braid.port;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class PatienceTest {
  /// Awaitility tells its deadline only when it refuses a longer delay.
  @Test
  void aWaitHasAMinute() {
    assertThatThrownBy(() -> await().pollDelay(Duration.ofHours(1)).until(() -> true))
        .hasMessageContaining("Timeout (1 minute)");
  }
}
