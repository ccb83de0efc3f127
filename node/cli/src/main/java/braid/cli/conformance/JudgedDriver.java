package braid.cli.conformance;

import braid.tck.choice.Effort;
import braid.tck.device.DriverJudge;
import braid.tck.program.BootPlan;
import braid.tck.program.FrontEndCommand;
import braid.tck.program.JudgedMachine;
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

/// A driver under test, with its front-end if the kit starts that.
public final class JudgedDriver implements JudgedSide {
  /// How the kit starts the front-end.
  public sealed interface Boot {
    /// Returns the file for its output, which includes the guest's console.
    Path log();
  }

  /// By QEMU's command line.
  public record Qemu(QemuCommand command, Path log) implements Boot {}

  /// By the user's command, for `sh -c`.
  public record Shell(String command, Path log) implements Boot {}

  private final Path socket;
  private final @Nullable Boot boot;
  private final @Nullable JudgedMachine machine;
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
      Effort effort,
      @Nullable Boot boot,
      Function<@Nullable JudgedMachine, BootPlan> plan) {
    this.socket = options.socket();
    this.boot = boot;
    machine =
        switch (boot) {
          case null -> null;
          case Qemu(QemuCommand command, Path log) ->
              new QemuMachine(
                  command,
                  socket,
                  log,
                  words -> {
                    say.accept("starting " + ShellWords.join(words));
                    say.accept("waiting for the guest; its console is in " + log);
                  });
          case Shell(String command, Path log) ->
              new FrontEndCommand(command, options.connect() ? List.of(socket) : List.of(), log);
        };
    judge = new DriverJudge(options, plan.apply(machine));
    judge.generate(effort, tests);
    judge.select(tests::contains);
  }

  @Override
  public void run(Consumer<String> say, Consumer<String> steps) {
    this.say = say;
    if (!(boot instanceof Qemu)) {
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
    if (boot != null && machine != null) {
      if (found.gone()) {
        notes.add("the console's last lines: " + String.join(" | ", machine.console()));
      }
      notes.add("the guest's console is in " + boot.log());
      machine.close();
    }
    judge.close();
    return DriverColumn.of(
        boot instanceof Qemu ? "the guest's driver" : "the driver at " + socket,
        found,
        notes,
        boot instanceof Qemu);
  }
}
