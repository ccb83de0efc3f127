package braid.tck.program;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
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

  private static final Pattern TERMINAL_CODES =
      Pattern.compile("\\e\\[[0-9;?=]*[A-Za-z]|\\ec|[\\p{Cntrl}&&[^\\n]]");
  private static final int TAIL_BYTES = 400;
  private static final int TAIL_LINES = 3;
  private static final int GRACE_SECONDS = 2;

  private final List<String> command =
      new ArrayList<>(List.of("setsid", "sh", "-c", WRAPPER, "sh"));
  private final @Nullable Path log;
  private final String mark = UUID.randomUUID().toString();

  // These are read without the lock: stop() holds it while it waits for the thread of onExit().
  private volatile @Nullable Process process;
  private volatile long logStart;

  private boolean closed;

  /// Prepares the command without starting it.
  ///
  /// @param words the program and its arguments
  /// @param log   the file to which all output is appended, or null for the kit's own output
  public ChildProgram(List<String> words, @Nullable Path log) {
    command.addAll(words);
    this.log = log;
  }

  @Override
  public synchronized void start() {
    if (closed) {
      throw new StartException("the run has ended");
    }
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.redirectOutput(log == null ? Redirect.INHERIT : Redirect.appendTo(log.toFile()));
    builder.environment().put(MARK, mark);
    logStart = log == null ? 0 : log.toFile().length();
    try {
      process = builder.start();
    } catch (IOException e) {
      throw new StartException(e.getMessage() + ". The kit needs sh, and setsid of util-linux");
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

  /// Returns a future that completes when the process that was started last has ended.
  public CompletableFuture<?> onExit() {
    return started().onExit();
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
    try (RandomAccessFile file = new RandomAccessFile(log.toFile(), "r")) {
      file.seek(Math.max(logStart, file.length() - TAIL_BYTES));
      byte[] tail = new byte[TAIL_BYTES];
      String text = new String(tail, 0, Math.max(0, file.read(tail)), StandardCharsets.UTF_8);
      List<String> lines =
          TERMINAL_CODES
              .matcher(text)
              .replaceAll("")
              .lines()
              .filter(line -> !line.isBlank())
              .toList();
      return String.join(
          " | ", lines.subList(Math.max(0, lines.size() - TAIL_LINES), lines.size()));
    } catch (IOException _) {
      return "";
    }
  }

  /// Sends SIGTERM, and SIGKILL after two seconds.
  @Override
  public synchronized void stop() {
    Process last = process;
    if (last == null || !last.isAlive()) {
      return;
    }
    List<ProcessHandle> descendants = last.descendants().toList();
    descendants.forEach(ProcessHandle::destroy);
    last.toHandle().destroy();
    last.onExit().completeOnTimeout(last, GRACE_SECONDS, TimeUnit.SECONDS).join();
    descendants.forEach(ProcessHandle::destroyForcibly);
    last.destroyForcibly().onExit().join();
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
