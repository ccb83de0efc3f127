package braid.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StandstillsTest {
  /// Processor 0 from 1000 to 1004 and from 1010 to 1012, processor 1 from 1001 to 1006.
  private static final Standstills SEEN =
      Standstills.parse(
          List.of(
              "T: 0 (25505) P:90 I:1000 C:   2980 Min:     13 Act:   24 Avg:   37 Max:    4000",
              "",
              "T: 0 Spike:    4000: TS:      1004000",
              "T: 1 Spike:    5000: TS:      1006000",
              "T: 0 Spike:    2000: TS:      1012000"));

  @ParameterizedTest
  @CsvSource({"0, 1000, 0", "1006, 1010, 0", "1002, 1003, 1", "990, 1008, 5", "990, 1020, 6"})
  void theProcessorThatStoodStillLongestCounts(double from, double to, double millis) {
    assertThat(SEEN.within(from, to)).isEqualTo(millis);
  }
}
