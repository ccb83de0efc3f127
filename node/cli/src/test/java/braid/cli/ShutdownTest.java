package braid.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class ShutdownTest {
  @TempDir private Path temporary;

  @Test
  void aSecondSignalDoesNotBeginASecondEnd() {
    AtomicInteger signals = new AtomicInteger();
    AtomicInteger late = new AtomicInteger();
    Shutdown shutdown =
        new Shutdown(signals::incrementAndGet, Duration.ofHours(1), late::incrementAndGet);
    shutdown.begin();
    shutdown.begin();
    assertThat(signals).hasValue(1);
    assertThat(late).hasValue(0);
  }

  @Test
  void anEndThatHangsIsGivenUp() {
    AtomicInteger late = new AtomicInteger();
    Shutdown shutdown = new Shutdown(() -> {}, Duration.ofMillis(1), late::incrementAndGet);
    shutdown.begin();
    await().until(() -> late.get() == 1);
  }

  /// Were its exit and the hook of its signals to wait for each other, it would be there for ten
  /// seconds.
  @Test
  void aNodeThatFailsToStartEndsWellBeforeThePatienceOfASignal() throws Exception {
    Path config =
        Files.writeString(
            temporary.resolve("braid.yaml"),
            "nics: {a0: {tap: brd-none, uplink: no-such-nic}}\n"
                + "guests: {g: {socket: g.sock, nic: a0}}\ncontrol: node.sock\n");
    Path log = temporary.resolve("log");
    Process node = start(config, log);
    assertThat(node.waitFor(Shutdown.PATIENCE.toMillis() - 1_000, TimeUnit.MILLISECONDS))
        .as("it ended: " + Files.readString(log))
        .isTrue();
    assertThat(node.exitValue()).isEqualTo(2);
    assertThat(log).content().contains("no-such-nic").doesNotContain("\tat ");
  }

  /// Another thread may be there already that does not end by itself.
  @Test
  void aFaultOfOursIsAnExitCodeToo() {
    StringWriter said = new StringWriter();
    CommandLine command = new CommandLine(new Faulty()).setErr(new PrintWriter(said, true));
    assertThat(Braid.run(command, new String[0])).isEqualTo(1);
    assertThat(said.toString()).contains("ours");
  }

  @CommandLine.Command(name = "faulty")
  private static final class Faulty implements Runnable {
    @Override
    public void run() {
      throw new AssertionError("ours");
    }
  }

  /// `braid node` with this file, as a process.
  ///
  /// @param log gets all that it prints
  static Process start(Path config, Path log) throws IOException {
    return new ProcessBuilder(BraidJvm.command(List.of(), "node", "--config", config.toString()))
        .redirectErrorStream(true)
        .redirectOutput(log.toFile())
        .start();
  }
}
