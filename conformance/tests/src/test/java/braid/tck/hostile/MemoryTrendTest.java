package braid.tck.hostile;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemoryTrendTest {
  @ParameterizedTest
  @CsvSource({"30, 46, false", "30, 47, true", "1000, 1017, true"})
  void memoryMayGrowBySixteenMebibytesAfterTheWarmUp(long warm, long last, boolean grows) {
    assertThat(grows(new MemoryTrend("resident"), warm, last)).isEqualTo(grows);
  }

  @ParameterizedTest
  @CsvSource({"34, false", "35, true"})
  void aGivenLimitReplacesThatOne(long last, boolean grows) {
    assertThat(grows(new MemoryTrend("native", 4 * 1024), 30, last)).isEqualTo(grows);
  }

  private static boolean grows(MemoryTrend trend, long warm, long last) {
    for (long mebibytes : new long[] {1, warm, warm, last}) {
      for (int i = 0; i < 3; i++) {
        trend.add(mebibytes * 1024);
      }
    }
    return trend.grows();
  }
}
