package braid.daemon.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import braid.control.EventHub;
import braid.kernel.net.PacketSocket;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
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
  void theWorkerLeavesTheLastCloseOfADescriptorToTheCaller() {
    try (EventHub hub = new EventHub(InstantSource.system());
        NodeThreads threads = new NodeThreads(1, 0, hub)) {
      threads.start((_, _) -> false);
      List<PacketSocket> wire = PacketSocket.pair("wire");
      Path descriptor = Path.of("/proc/self/fd/" + wire.getFirst().fd().number());
      String socket = wire.getFirst().fd().target();

      String afterClose =
          threads.call(() -> {
            wire.forEach(PacketSocket::close);
            return target(descriptor);
          });

      assertThat(afterClose).isEqualTo(socket);
      assertThat(target(descriptor)).isNotEqualTo(socket);
    }
  }

  private static String target(Path descriptor) {
    try {
      return Files.readSymbolicLink(descriptor).toString();
    } catch (IOException _) {
      return "none";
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
