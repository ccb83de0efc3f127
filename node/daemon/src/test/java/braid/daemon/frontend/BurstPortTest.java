package braid.daemon.frontend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;

import braid.port.Frame;
import braid.port.FramePool;
import braid.port.Port;
import java.lang.foreign.Arena;
import org.junit.jupiter.api.Test;

class BurstPortTest {
  private static final long SUBMIT_NANOS = 400;

  private final FramePool pool =
      new FramePool(Arena.ofAuto().allocate(FramePool.bytesFor(2, 2048), 64), 2048, 0);
  private final Frame[] frames = {pool.take(), pool.take()};
  private final Port tap = mock(Port.class);
  private long now;
  private int submits;
  private final BurstPort port = new BurstPort(tap, this::submit, () -> now);

  private void submit() {
    submits++;
    now += SUBMIT_NANOS;
  }

  private void batch(int firstBytes, int secondBytes) {
    frames[0].headLength(firstBytes);
    frames[1].headLength(secondBytes);
    port.send(frames, 2);
    port.flush();
  }

  @Test
  void aBurstOfDataIsSubmittedOnceAtTheEndOfItsBatch() {
    batch(1514, 1514);
    now += SUBMIT_NANOS;
    port.flush();

    verify(tap).send(frames, 2);
    assertThat(submits).isOne();
  }

  @Test
  void acknowledgementsAndSingleFramesAreLeftToTheWorker() {
    batch(66, 66);
    batch(1514, 66);
    batch(66, 1514);

    assertThat(submits).isZero();
  }

  @Test
  void aFloodKeepsTheWorkerInTheRealTimeClassForFourFifthsOfTheTime() {
    while (now < 1000 * SUBMIT_NANOS) {
      batch(1514, 1514);
      now += 10;
    }

    assertThat(submits).isEqualTo(800);
  }
}
