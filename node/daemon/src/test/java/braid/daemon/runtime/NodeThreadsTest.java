package braid.daemon.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import braid.control.EventHub;
import java.time.InstantSource;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class NodeThreadsTest {
  @Test
  void onlyASingleWorkerHasBothGuestsAndNics() {
    for (int count = 1; count <= 3; count++) {
      try (EventHub hub = new EventHub(InstantSource.system());
          NodeThreads threads = new NodeThreads(count, 0, hub)) {
        threads.start((_, _) -> false);
        assertThat(threads.oneWorker())
            .isEqualTo(count == 1)
            .isEqualTo(threads.guestWorkers().getFirst().worker().equals(threads.worker()));
      }
    }
  }

  @Test
  void whatIsDoneAgainAndAgainOutlivesAnError() {
    AtomicInteger times = new AtomicInteger();
    try (EventHub hub = new EventHub(InstantSource.system());
        NodeThreads threads = new NodeThreads(1, 0, hub)) {
      threads.every(
          1,
          () -> {
            times.incrementAndGet();
            throw new OutOfMemoryError("on purpose");
          });
      await().until(() -> times.get() >= 3);
    }
  }
}
