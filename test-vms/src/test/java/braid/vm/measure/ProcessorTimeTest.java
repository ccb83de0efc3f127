package braid.vm.measure;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ProcessorTimeTest {
  @Test
  void theTimeOfOurOwnGuestsIsNotCountedTwice() {
    ProcessorTime before = ProcessorTime.parse("cpu  100 0 100 100 0 0 0 50 0 0");
    ProcessorTime after = ProcessorTime.parse("cpu  200 10 110 120 5 0 5 100 90 10");

    assertThat(before.stolenUntil(after)).isEqualTo(25);
  }
}
