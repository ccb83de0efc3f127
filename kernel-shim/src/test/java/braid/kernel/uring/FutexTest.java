package braid.kernel.uring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import braid.kernel.Mapping;
import braid.kernel.MemFd;
import braid.kernel.process.Futex;
import braid.port.Memory;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Waking through memory that is mapped twice, as by two processes.
@Timeout(60)
class FutexTest {
  private static final int PAGE = 4096;
  private static final int AGAIN = -11;

  @Test
  void whoWaitsIsWokenThroughAnotherMapping() {
    assumeTrue(Futex.available(), "Linux 6.7");
    List<Integer> results = new ArrayList<>();
    try (MemFd file = MemFd.create("futex", PAGE);
        Mapping ours = file.map();
        Mapping theirs = file.map();
        IoUring ring = new IoUring(16)) {
      ring.start();
      long operation = ring.waitForWake(ours.address() + 8, 0, (result, _) -> results.add(result));
      assertThat(operation).isNotEqualTo(IoUring.NONE);
      ring.poll();
      assertThat(results).isEmpty();
      assertThat(Futex.wake(theirs.address())).as("another number").isZero();
      Memory.putInt(theirs.address() + 8, 1);
      assertThat(Futex.wake(theirs.address() + 8)).isEqualTo(1);
      ring.await(Long.MAX_VALUE);
      assertThat(results).containsExactly(0);
    }
  }

  @Test
  void nobodyWaitsForWhatHasHappened() {
    assumeTrue(Futex.available(), "Linux 6.7");
    List<Integer> results = new ArrayList<>();
    try (MemFd file = MemFd.create("futex", PAGE);
        Mapping memory = file.map();
        IoUring ring = new IoUring(16)) {
      ring.start();
      Memory.putInt(memory.address(), 7);
      ring.waitForWake(memory.address(), 6, (result, _) -> results.add(result));
      ring.await(Long.MAX_VALUE);
      assertThat(results).containsExactly(AGAIN);
      long operation = ring.waitForWake(memory.address(), 7, (result, _) -> results.add(result));
      ring.poll();
      ring.cancel(operation);
      ring.await(Long.MAX_VALUE);
      assertThat(results).as("cancelled").hasSize(2);
    }
  }
}
