package braid.tck.hostile;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemoryTrendTest {
  @ParameterizedTest
  @CsvSource({"30, 46, false", "30, 47, true", "1000, 1017, true"})
  void memoryMayGrowBySixteenMebibytesAfterTheWarmUp(long warm, long last, boolean grows) {
    MemoryTrend trend = new MemoryTrend("resident");
    for (long mebibytes : new long[] {1, warm, warm, last}) {
      for (int i = 0; i < 3; i++) {
        trend.add(mebibytes * 1024);
      }
    }
    assertThat(trend.grows()).isEqualTo(grows);
  }
}
