package braid.vm.demo;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PoolingVerdictTest {
  @ParameterizedTest
  @CsvSource({
    "1.4, 1.4, 1.3, 5, 1, DOUBLED",
    "0.7, 0.7, 0.7, 170, 0.6, OPEN",
    "0.7, 0.7, 0.7, 170, -1, OPEN",
    "0.7, 0.7, 0.7, 10, 1, OPEN",
    "0.7, 0.7, 0.7, 60, 0.95, PROCESSORS_FULL",
    "2, 2, 0.1, 170, 1, OPEN"
  })
  void lessThanTwiceTheRateNeedsFullProcessorsAndAllPorts(
      double alpha, double beta, double gamma, int seconds, double load, PoolingVerdict expected) {
    var rates = new PortMeter.Rates(List.of(alpha, beta, gamma));

    assertThat(PoolingVerdict.of(rates, 2, Duration.ofSeconds(seconds), load)).isEqualTo(expected);
  }
}
