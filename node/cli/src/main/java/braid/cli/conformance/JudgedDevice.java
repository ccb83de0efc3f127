package braid.cli.conformance;

import braid.tck.Reception;
import braid.tck.choice.Effort;
import braid.tck.program.BackEndCommand;
import braid.tck.report.Case;
import braid.tck.report.Column;
import braid.tck.report.Subject;
import braid.tck.run.DeviceRun;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A back-end under test, with its process if the kit starts it.
public final class JudgedDevice implements JudgedSide {
  /// How the kit starts the back-end.
  ///
  /// @param prefix  the words that run the shell
  /// @param command for `sh -c`
  /// @param limit   the time from a start to the first answer
  /// @param log     the file for its output
  public record Start(List<String> prefix, String command, Duration limit, Path log) {}

  private final Path socket;
  private final @Nullable Start start;
  private final @Nullable BackEndCommand program;
  private final @Nullable Reception reception;
  private final DeviceRun run;

  /// Prepares the run.
  ///
  /// @param server whether the kit listens, and the back-end connects
  /// @param start  null if the user has started the back-end
  public JudgedDevice(Subject subject, List<Case> tests, boolean server, @Nullable Start start) {
    this.socket = subject.socket();
    this.start = start;
    Path far = subject.far();
    List<Path> sockets = far == null ? List.of(socket) : List.of(socket, far);
    program =
        start == null
            ? null
            : new BackEndCommand(
                start.prefix(), start.command(), server ? List.of() : sockets, start.log());
    reception = server ? new Reception(sockets) : null;
    run =
        new DeviceRun(
            reception == null ? subject : subject.by(reception),
            tests,
            program,
            start == null ? Duration.ZERO : start.limit());
  }

  /// See [DeviceRun#generate].
  public void generate(Effort effort) {
    run.generate(effort);
  }

  /// See [DeviceRun#judgeAsGateway].
  public void judgeAsGateway(int address) {
    run.judgeAsGateway(address);
  }

  @Override
  public void run(Consumer<String> say, Consumer<String> steps) {
    say.accept("waiting for the back-end at " + socket);
    run.run(_ -> {});
  }

  @Override
  public String progress() {
    return run.progress();
  }

  @Override
  public Column finish() {
    List<String> notes = new ArrayList<>(run.notes());
    if (start != null) {
      notes.add("the back-end's output is in " + start.log());
    }
    Column found = new Column(socket.toString(), true, run.findings(), notes);
    if (program != null) {
      program.close();
    }
    if (reception != null) {
      reception.close();
    }
    return found;
  }
}
