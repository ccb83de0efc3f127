package braid.vm.exec;

import braid.vm.Job;
import braid.vm.Testbed;
import braid.vm.TestbedException;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;

/// Starts programs as processes of this machine, for example inside a host's namespaces.
public final class LocalLauncher implements Launcher {
  private final Testbed testbed;
  private final String name;
  private final UnaryOperator<List<String>> enter;
  private final AtomicInteger jobs = new AtomicInteger();

  /// @param name  begins the names of the jobs' log files
  /// @param enter gives the command line that runs a command in the right place
  public LocalLauncher(Testbed testbed, String name, UnaryOperator<List<String>> enter) {
    this.testbed = testbed;
    this.name = name;
    this.enter = enter;
  }

  @Override
  public Job start(List<String> command) {
    return testbed.start(name + "-job-" + jobs.incrementAndGet(), null, enter.apply(command));
  }

  @Override
  public int exec(List<String> command, InputStream in, OutputStream out, OutputStream err) {
    Process process;
    try {
      process = testbed.process(enter.apply(command)).start();
    } catch (IOException e) {
      throw new TestbedException(name + ": cannot start " + command, e);
    }
    Thread _ = copy(in, process.getOutputStream(), process.getOutputStream());
    Thread output = copy(process.getInputStream(), out, process.getInputStream());
    Thread errors = copy(process.getErrorStream(), err, process.getErrorStream());
    try {
      int status = process.waitFor();
      output.join();
      errors.join();
      return status;
    } catch (InterruptedException e) {
      process.descendants().forEach(ProcessHandle::destroy);
      process.destroy();
      Thread.currentThread().interrupt();
      throw new TestbedException(name + ": interrupted in " + command, e);
    }
  }

  /// Copies on a new thread. Closing `pipe` afterwards tells the process that this stream is over.
  private static Thread copy(InputStream from, OutputStream to, Closeable pipe) {
    return Thread.ofPlatform()
        .daemon()
        .start(
            () -> {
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
