package braid.daemon.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A host with two other nodes is busy from 220 packets a second on.
class UplinkTrafficTest {
  @ParameterizedTest
  @CsvSource({"219, 1, false", "220, 1, true", "360, 3, false", "660, 3, true", "-500, 1, false"})
  void theRateCountsHoweverLateTheSampleIs(int packets, int seconds, boolean busy) {
    UplinkTraffic traffic = new UplinkTraffic();
    assertThat(traffic.busy(1_000_000, 2, 0)).isFalse();
    assertThat(traffic.busy(1_000_000 + packets, 2, seconds * 1_000_000_000L)).isEqualTo(busy);
  }
}
