package braid.kernel.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// What the kernel says of the threads afterwards. Needs root.
@Tag("real")
class ThreadPriorityTest {
  /// Field 19 of proc_pid_stat(5), counted from the end of the name.
  private static final int NICE = 16;

  private static int nice(String name) throws IOException {
    try (Stream<Path> threads = Files.list(Path.of("/proc/self/task"))) {
      for (Path thread : threads.toList()) {
        try {
          String stat = Files.readString(thread.resolve("stat"));
          if (stat.contains("(" + name + ")")) {
            return Integer.parseInt(stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1)[NICE]);
          }
        } catch (NoSuchFileException _) {
          // It has just ended.
        }
      }
    }
    throw new AssertionError("no thread " + name);
  }

  @Test
  void theCallerIsRaisedAloneAndTheProcessLowersNobody() throws Exception {
    int before = nice("Finalizer");
    FutureTask<List<Integer>> seen =
        new FutureTask<>(() -> {
          assertThat(ThreadPriority.raise()).isTrue();
          assertThat(nice("Finalizer")).isEqualTo(before);
          assertThat(ThreadPriority.raiseProcess()).isTrue();
          return List.of(nice("urgent"), nice("VM Thread"), nice("Finalizer"));
        });
    Thread.ofPlatform().name("urgent").start(seen);
    try {
      assertThat(seen.get()).containsExactly(-20, -20, -10);
    } finally {
      // Other tests run beside this process.
      try (Stream<Path> threads = Files.list(Path.of("/proc/self/task"))) {
        threads.forEach(
            each -> LinuxThread.schedule(Integer.parseInt("" + each.getFileName()), before, 0));
      }
    }
  }

  @Test
  void onOneProcessorTheDataPathNeverRanksAboveTheCompilers() throws Exception {
    Process child =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:ActiveProcessorCount=1",
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                OneProcessor.class.getName())
            .redirectErrorStream(true)
            .start();

    assertThat(child.inputReader().lines()).containsExactly("0", "0");
  }

  /// Prints by how much a data path ranks above a compiler, after each way to raise it.
  static final class OneProcessor {
    static void main() throws IOException {
      ThreadPriority.raise();
      System.out.println(nice("C1 CompilerThre") - LinuxThread.nice(LinuxThread.SELF));
      ThreadPriority.raiseProcess();
      System.out.println(nice("C1 CompilerThre") - LinuxThread.nice(LinuxThread.SELF));
    }
  }
}
