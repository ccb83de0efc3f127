package braid.tck.program;

import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A front-end that a shell command starts. Each boot is a new process, of which the kit sees only
/// its output and its end. Any thread may close it.
public final class FrontEndCommand implements JudgedMachine, AutoCloseable {
  private final BackEndCommand program;
  private volatile boolean started;

  /// Prepares the command without starting it.
  ///
  /// @param command for `sh -c`
  /// @param sockets where it will listen; none if it connects
  /// @param log     the file to which its output is appended
  /// @throws StartException if a path is taken by another program or by a file
  public FrontEndCommand(String command, List<Path> sockets, Path log) {
    program = new BackEndCommand(List.of(), command, sockets, log);
  }

  @Override
  public boolean isQemu() {
    return false;
  }

  /// The front-end learns the features from the device.
  @Override
  public void start(long features) {
    program.start();
    started = true;
  }

  @Override
  public void stop() {
    program.stop();
  }

  @Override
  public @Nullable String end() {
    return started && program.exitCode().isPresent()
        ? "the front-end " + program.describeState()
        : null;
  }

  @Override
  public boolean refusedToStart() {
    return end() != null && !Restartable.isSignal(program.exitCode().orElse(0));
  }

  @Override
  public void mark() {}

  @Override
  public @Nullable String crash() {
    return started && Restartable.isSignal(program.exitCode().orElse(0)) ? end() : null;
  }

  @Override
  public List<String> console() {
    String output = started ? program.lastOutput() : "";
    return output.isEmpty() ? List.of() : List.of(output);
  }

  @Override
  public List<Step> initialization(int start) {
    return List.of();
  }

  @Override
  public List<QemuComplaint.Heard> takeComplaints() {
    return List.of();
  }

  @Override
  public boolean checksQueueEnable() {
    return false;
  }

  @Override
  public void close() {
    program.close();
  }
}
