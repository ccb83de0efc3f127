package braid.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import braid.daemon.config.NodeYaml;
import braid.daemon.runtime.NodeWorker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Counts the visits of a node's workers while most of its attached guests are idle.
@Tag("real")
@Tag("extended")
class SleepingGuestsTest {
  private static final int GUESTS = 48;
  private static final int ROUNDS = 50;

  @TempDir private Path folder;
  private final List<TestGuest> guests = new ArrayList<>();

  @AfterEach
  void end() {
    guests.forEach(TestGuest::close);
  }

  /// A worker that polled them would visit each guest at least twice in each round.
  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void idleGuestsAreLeftOutUntilTheyHaveFrames(int workers) throws IOException {
    try (Node node = start(workers)) {
      for (int i = 0; i < GUESTS; i++) {
        guests.add(new TestGuest(folder.resolve("g" + i + ".sock")));
      }
      await().until(() -> node.status().guests().stream().allMatch(guest -> guest.attached()));
      await()
          .untilAsserted(() -> {
            long before = visits(node);
            for (int i = 0; i < ROUNDS; i++) {
              exchange(guests.get(0), guests.get(1));
            }
            assertThat(visits(node) - before).isBetween((long) ROUNDS, (long) ROUNDS * GUESTS);
          });
      for (int i = 2; i < GUESTS; i += 2) {
        exchange(guests.get(i), guests.get(i + 1));
      }
    }
  }

  private static long visits(Node node) {
    return node.threads.workers().stream()
        .map(NodeWorker::worker)
        .mapToLong(worker -> worker.call(worker::visits))
        .sum();
  }

  private static void exchange(TestGuest from, TestGuest to) {
    from.send(
        ByteBuffer.allocate(60)
            .putLong(0, to.offered() << 16)
            .putLong(6, from.offered() << 16 | 0x88b5)
            .array());
    await().pollInterval(Duration.ofMillis(1)).until(() -> to.received(from.offered()) > 0);
  }

  private Node start(int workers) throws IOException {
    StringBuilder yaml =
        new StringBuilder(
            """
            control: node.sock
            workers: %d
            spin: 0
            nics: {a0: {tap: bs%d}}
            guests:
            """
                .formatted(workers, ProcessHandle.current().pid()));
    for (int i = 0; i < GUESTS; i++) {
      yaml.append(
          "  g%d: {socket: g%<d.sock, nic: a0, mac: '02:00:00:00:01:%<02x'}\n".formatted(i));
    }
    Path file = Files.writeString(folder.resolve("node.yaml"), yaml);
    return Node.start(NodeYaml.located(file), new Node.Source("node.yaml", null), () -> {});
  }
}
