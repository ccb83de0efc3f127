package braid.vm.exec;

import braid.port.text.ShellWord;
import braid.vm.Child;
import braid.vm.Console;
import braid.vm.Deadline;
import braid.vm.Job;
import braid.vm.Testbed;
import braid.vm.TestbedException;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;

/// Starts programs as processes of this machine, for example inside a host's namespaces.
public final class LocalLauncher implements Launcher {
  private final Testbed testbed;
  private final String name;
  private final UnaryOperator<List<String>> enter;
  private final boolean forks;
  private final AtomicInteger jobs = new AtomicInteger();

  /// @param name  begins the names of the jobs' log files
  /// @param enter gives the command line that runs a command in the right place
  /// @param forks that command line runs the command as its only child
  public LocalLauncher(
      Testbed testbed, String name, UnaryOperator<List<String>> enter, boolean forks) {
    this.forks = forks;
    this.testbed = testbed;
    this.name = name;
    this.enter = enter;
  }

  @Override
  public Job start(List<String> command) {
    ProcessFamily family = ProcessFamily.create();
    Child child =
        testbed.start(name + "-job-" + jobs.incrementAndGet(), null, line(family, command));
    try {
      child.input().close();
    } catch (IOException _) {
      // It has ended already.
    }
    return new LocalJob(child, family, forks);
  }

  private record LocalJob(Child child, ProcessFamily family, boolean forks) implements Job {
    @Override
    public Console console() {
      return child.console();
    }

    @Override
    public void signal(String signal) {
      // A parent cannot pass SIGSTOP or SIGKILL on.
      while (forks && child.alive()) {
        Optional<ProcessHandle> program =
            ProcessHandle.of(child.pid()).flatMap(parent -> parent.children().findFirst());
        if (program.isPresent()) {
          Testbed.run(List.of("sh", "-c", "kill \"-$0\" $1", signal, "" + program.get().pid()));
          return;
        }
        Deadline.pause(Duration.ofMillis(5));
      }
      child.signal(signal);
    }

    @Override
    public int awaitExit(Duration timeout) {
      return child.awaitExit(timeout);
    }

    @Override
    public void close() {
      if (child.alive()) {
        ProcessHandle.of(child.pid()).ifPresent(family::end);
        child.close();
      }
    }
  }

  /// In the C locale Java would pass a question mark for each character beyond ASCII.
  private List<String> line(ProcessFamily family, List<String> command) {
    List<String> line = family.enter(enter.apply(command));
    String text = ShellWord.line(line);
    if (text.chars().allMatch(c -> c < 0x80)
        || "UTF-8".equals(System.getProperty("sun.jnu.encoding"))) {
      return line;
    }
    StringBuilder escaped = new StringBuilder();
    for (byte value : text.getBytes(StandardCharsets.UTF_8)) {
      escaped.append(value < 0 || value == '\\' ? "\\0%03o".formatted(value & 0xff) : (char) value);
    }
    return List.of("sh", "-c", "eval \"exec $(printf %b \"$0\")\"", escaped.toString());
  }

  @Override
  @SuppressWarnings("ReferenceEquality")
  public int exec(List<String> command, InputStream in, OutputStream out, OutputStream err) {
    ProcessFamily family = ProcessFamily.create();
    Process process;
    try {
      process = testbed.process(line(family, command)).redirectErrorStream(out == err).start();
    } catch (IOException e) {
      throw new TestbedException(name + ": cannot start " + command, e);
    }
    copy(in, process.getOutputStream(), process.getOutputStream());
    Thread output = copy(process.getInputStream(), out, process.getInputStream());
    Thread errors = copy(process.getErrorStream(), err, process.getErrorStream());
    try {
      int status = process.waitFor();
      output.join();
      errors.join();
      return status;
    } catch (InterruptedException e) {
      family.end(process.toHandle());
      Thread.currentThread().interrupt();
      throw new TestbedException(name + ": interrupted in " + command, e);
    }
  }

  /// Copies on a new thread. Closing `pipe` afterwards tells the process that this stream is over.
  private static Thread copy(InputStream from, OutputStream to, Closeable pipe) {
    return Thread.ofPlatform()
        .daemon()
        .start(() -> {
          byte[] bytes = new byte[64 * 1024];
          try (Closeable _ = pipe) {
            for (int length = from.read(bytes); length >= 0; length = from.read(bytes)) {
              to.write(bytes, 0, length);
              to.flush();
            }
          } catch (IOException _) {
            // One side has gone, and the process sees that as a closed pipe.
          }
        });
  }
}
