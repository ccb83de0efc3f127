package braid.bench.all;

import braid.bench.Bench;
import braid.vm.JavaProcess;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/// Runs one benchmark as `./dev bench NAME` does. It has a JVM of its own, so that it inherits
/// neither threads nor compiled code from the one before, and can be ended when it hangs.
final class BenchmarkProcess {
  /// Idle processors poll during these, as in `verb_bench` of ./dev.
  private static final Set<String> AWAKE = Set.of("failover", "bridge", "scale");

  private static final Path LATENCY_REQUEST = Path.of("/dev/cpu_dma_latency");
  private static final Duration CLEAN_UP = Duration.ofMinutes(1);

  private BenchmarkProcess() {}

  /// Implements [SuiteRun.Launcher].
  static void run(List<String> args, Path log, Duration timeout)
      throws IOException, InterruptedException {
    List<String> jvm = ManagementFactory.getRuntimeMXBean().getInputArguments();
    boolean awake =
        AWAKE.contains(args.getFirst())
            && !"halt".equals(System.getenv("BRAID_IDLE"))
            && Files.isWritable(LATENCY_REQUEST);
    try (OutputStream request =
        awake ? Files.newOutputStream(LATENCY_REQUEST) : OutputStream.nullOutputStream()) {
      request.write("0".getBytes(StandardCharsets.US_ASCII));
      execute(JavaProcess.line(Bench.class, jvm, args.toArray(String[]::new)), log, timeout);
    }
  }

  /// Runs a program to its end.
  ///
  /// @throws IllegalStateException if it fails or takes too long
  /// @throws InterruptedException if this JVM is shutting down
  static void execute(List<String> command, Path log, Duration timeout)
      throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder(command)
            .redirectInput(new File("/dev/null"))
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    Thread hook = new Thread(() -> end(process), "benchmark clean-up");
    boolean finished;
    try {
      Runtime.getRuntime().addShutdownHook(hook);
      finished = process.waitFor(timeout);
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException e) {
      throw new InterruptedException(e.getMessage());
    } finally {
      end(process);
    }
    if (!finished) {
      throw new IllegalStateException("no end after " + timeout.toSeconds() + " s; see " + log);
    }
    if (process.exitValue() != 0) {
      throw new IllegalStateException("exit code " + process.exitValue() + "; see " + log);
    }
  }

  /// Lets it clean up, and then kills what is left: a poller would disturb all later benchmarks.
  private static void end(Process process) {
    if (!process.isAlive()) {
      return;
    }
    List<ProcessHandle> descendants = process.descendants().toList();
    process.destroy();
    try {
      process.waitFor(CLEAN_UP);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    process.destroyForcibly();
    descendants.forEach(ProcessHandle::destroyForcibly);
  }
}
