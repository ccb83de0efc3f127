package braid.vm.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import braid.vm.Job;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What the programs of hosts and clients can do to this machine. Each victim is the test's own.
@Tag("real")
@Tag("extended")
class ConfinementTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final Path LOGS = Path.of("target", "logs", "confinement");

  private static TestCluster cluster;
  private static List<Computer> computers;

  @BeforeAll
  static void start() {
    cluster = TestCluster.builder().wiring(ClusterWiring.NAMESPACES).logs(LOGS).start();
    computers = List.of(cluster.host("alpha"), cluster.gateway(), cluster.addClient());
  }

  @AfterAll
  static void end() {
    cluster.close();
  }

  @Test
  void theyReadAFileButNeitherChangeNorDeleteIt(@TempDir Path temporary) throws IOException {
    for (Computer computer : computers) {
      for (Path folder : List.of(temporary, LOGS, Path.of("/dev/shm"))) {
        Path victim = Files.createTempFile(folder, "victim", "").toAbsolutePath();
        try {
          Files.writeString(victim, "mine");
          assertThat(computer.run("cat", "" + victim).output()).isEqualTo("mine");
          for (String root : List.of("", "/proc/1/root", "/proc/" + pid() + "/root")) {
            computer.run("sh", "-c", "echo theirs >>\"$0\"; rm -f \"$0\"", root + victim);
          }
          assertThat(victim).as(computer.name()).hasContent("mine");
        } finally {
          Files.deleteIfExists(victim);
        }
      }
    }
  }

  private static long pid() {
    return ProcessHandle.current().pid();
  }

  @Test
  void theyReadWhatAFileHasNow(@TempDir Path folder) throws IOException {
    Path file = folder.resolve("input");
    for (String text : List.of("first", "second")) {
      Path next = Files.writeString(folder.resolve("next"), text);
      Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
      computers.forEach(each -> assertThat(each.run("cat", "" + file).output()).isEqualTo(text));
    }
  }

  @Test
  void theyEndOnlyTheirOwnProcesses() throws IOException {
    Process victim = new ProcessBuilder("sleep", "600").start();
    try {
      for (Computer computer : computers) {
        assertThat(computer.check("readlink /proc/self/ns/pid"))
            .isNotEqualTo(Files.readSymbolicLink(Path.of("/proc/self/ns/pid")).toString());
        computer.run("sh", "-c", "kill -9 " + victim.pid());
        // Its process group, which 'kill 0' ends, has no member outside.
        computer.check("read -r _ _ _ _ group _ </proc/$$/stat; [ $group = $$ ]");
        String pid = computer.check("sleep 600 >/dev/null 2>&1 & echo $!");
        computer.check("kill " + pid + "; while [ -e /proc/" + pid + " ]; do sleep 0.05; done");
      }
      assertThat(victim.isAlive()).isTrue();
    } finally {
      victim.destroy();
    }
  }

  @Test
  void theyWriteResultsAndTheirOwnFilesAndSettings() {
    for (Computer computer : computers) {
      computer.check(
          """
          set -e
          echo %1$s >/tmp/own-%2$d
          cp /tmp/own-%2$d /run/own
          echo 63 >/proc/sys/net/ipv4/ip_default_ttl
          echo own >/sys/class/net/lo/ifalias
          test ! -w /proc/sys/vm/swappiness
          test -z "$(find /dev -xdev -type b -exec test -b {} \\; -writable -print)"
          """
              .formatted(computer, pid()));
      computer.check("cp /run/own \"$BRAID_RESULTS\"/" + computer);
      assertThat(cluster.results().resolve(computer.name())).hasContent(computer.name());
    }
    assertThat(Path.of("/tmp/own-" + pid())).doesNotExist();
  }

  @Test
  void signalsReachTheProgram() {
    String script = "trap 'exit 5' INT; echo up; while sleep 0.1; do :; done";
    for (Computer computer : computers) {
      try (Job job = computer.start("sh", "-c", script)) {
        job.console().await(Pattern.compile("up"), MINUTE);
        List.of("STOP", "CONT", "INT").forEach(job::signal);
        assertThat(job.awaitExit(MINUTE)).isEqualTo(5);
      }
      try (Job job = computer.start("sleep", "600")) {
        job.signal("KILL");
        assertThat(job.awaitExit(MINUTE)).isEqualTo(137);
        assertThat(job.console().lines()).isEmpty();
      }
    }
  }

  @Test
  void withSocketsAHostCapturesOnlyIntoTheResults(@TempDir Path folder) throws IOException {
    Path results = Files.createDirectory(folder.resolve("results")).toRealPath();
    Path victim = Files.writeString(folder.resolve("victim"), "mine");
    Path link = Files.createSymbolicLink(results.resolve("link"), victim);
    for (String option :
        List.of("-w " + victim, "-w" + victim, "--write=" + link, "-w " + results + "/../new")) {
      List<String> words = List.of(("capture lan " + option).split(" ", -1));
      assertThatThrownBy(() -> SocketChassis.refuseOtherFiles(words, results))
          .hasMessageContaining("only in " + results);
    }
    SocketChassis.refuseOtherFiles(List.of("capture", "-w", "-", "-w", results + "/a"), results);
  }
}
