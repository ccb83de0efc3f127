package braid.daemon.runtime;

import static org.awaitility.Awaitility.await;

import braid.control.EventHub;
import java.time.InstantSource;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class NodeThreadsTest {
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
