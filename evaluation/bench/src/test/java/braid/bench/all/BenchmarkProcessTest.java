package braid.bench.all;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BenchmarkProcessTest {
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  @TempDir Path directory;

  @Test
  void aBenchmarksOutputIsInItsLog() throws Exception {
    Path log = directory.resolve("log");

    BenchmarkProcess.run(List.of("ring", "--help"), log, PATIENCE);

    assertThat(Files.readString(log)).contains("usage: bench");
  }

  @Test
  void aFailureNamesTheExitCodeAndTheLog() throws Exception {
    Path log = directory.resolve("log");

    assertThatThrownBy(() -> BenchmarkProcess.run(List.of("ring", "--wrong"), log, PATIENCE))
        .hasMessage("exit code 2; see " + log);
    assertThat(Files.readString(log)).contains("Unknown option: '--wrong'");
  }

  @Test
  void oneThatHangsIsEnded() {
    Path log = directory.resolve("log");
    List<ProcessHandle> before = ProcessHandle.current().children().toList();

    assertThatThrownBy(() -> BenchmarkProcess.execute(List.of("sleep", "600"), log, Duration.ZERO))
        .hasMessageContaining("no end after");
    assertThat(ProcessHandle.current().children().toList()).isSubsetOf(before);
  }
}
