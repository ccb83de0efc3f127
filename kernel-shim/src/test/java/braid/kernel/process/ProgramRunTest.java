package braid.kernel.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class ProgramRunTest {
  private static ProgramRun shell(String script) throws IOException {
    return ProgramRun.of(List.of("sh", "-c", script), Duration.ofMinutes(1));
  }

  @Test
  void bothStreamsArriveWholeAlthoughEachFillsItsPipe() throws IOException {
    ProgramRun run = shell("yes e | head -c 300000 >&2; yes o | head -c 300000; cat; exit 3");

    assertThat(run.status()).isEqualTo(3);
    assertThat(run.output()).isEqualTo("o\n".repeat(150_000));
    assertThat(run.errors()).isEqualTo("e\n".repeat(150_000).strip());
  }

  @Test
  void aProgramThatDoesNotEndIsKilled() {
    assertThatIOException()
        .isThrownBy(() -> ProgramRun.of(List.of("sleep", "infinity"), Duration.ofMillis(50)))
        .withMessageContaining("no answer");
    ProcessHandle.current()
        .children()
        .filter(child -> child.info().commandLine().orElse("").endsWith("sleep infinity"))
        .forEach(child -> assertThat(child.onExit()).succeedsWithin(Duration.ofMinutes(1)));
  }

  @Test
  void endlessOutputIsAnErrorAndNotAShortResult() {
    assertThatIOException().isThrownBy(() -> shell("yes")).withMessageContaining("cannot be read");
  }
}
