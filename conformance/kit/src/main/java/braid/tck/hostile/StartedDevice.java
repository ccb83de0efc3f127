package braid.tck.hostile;

import braid.kernel.LinuxException;
import braid.tck.program.ChildProgram;
import braid.tck.report.Subject;
import braid.tck.wire.FrontEnd;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A back-end that the kit starts itself, and again when it has ended.
public final class StartedDevice implements Fuzz.Device {
  private static final long START_MILLIS = 60_000;

  private final String command;
  private final Subject subject;
  private final ChildProgram program;

  /// Starts it.
  ///
  /// @param command for `sh`; becomes the back-end's process, without a shell around it
  /// @throws IllegalStateException when it does not listen within a minute
  public StartedDevice(String command, Subject subject) {
    this.command = command;
    this.subject = subject;
    program = new ChildProgram(List.of("sh", "-c", "exec " + command), null);
    restart();
  }

  @Override
  public Subject subject() {
    return subject;
  }

  @Override
  public void restart() {
    program.stop();
    program.start();
    long deadline = System.currentTimeMillis() + START_MILLIS;
    while (!listens()) {
      if (program.exitCode().isPresent() || System.currentTimeMillis() > deadline) {
        close();
        throw new IllegalStateException(
            "'%s' does not listen at %s".formatted(command, subject.socket()));
      }
      SoakNode.pause(20);
    }
  }

  private boolean listens() {
    try (FrontEnd _ = new FrontEnd(subject)) {
      return true;
    } catch (LinuxException _) {
      return false;
    }
  }

  @Override
  public @Nullable Vitals vitals() {
    return program.exitCode().isPresent() ? null : Vitals.of(program.pid());
  }

  @Override
  public void close() {
    program.stop();
  }
}
