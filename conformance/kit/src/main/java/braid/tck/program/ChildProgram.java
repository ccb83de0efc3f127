package braid.tck.program;

import java.io.IOException;
import java.io.InputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A command whose processes do not outlive the kit. Any thread may call its methods.
///
/// The command runs in a session of its own, so Ctrl-C reaches only the kit, which then cannot
/// mistake the command's end for a crash.
public final class ChildProgram implements Restartable, AutoCloseable {
  /// Leaves a subshell that kills the process group when the pipe on its standard input closes.
  /// That happens when the command ends, and when the kit does, even by SIGKILL.
  private static final String WRAPPER =
      "exec 3<&0; ( (read -r line <&3; kill -KILL 0) & ); exec \"$@\" </dev/null 3<&-";

  /// The environment variable that identifies processes which have left the process group.
  private static final String MARK = "BRAID_CONFORMANCE_CHILD";

  private static final int READ_BYTES = 8192;
  private static final int TAIL_LINES = 3;
  private static final int GRACE_SECONDS = 2;

  private final List<String> command =
      new ArrayList<>(List.of("setsid", "sh", "-c", WRAPPER, "sh"));
  private final @Nullable ProgramLog log;
  private final @Nullable Predicate<String> trace;
  private final String mark = UUID.randomUUID().toString();

  // These are read without the lock, which stop() holds while it waits.
  private volatile @Nullable Process process;
  private final Queue<Thread> readers = new ConcurrentLinkedQueue<>();

  private boolean closed;

  /// Prepares the command without starting it.
  ///
  /// @param words the program and its arguments
  /// @param log   the file to which its output is appended, or null for the kit's own output
  public ChildProgram(List<String> words, @Nullable Path log) {
    this(words, log == null ? null : new ProgramLog(log), null);
  }

  /// @param trace gets each line of the standard error, and returns true to keep it out of the log
  ChildProgram(List<String> words, @Nullable ProgramLog log, @Nullable Predicate<String> trace) {
    command.addAll(words);
    this.log = log;
    this.trace = trace;
  }

  @Override
  public synchronized void start() {
    if (closed) {
      throw new StartException("the run has ended");
    }
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(trace == null);
    builder.redirectOutput(log == null ? Redirect.INHERIT : Redirect.PIPE);
    builder.environment().put(MARK, mark);
    Process next;
    try {
      next = builder.start();
    } catch (IOException e) {
      throw new StartException(e.getMessage() + ". The kit needs sh, and setsid of util-linux");
    }
    if (log != null) {
      read(next, log);
    }
    process = next;
  }

  /// A step that ends when its stream does.
  private interface StreamTask {
    void run() throws IOException, InterruptedException;
  }

  private void read(Process from, ProgramLog to) {
    awaitOutput();
    to.begin("");
    startReader(() -> {
      byte[] bytes = new byte[READ_BYTES];
      InputStream in = from.getInputStream();
      for (int length = in.read(bytes); length >= 0; length = in.read(bytes)) {
        to.append(bytes, length);
      }
    });
    Predicate<String> traced = trace;
    if (traced != null) {
      startReader(() -> readErrors(from.getErrorStream(), to, traced));
    }
    // The JDK closes this pipe only after the output, which the process group holds open till then.
    startReader(() -> {
      from.waitFor();
      from.getOutputStream().close();
    });
  }

  private static void readErrors(InputStream in, ProgramLog to, Predicate<String> traced)
      throws IOException {
    byte[] line = new byte[READ_BYTES];
    int length = 0;
    for (int next = in.read(); next >= 0; next = in.read()) {
      line[length++] = (byte) next;
      if (next == '\n' || length == line.length) {
        if (!traced.test(new String(line, 0, length, StandardCharsets.UTF_8))) {
          to.append(line, length);
        }
        length = 0;
      }
    }
    to.append(line, length);
  }

  private void startReader(StreamTask task) {
    Runnable body =
        () -> {
          try {
            task.run();
          } catch (IOException | InterruptedException _) {
            // The process has ended, and its stream was closed.
          }
        };
    readers.add(Thread.ofPlatform().daemon().name("program output").start(body));
  }

  /// Waits until the output of an ended process has been read. A daemon may keep it open for ever.
  private void awaitOutput() {
    try {
      for (Thread reader : List.copyOf(readers)) {
        reader.join(Duration.ofSeconds(GRACE_SECONDS));
        readers.remove(reader);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private Process started() {
    if (process == null) {
      throw new IllegalStateException("the program has not been started");
    }
    return process;
  }

  /// Returns the id of the process that was started last.
  public long pid() {
    return started().pid();
  }

  @Override
  public OptionalInt exitCode() {
    Process last = started();
    return last.isAlive() ? OptionalInt.empty() : OptionalInt.of(last.exitValue());
  }

  @Override
  public String lastOutput() {
    if (log == null) {
      return "";
    }
    if (exitCode().isPresent()) {
      awaitOutput();
    }
    return String.join(" | ", log.lines().last(TAIL_LINES));
  }

  /// Sends SIGTERM, and SIGKILL after two seconds.
  @Override
  public synchronized void stop() {
    Process last = process;
    if (last != null && last.isAlive()) {
      List<ProcessHandle> descendants = last.descendants().toList();
      descendants.forEach(ProcessHandle::destroy);
      last.toHandle().destroy();
      try {
        last.waitFor(Duration.ofSeconds(GRACE_SECONDS));
        descendants.forEach(ProcessHandle::destroyForcibly);
        last.toHandle().destroyForcibly();
        last.waitFor();
      } catch (InterruptedException _) {
        last.destroyForcibly();
        Thread.currentThread().interrupt();
      }
    }
    awaitOutput();
    if (log != null) {
      log.end();
    }
  }

  /// Ends the program for good, with the daemons that it has started.
  @Override
  public synchronized void close() {
    closed = true;
    stop();
    ProcessHandle.allProcesses().filter(this::isMarked).forEach(ProcessHandle::destroyForcibly);
  }

  private boolean isMarked(ProcessHandle other) {
    Path environment = Path.of("/proc", Long.toString(other.pid()), "environ");
    try {
      return Files.readString(environment, StandardCharsets.ISO_8859_1).contains(MARK + "=" + mark);
    } catch (IOException _) {
      return false; // It has ended, or belongs to another user.
    }
  }
}
