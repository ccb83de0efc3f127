package braid.ssi.bond;

import static org.assertj.core.api.Assertions.assertThat;

import braid.port.LinkState;
import braid.port.pipe.PipePort;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A second of steady traffic on a wire of 100 Mbit/s, which TCP fills with 95 Mbit/s of payload.
class WireBacklogTest {
  private static final long MS = 1_000_000;

  @ParameterizedTest
  @CsvSource({"50, 0", "90, 0", "95, 29", "200, 29"})
  void probesWaitOnlyWhereTheWireIsFull(int megabits, int millis) {
    PipePort port = new PipePort("member", "wire", 16);
    port.carrier(new LinkState(true, 100));
    WireBacklog backlog = new WireBacklog(port, 30 * MS);
    for (long now = 0; now < 1000 * MS; now += MS) {
      port.counters().txBytes.add(megabits * 125L);
      backlog.look(now);
    }
    assertThat(backlog.nanos(1000 * MS)).isEqualTo(millis * MS);
  }
}
