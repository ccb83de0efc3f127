package braid.tck.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.doCallRealMethod;
import static org.mockito.Mockito.spy;

import braid.kernel.socket.UnixSocket;
import braid.tck.device.ReferenceDevice;
import braid.tck.program.Restartable;
import braid.tck.report.Case;
import braid.tck.report.Findings;
import braid.tck.report.Outcome;
import braid.tck.report.Subject;
import braid.tck.report.Verdict;
import braid.tck.wire.FrontEnd;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A back-end's death fails the test that caused it, and no other.
@Tag("extended")
class DeviceRunTest {
  private static final int SEGFAULT = 139;

  @TempDir Path folder;
  private final Program program = new Program();

  /// The reference device, which ends when a test says so.
  private final class Program implements Restartable {
    ReferenceDevice device;
    UnixSocket connection;
    OptionalInt exit;
    OptionalInt exitAtDisconnect = OptionalInt.empty();
    int probesUntilDeath;

    @Override
    public void start() {
      device = ReferenceDevice.echo(folder.resolve("s"), 0x0200_0000_0000L);
      connection = null;
      exit = OptionalInt.empty();
      probesUntilDeath = -1;
    }

    void end(int code) {
      if (exit.isEmpty()) {
        exit = OptionalInt.of(code);
        device.close();
      }
    }

    /// Stands for a death that comes only after the kit has seen the device answer again.
    void endAtNextProbe() {
      probesUntilDeath = 1;
    }

    UnixSocket connect(Path socket) {
      exitCode();
      connection = UnixSocket.connect(socket);
      if (--probesUntilDeath == 0) {
        connection = spy(connection);
        doCallRealMethod()
            .doAnswer(call -> {
              end(SEGFAULT);
              return call.callRealMethod();
            })
            .when(connection)
            .send(any(), any());
      }
      return connection;
    }

    @Override
    public void stop() {
      end(143);
    }

    @Override
    public OptionalInt exitCode() {
      if (connection != null && !connection.fd().isOpen()) {
        exitAtDisconnect.ifPresent(this::end);
      }
      return exit;
    }

    @Override
    public String lastOutput() {
      return "its message";
    }
  }

  @AfterEach
  void stop() {
    program.stop();
  }

  private static Case test(String name, Outcome outcome, Runnable during) {
    return new Case(
        name,
        List.of(),
        Set.of(outcome),
        false,
        subject -> {
          try (FrontEnd _ = new FrontEnd(subject)) {
            during.run();
            return outcome;
          }
        });
  }

  private static Case harmless(String name) {
    return test(name, Outcome.KEPT, () -> {});
  }

  private Findings run(boolean restarts, Case... tests) {
    if (!restarts) {
      program.start();
    }
    Subject subject =
        new Subject(folder.resolve("s"), restarts ? 30_000 : 5_000, true)
            .by((socket, _) -> program.connect(socket));
    DeviceRun run =
        new DeviceRun(subject, List.of(tests), restarts ? program : null, Duration.ofSeconds(30));
    run.run(_ -> {});
    return run.findings();
  }

  private static List<String> results(Findings found) {
    return found.verdicts().stream()
        .map(each -> each.leftOut() ? "skipped" : each.passed() ? "passed" : "failed")
        .toList();
  }

  @Test
  void aTestThatSawNothingWrongFailsIfTheBackEndDied() {
    Findings found =
        run(
            true,
            harmless("a"),
            test("b", Outcome.KEPT, () -> program.end(SEGFAULT)),
            harmless("c"));
    assertThat(results(found)).containsExactly("passed", "failed", "passed");
    assertThat(found.verdicts().get(1).detail()).contains("signal 11", "its message");
    assertThat(found.gone()).isFalse();
  }

  @Test
  void withoutARestartTheLaterTestsAreSkippedWithTheCause() {
    Findings found = run(false, test("a", Outcome.KEPT, () -> program.end(1)), harmless("b"));
    assertThat(results(found)).containsExactly("failed", "skipped");
    assertThat(found.verdicts().get(1).detail()).contains("after the test 'a'", "--start");
    assertThat(found.gone()).isTrue();
  }

  @Test
  void aLateDeathIsTracedToTheEarlierTest() {
    Findings found =
        run(true, test("a", Outcome.KEPT, program::endAtNextProbe), harmless("b"), harmless("c"));
    assertThat(results(found)).containsExactly("failed", "passed", "passed");
  }

  @Test
  void aBackEndForOneConnectionMayEndButNotCrash() {
    program.exitAtDisconnect = OptionalInt.of(2);
    Findings found =
        run(
            true,
            harmless("a"),
            test("an error ends a hostile session", Outcome.ENDED, () -> program.end(1)),
            test("a crash does", Outcome.ENDED, () -> program.end(SEGFAULT)),
            test("an error ends a correct session", Outcome.KEPT, () -> program.end(1)),
            harmless("b"));
    assertThat(results(found)).containsExactly("passed", "passed", "failed", "failed", "passed");
  }

  @Test
  void aBackEndForOneConnectionIsNotBlamedWithoutARestart() {
    program.exitAtDisconnect = OptionalInt.of(0);
    Findings found = run(false, harmless("a"));
    assertThat(found.verdicts())
        .allMatch(Verdict::leftOut)
        .allMatch(each -> each.detail().contains("--start"));
    assertThat(found.clean()).isFalse();
  }

  @Test
  void aCrashAtEveryDisconnectIsOneFinding() {
    program.exitAtDisconnect = OptionalInt.of(SEGFAULT);
    assertThat(results(run(true, harmless("a"), harmless("b"))))
        .containsExactly("failed", "passed");
  }
}
