package braid.tck.program;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What the kit keeps of a program's output.
class ProgramLogTest {
  @TempDir Path folder;

  private static void print(ProgramLog log, String text) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    log.append(bytes, bytes.length);
  }

  @Test
  void ofAFloodEachStartKeepsItsBeginningAndItsEnd() throws IOException {
    Path file = folder.resolve("log");
    ProgramLog log = new ProgramLog(file);
    for (int start = 1; start <= 2; start++) {
      log.begin("");
      print(log, "first " + start + "\n" + "x".repeat(4 << 20) + "\nlast " + start + "\n");
    }
    log.end();
    assertThat(Files.readString(file).replaceAll("x+", ""))
        .containsSubsequence("first 1", "left out", "last 1", "first 2", "left out", "last 2");
    assertThat(Files.size(file))
        .isLessThan(2L * (ProgramLog.HEAD_BYTES + ProgramLog.TAIL_BYTES + 99));
  }

  @Test
  void anExcerptHasTheFirstLinesOfAStepAndTheLastOnes() {
    ProgramLog log = new ProgramLog(folder.resolve("log"));
    print(log, "boot\n");
    log.lines().mark();
    print(log, "virtq full\n");
    for (int i = 0; i < 100; i++) {
      print(log, "line " + i + "\r\n");
    }
    assertThat(log.lines().excerpt()).startsWith("virtq full").endsWith("line 99").hasSize(10);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "[ 9.1] Kernel panic - not syncing: Fatal exception | true",
        "[ 9.1] BUG: kernel NULL pointer dereference        | true",
        "panic: virtio: bad id                              | true",
        "panic (caller 0x1234): assertion                   | true",
        "thread 'main' panicked at src/net.rs:10            | true",
        "Solo5: ABORT: virtio_ring.c:77                     | true",
        "Command line: console=ttyS0 ip=dhcp panic=-1       | false",
        "DEBUG: pvpanic is loaded                           | false",
        "virtio_net virtio0: input.0:id 32766 out of range  | false"
      })
  void aPanicIsRecognizedOnlyAfterTheMark(String line, boolean panic) {
    ProgramLog log = new ProgramLog(folder.resolve("log"));
    print(log, line + "\n");
    log.lines().mark();
    assertThat(log.lines().panic()).isNull();
    print(log, line);
    assertThat(log.lines().panic()).isEqualTo(panic ? line : null);
    print(log, "\nlater\n");
    assertThat(log.lines().panic()).isEqualTo(panic ? line : null);
  }

  @Test
  void theLastOutputOfAnEndedProgramIsCompleteThoughItsChildHoldsThePipe() throws Exception {
    List<String> words = List.of("sh", "-c", "sleep 600 & seq 100000; exit 3");
    try (ChildProgram program = new ChildProgram(words, folder.resolve("log"))) {
      program.start();
      await().until(() -> program.exitCode().isPresent());
      assertThat(program.describeState()).contains("exit code 3", "99999 | 100000");
    }
  }
}
