package braid.ssi.placement;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// An active port of unknown speed, whose queue the bond cannot see.
class PooledPortTest {
  @ParameterizedTest
  @CsvSource({"9, true", "1, false"})
  void manyLongFlowsFindItFullBelowTheBurstThatFilledItsQueue(int flows, boolean full) {
    PooledPort port = new PooledPort(0, true);
    port.count(600_000);
    port.measure(Placement.PERIOD_NANOS, true, false);

    for (int period = 0; period < 4; period++) {
      port.flows = flows;
      port.busy = true;
      port.count(60_000);
      port.measure(Placement.PERIOD_NANOS, true, false);
    }

    assertThat(port.full()).isEqualTo(full);
  }
}
