package braid.vm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("real")
@Tag("extended")
class TestbedTest {
  private static final Path LOGS = Path.of("target", "logs", "testbed");

  @Test
  void nothingIsLeftAfterClosing() {
    String namespace;
    Path directory;
    Child sleeper;
    try (Testbed testbed = Testbed.open(LOGS)) {
      Namespace there = testbed.namespace("there");
      namespace = there.name();
      directory = testbed.directory();
      sleeper = testbed.start("sleeper", there, List.of("sleep", "600"));
      assertThat(there.run("cat", "/proc/" + sleeper.pid() + "/comm")).isEqualTo("sleep\n");
    }
    assertThat(sleeper.alive()).isFalse();
    assertThat(directory).doesNotExist();
    assertThat(Testbed.run(List.of("ip", "netns", "list"))).doesNotContain(namespace);
  }

  /// After Ctrl-C the main thread may be about to start a guest.
  @Test
  void nothingStartsAfterClosing() {
    Testbed testbed = Testbed.open(LOGS);
    testbed.close();

    assertThatThrownBy(() -> testbed.start("late", null, List.of("sleep", "10")))
        .hasMessage("the testbed is closed");
    assertThatThrownBy(() -> testbed.namespace("late")).hasMessage("the testbed is closed");
  }

  @Test
  void theNextTestbedRemovesWhatAKilledOneLeft() throws Exception {
    // The id of a process that is gone.
    Process gone = new ProcessBuilder("true").start();
    gone.waitFor();
    String name = "braid-" + gone.pid() + "-left-over";
    Testbed.run(List.of("ip", "netns", "add", name));
    Process inside = new ProcessBuilder("ip", "netns", "exec", name, "sleep", "600").start();
    Path directory = Files.createTempDirectory("braid-" + gone.pid() + "-");
    while (Testbed.run(List.of("ip", "netns", "pids", name)).isEmpty()) {
      Thread.onSpinWait();
    }

    Testbed.open(LOGS).close();

    assertThat(inside.waitFor()).isEqualTo(128 + 9);
    assertThat(Testbed.run(List.of("ip", "netns", "list"))).doesNotContain(name);
    assertThat(directory).doesNotExist();
  }

  /// The main thread stands in a step whose process the clean-up takes away. By SIGTERM, which does
  /// the same as Ctrl-C and is heard by programs of the background too.
  @Test
  void anInterruptedProgramCleansUpAndSaysNothingOfTheStepThatItWasIn() throws Exception {
    Path output = Files.createDirectories(LOGS).resolve("interrupted.log");
    Process program =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                InStep.class.getName())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    Awaitility.await().until(() -> Files.readString(output).contains("in a step"));

    program.destroy();

    assertThat(program.waitFor(1, TimeUnit.MINUTES)).isTrue();
    assertThat(program.exitValue()).isEqualTo(128 + 15);
    assertThat(output).content().isEqualTo("in a step\n");
    assertThat(Testbed.run(List.of("ip", "netns", "list")))
        .doesNotContain("braid-" + program.pid() + "-");
  }

  private static final class InStep {
    static void main(String[] args) {
      try (Testbed testbed = Testbed.open(LOGS)) {
        Child sleeper = testbed.start("step", testbed.namespace("step"), List.of("sleep", "600"));
        System.out.println("in a step");
        sleeper.console().await(Pattern.compile("never"), Duration.ofMinutes(10));
      }
    }
  }

  @Test
  void aLanCarriesTrafficUntilItsPortIsSilencedOrUnplugged() {
    try (Testbed testbed = Testbed.open(LOGS)) {
      Lan lan = Lan.create(testbed, "lan");
      Namespace a = testbed.namespace("a");
      Namespace b = testbed.namespace("b");
      lan.attach("pa", a, "eth0");
      lan.attach("pb", b, "eth0");
      a.address("eth0", "10.8.0.1/24");
      b.address("eth0", "10.8.0.2/24");
      new Pings(2, 200, "10.8.0.2").assertAnswered(a);

      lan.silence("pb");
      assertThat(b.run("cat", "/sys/class/net/eth0/carrier")).isEqualTo("1\n");
      assertThatThrownBy(() -> a.run("ping", "-c", "1", "-W", "1", "10.8.0.2"))
          .hasMessageContaining("0 received");
      lan.restore("pb");
      assertThat(a.run("ping", "-c", "1", "-W", "5", "10.8.0.2")).contains("1 received");

      lan.unplug("pb");
      assertThat(b.run("cat", "/sys/class/net/eth0/carrier")).isEqualTo("0\n");
      lan.plug("pb");
      assertThat(a.run("ping", "-c", "1", "-W", "5", "10.8.0.2")).contains("1 received");
    }
  }

  @Test
  void theEndsOfACableHaveDifferentIndexes() {
    try (Testbed testbed = Testbed.open(LOGS)) {
      Namespace a = testbed.namespace("a");
      Namespace b = testbed.namespace("b");
      a.veth("here", b, "there");
      assertThat(a.run("cat", "/sys/class/net/here/ifindex"))
          .isNotEqualTo(b.run("cat", "/sys/class/net/there/ifindex"));
    }
  }

  @Test
  void aLineThatNeverComesIsReportedWithWhatCameInstead() {
    try (Testbed testbed = Testbed.open(LOGS)) {
      Child echo = testbed.start("echo", null, List.of("echo", "something else"));
      assertThatThrownBy(
              () -> echo.console().await(Pattern.compile("READY"), Duration.ofSeconds(30)))
          .isInstanceOf(TestbedException.class)
          .hasMessageContaining("echo: no line like 'READY' before it ended")
          .hasMessageContaining("something else");
      assertThat(echo.awaitExit(Duration.ofSeconds(5))).isZero();
    }
  }
}
