package braid.cli.conformance;

import braid.port.thread.Threads;
import braid.tck.report.Column;
import braid.tck.report.Findings;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/// Runs the tests, and reports their results exactly once: at the end, after an error, or when a
/// signal ends the process.
final class ReportedRun {
  private static final int PROGRESS_MILLIS = 250;

  private final JudgedSide side;
  private final TerminalReport terminal;
  private final ToIntFunction<Column> report;
  private boolean finished;

  private ReportedRun(JudgedSide side, TerminalReport terminal, ToIntFunction<Column> report) {
    this.side = side;
    this.terminal = terminal;
    this.report = report;
  }

  /// Returns the exit code that `report` gives. After signal N the JVM exits with 128 + N.
  static int run(JudgedSide side, TerminalReport terminal, ToIntFunction<Column> report) {
    ReportedRun run = new ReportedRun(side, terminal, report);
    Runtime.getRuntime()
        .addShutdownHook(
            Threads.daemon(
                "conformance report", () -> run.finish(List.of("the run was interrupted"))));
    try (ScheduledExecutorService timer =
        Executors.newSingleThreadScheduledExecutor(Threads.factory("conformance progress"))) {
      Future<?> _ =
          timer.scheduleWithFixedDelay(
              () -> terminal.progress(side.progress()),
              PROGRESS_MILLIS,
              PROGRESS_MILLIS,
              TimeUnit.MILLISECONDS);
      side.run(terminal::say, terminal::step);
    } catch (RuntimeException e) {
      run.fail(e);
    }
    return run.finish(List.of());
  }

  /// After a signal, an error comes only from the end of the user's program, and is not passed on.
  private synchronized void fail(RuntimeException error) {
    if (!finished) {
      finish(List.of(String.valueOf(error.getMessage())));
      throw error;
    }
  }

  /// @param whyEarly why the run ends early; empty if it does not
  private synchronized int finish(List<String> whyEarly) {
    if (finished) {
      return 1;
    }
    finished = true;
    terminal.endProgress();
    Column found = side.finish();
    Findings findings =
        new Findings(
            found.findings().verdicts(), 0, found.findings().gone() || !whyEarly.isEmpty());
    List<String> notes = Stream.concat(whyEarly.stream(), found.notes().stream()).toList();
    return report.applyAsInt(
        new Column(found.name(), found.device(), findings, notes, found.remarks()));
  }
}
