package braid.kernel.process;

import braid.port.thread.Threads;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// What a program that was run to its end has printed, as UTF-8. Any thread.
///
/// @param errors its standard error, without surrounding white space
public record ProgramRun(int status, String output, String errors) {
  /// The most that is read of each stream.
  public static final int BYTES_MAX = 16 << 20;

  /// Runs a program without a shell and without input.
  ///
  /// @throws IOException see [#of(ProcessBuilder, Duration)]
  public static ProgramRun of(List<String> command, Duration timeout) throws IOException {
    return of(new ProcessBuilder(command), timeout);
  }

  /// Runs a program. Its messages are in English, whatever the user's locale is.
  ///
  /// @param timeout after it, the program and its children are killed
  /// @throws IOException when it cannot be started, does not end in time, or prints too much
  public static ProgramRun of(ProcessBuilder program, Duration timeout) throws IOException {
    program.environment().put("LC_ALL", "C");
    Process process = program.start();
    try {
      process.getOutputStream().close();
      // Both pipes are read at once, because a program blocks when either is full.
      CompletableFuture<String> output = read(process.getInputStream());
      CompletableFuture<String> errors = read(process.getErrorStream());
      CompletableFuture.allOf(process.onExit(), output, errors)
          .orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS)
          .join();
      return new ProgramRun(process.exitValue(), output.join(), errors.join().strip());
    } catch (CompletionException e) {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
      throw e.getCause() instanceof TimeoutException
          ? new IOException("no answer in " + timeout.toSeconds() + " s", e)
          : new IOException("its output cannot be read", e);
    }
  }

  private static CompletableFuture<String> read(InputStream stream) {
    return CompletableFuture.supplyAsync(
        () -> {
          try (stream) {
            byte[] bytes = stream.readNBytes(BYTES_MAX);
            if (stream.read() >= 0) {
              throw new IOException("more than " + BYTES_MAX + " bytes");
            }
            return new String(bytes, StandardCharsets.UTF_8);
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        },
        task -> Threads.daemon("program output", task).start());
  }
}
