package braid.directory.table;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// What the control plane assumes of Caffeine.
class BoundedMapsTest {
  private long millis;

  /// Caffeine skips some bookkeeping for writes within a second, and relayed routes are renewed
  /// more often than that.
  @Test
  void anEntryExpiresExactlyAfterItsLastWriteAndReadsDoNotRenewIt() {
    Map<String, String> map =
        BoundedMaps.expiring(8, () -> millis * 1_000_000, _ -> Duration.ofMillis(1200));
    map.put("beta", "gamma");
    millis += 500;
    map.put("beta", "gamma");
    millis += 1199;
    assertThat(map.get("beta")).isEqualTo("gamma");
    millis += 1;
    assertThat(map.containsKey("beta")).isFalse();
    assertThat(List.copyOf(map.keySet())).isEmpty();
  }

  @Test
  void theLimitHoldsAfterEveryWriteAndABusyEntrySurvivesAFlood() {
    Map<String, Integer> map = BoundedMaps.of(64);
    for (int i = 0; i < 1000; i++) {
      map.merge("beta", 1, Integer::sum);
      map.put("unknown" + i, 1);
      assertThat(map).hasSizeLessThanOrEqualTo(64);
    }
    assertThat(map).containsEntry("beta", 1000);
  }
}
