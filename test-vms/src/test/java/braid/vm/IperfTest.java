package braid.vm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import braid.vm.measure.Iperf;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Only a completed run is a measurement.
class IperfTest {
  @Test
  void aFlowThatCarriedNothingIsStillAMeasurement() {
    String report =
        """
        {"end": {"streams": [
          {"receiver": {"bits_per_second": 2.5e6}}, {"receiver": {"bits_per_second": 0}}]}}
        """;

    assertThat(Iperf.parse(report).megabits()).containsExactly(2.5, 0.0);
  }

  @Test
  void anErrorIsReportedInIperfsWords() {
    assertThatThrownBy(() -> Iperf.parse("{\"end\": {}, \"error\": \"the server is busy\"}"))
        .isInstanceOf(TestbedException.class)
        .hasMessage("iperf3 failed: the server is busy");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "{\"end\": {}}", "{\"end\": {\"streams\": [{\"sender\": {}}]}}"})
  void aReportWithoutRatesIsRefused(String report) {
    assertThatThrownBy(() -> Iperf.parse(report))
        .isInstanceOf(TestbedException.class)
        .hasMessageContaining("no received rate");
  }
}
