package braid.cli.conformance;

import braid.tck.device.DriverJudge;
import braid.tck.program.ChildProgram;
import braid.tck.program.StartException;
import braid.tck.report.Case;
import braid.tck.report.Column;
import braid.tck.report.Findings;
import braid.tck.run.DriverColumn;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A driver under test, with its QEMU if the kit starts that.
public final class JudgedDriver implements JudgedSide {
  /// How the kit starts QEMU.
  ///
  /// @param command the program and its arguments
  /// @param log     the file for its output, which includes the guest's console
  public record Boot(List<String> command, Path log) {}

  private final Path socket;
  private final Duration wait;
  private final boolean hostile;
  private final @Nullable Boot boot;
  private final @Nullable ChildProgram qemu;
  private final DriverJudge judge;
  private volatile boolean reached;
  private volatile boolean done;

  /// Listens for the front-end.
  ///
  /// @param wait    how long the guest may take to give its first answer
  /// @param hostile whether the kit acts as a broken device at the end
  /// @param boot    null if the user starts the front-end
  public JudgedDriver(
      DriverJudge.Options options,
      List<Case> tests,
      Duration wait,
      boolean hostile,
      @Nullable Boot boot) {
    this.socket = options.socket();
    this.wait = wait;
    this.hostile = hostile;
    this.boot = boot;
    qemu = boot == null ? null : new ChildProgram(boot.command(), boot.log());
    judge = new DriverJudge(options);
    judge.select(tests::contains);
  }

  @Override
  public void run(Consumer<String> say) {
    ChildProgram started = qemu;
    if (boot != null && started != null) {
      say.accept("starting " + ShellWords.join(boot.command()));
      say.accept("waiting for the guest; its console is in " + boot.log());
      started.start();
      Future<?> _ = started.onExit().thenRun(() -> ended(started));
    } else {
      say.accept("waiting for a front-end at " + socket + ", and for the guest behind it");
    }
    if (judge.reaches(wait.toMillis())) {
      reached = true;
      judge.judge(say);
      if (hostile) {
        judge.misbehave(say);
      }
    } else if (started != null && refusedToStart(started)) {
      throw new StartException("QEMU " + started.describeState());
    }
    done = true;
  }

  private void ended(ChildProgram started) {
    if (refusedToStart(started)) {
      judge.cancel();
    } else {
      judge.abort("QEMU " + started.describeState());
    }
  }

  /// QEMU exits with 1 for a wrong argument or image, which is no fault of the driver.
  private boolean refusedToStart(ChildProgram started) {
    return !reached && started.exitCode().orElse(0) == 1;
  }

  @Override
  public String progress() {
    return judge.progress();
  }

  @Override
  public Column finish() {
    if (!done) {
      judge.cancel();
    }
    Findings found = judge.findings();
    List<String> notes = new ArrayList<>();
    judge.refusals().forEach(why -> notes.add("the device refused something: " + why));
    if (boot != null && qemu != null) {
      if (found.gone() && qemu.exitCode().isEmpty()) {
        notes.add("the console's last lines: " + qemu.lastOutput());
      }
      notes.add("the guest's console is in " + boot.log());
      qemu.close();
      // QEMU stops the rings when it ends, and there are rules for that too.
      found = done ? judge.findings() : found;
    }
    judge.close();
    return DriverColumn.of(
        boot == null ? "the driver at " + socket : "the guest's driver", found, notes);
  }
}
