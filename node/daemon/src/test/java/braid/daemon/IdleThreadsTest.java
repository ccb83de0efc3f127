package braid.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import braid.daemon.config.NodeYaml;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Counts how often the threads of an idle node wait, and so how often they wake.
@Tag("real")
@Tag("extended")
class IdleThreadsTest {
  private static final int GUESTS = 100;

  @TempDir private Path folder;

  private final Set<Thread> others = Thread.getAllStackTraces().keySet();

  @Test
  void theTickDoesNotWaitForTheWorkerOnceForEachGuest() throws IOException {
    try (Node _ = start(GUESTS)) {
      await().untilAsserted(() -> assertThat(waits("braid-wiring")).isBetween(2L, GUESTS / 2L));
    }
  }

  @Test
  void withoutClientsAndEventsTheirThreadsSleep() throws IOException {
    try (Node _ = start(1)) {
      await().untilAsserted(() -> assertThat(waits("braid-control-watch")).isZero());
      await().untilAsserted(() -> assertThat(waits("braid-events")).isZero());
    }
  }

  /// How often the node's thread of this name begins to wait during the next two ticks.
  private long waits(String name) throws InterruptedException {
    long id =
        Thread.getAllStackTraces().keySet().stream()
            .filter(thread -> thread.getName().equals(name) && !others.contains(thread))
            .findFirst()
            .orElseThrow()
            .threadId();
    long before = ManagementFactory.getThreadMXBean().getThreadInfo(id).getWaitedCount();
    Thread.sleep(Duration.ofSeconds(2));
    return ManagementFactory.getThreadMXBean().getThreadInfo(id).getWaitedCount() - before;
  }

  private Node start(int guests) throws IOException {
    StringBuilder yaml =
        new StringBuilder("control: node.sock\nbonds: {all: {members: ['*']}}\nguests:\n");
    for (int i = 0; i < guests; i++) {
      yaml.append("  g%d: {socket: g%<d.sock, bond: all}\n".formatted(i));
    }
    Path file = Files.writeString(folder.resolve("node.yaml"), yaml);
    return Node.start(NodeYaml.located(file), new Node.Source("node.yaml", null), () -> {});
  }
}
