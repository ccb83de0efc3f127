package braid.cli.conformance;

import braid.tck.device.DriverJudge;
import braid.tck.program.BootPlan;
import braid.tck.program.QemuCommand;
import braid.tck.program.QemuMachine;
import braid.tck.report.Case;
import braid.tck.report.Column;
import braid.tck.report.Findings;
import braid.tck.run.DriverColumn;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A driver under test, with its QEMU if the kit starts that.
public final class JudgedDriver implements JudgedSide {
  /// How the kit starts QEMU.
  ///
  /// @param log the file for its output, which includes the guest's console
  public record Boot(QemuCommand command, Path log) {}

  private final Path socket;
  private final @Nullable Boot boot;
  private final @Nullable QemuMachine qemu;
  private final DriverJudge judge;
  private volatile Consumer<String> say = _ -> {};

  /// The notes of a run that has come to its end, and null before.
  private volatile @Nullable List<String> endNotes;

  /// Listens for the front-end.
  ///
  /// @param boot null if the user starts the front-end
  /// @param plan gets the machine, which is null then
  public JudgedDriver(
      DriverJudge.Options options,
      List<Case> tests,
      @Nullable Boot boot,
      Function<@Nullable QemuMachine, BootPlan> plan) {
    this.socket = options.socket();
    this.boot = boot;
    qemu =
        boot == null
            ? null
            : new QemuMachine(
                boot.command(),
                socket,
                boot.log(),
                words -> {
                  say.accept("starting " + ShellWords.join(words));
                  say.accept("waiting for the guest; its console is in " + boot.log());
                });
    judge = new DriverJudge(options, plan.apply(qemu));
    judge.select(tests::contains);
  }

  @Override
  public void run(Consumer<String> say, Consumer<String> steps) {
    this.say = say;
    if (qemu == null) {
      say.accept("waiting for a front-end at " + socket + ", and for the guest behind it");
    }
    endNotes = judge.run(line -> (line.startsWith("next offer") ? say : steps).accept(line));
  }

  @Override
  public String progress() {
    return judge.progress();
  }

  @Override
  public Column finish() {
    List<String> ofRun = endNotes;
    if (ofRun == null) {
      judge.cancel();
    }
    Findings found = judge.findings();
    List<String> notes = new ArrayList<>(ofRun == null ? List.of() : ofRun);
    judge.refusals().forEach(why -> notes.add("the device refused something: " + why));
    if (boot != null && qemu != null) {
      if (found.gone()) {
        notes.add("the console's last lines: " + String.join(" | ", qemu.console()));
      }
      notes.add("the guest's console is in " + boot.log());
      qemu.close();
    }
    judge.close();
    return DriverColumn.of(
        boot == null ? "the driver at " + socket : "the guest's driver",
        found,
        notes,
        boot != null);
  }
}
