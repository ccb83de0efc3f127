package braid.daemon.datapath;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import braid.port.Frame;
import braid.port.FramePool;
import braid.port.Port;
import braid.port.PortCounters;
import java.lang.foreign.Arena;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PacerTest {
  private static final long MS = 1_000_000;

  private final FramePool pool =
      new FramePool(Arena.ofAuto().allocate(FramePool.bytesFor(1, 2048), 64), 2048, 0);
  private final Frame[] frame = {pool.take()};
  private long now;
  private Pacer pacer;

  @BeforeEach
  void open() {
    Port nic = mock(Port.class);
    when(nic.counters()).thenReturn(new PortCounters());
    when(nic.byteRoom()).thenReturn(Integer.MAX_VALUE);
    when(nic.deadline()).thenReturn(Long.MAX_VALUE);
    pacer = new Pacer(nic, () -> now);
    pacer.rate(1e6);
    frame[0].write(new byte[1000]);
  }

  @Test
  void aSenderThatSleepsUntilEachDeadlineGetsTheRateAndOneBurst() {
    while (now < 100 * MS) {
      assertThat(pacer.byteRoom()).isPositive();
      while (pacer.byteRoom() > 0) {
        pacer.send(frame, 1);
      }
      now = pacer.deadline();
    }
    assertThat(pacer.counters().shared("tx_paced").get()).isEqualTo(102);
  }

  @Test
  void aRateThatIsNotRenewedEnds() {
    now = 249 * MS;
    assertThat(pacer.byteRoom()).isEqualTo(2000);
    now = 250 * MS;
    assertThat(pacer.byteRoom()).isEqualTo(Integer.MAX_VALUE);
    assertThat(pacer.deadline()).isEqualTo(Long.MAX_VALUE);
  }
}
