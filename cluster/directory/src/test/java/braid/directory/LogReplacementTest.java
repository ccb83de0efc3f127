package braid.directory;

import static org.assertj.core.api.Assertions.assertThat;

import braid.directory.storage.LogImage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A start with the files that a power cut can leave while a log is replaced.
class LogReplacementTest {
  @TempDir Path folder;

  private void open(long generation) {
    Endpoint at = new Endpoint("127.0.0.1", 1);
    var settings =
        new ClusterSettings("test", "a", at, Map.of("a", at), folder, null, Cluster.SHORT);
    EmptyLog wanted = new EmptyLog(generation, Set.of("a"));
    List<String> faults = new ArrayList<>();
    try (LogFolder held = LogFolder.hold(settings);
        DurableLog log = new DurableLog(held, faults::add)) {
      log.reopen(wanted);
      assertThat(faults).isEmpty();
      assertThat(log.get(log.commitIndex()).term()).isEqualTo(wanted.term());
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3})
  void theOldLogIsKeptOnceAndUnchanged(int stepsDone) throws Exception {
    open(1);
    Path log = folder.resolve("a.log");
    Map<String, String> old = LogFilesTest.contents(log);
    Path draft = folder.resolve("a.log.new");
    if (stepsDone == 1) {
      Files.writeString(Files.createDirectory(draft).resolve(LogImage.SNAPSHOT), "cut short");
    }
    if (stepsDone >= 2) {
      new LogFiles(draft).create(new EmptyLog(2, Set.of("a")));
      Files.move(log, folder.resolve("a.log.old-1"));
    }
    if (stepsDone == 3) {
      Files.move(draft, log);
    }

    open(2);

    assertThat(folder.toFile().list()).containsOnly("a.lock", "a.log", "a.log.old-1");
    assertThat(LogFilesTest.contents(folder.resolve("a.log.old-1")).values())
        .containsExactlyInAnyOrderElementsOf(old.values());
  }

  @Test
  void theOldestOfTooManyIsDeleted() throws IOException {
    for (int number = 1; number <= LogFolder.KEPT_MAX; number++) {
      Files.createDirectory(folder.resolve("a.log.old-" + number));
    }
    open(1);
    open(2);
    assertThat(folder.toFile().list())
        .contains("a.log.old-2", "a.log.old-17")
        .doesNotContain("a.log.old-1");
  }
}
