package braid.cli;

import braid.cli.operator.Signals;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/// SIGTERM and SIGINT: the main thread closes everything in order and returns, and the process ends
/// with its exit code: 0 on success.
///
/// Not a shutdown hook: the JVM runs hooks also when the main thread itself calls [System#exit],
/// and a hook that waits for that thread would then wait for itself. Also, after a hook the exit
/// code is that of the signal.
///
/// Further signals have no effect: the process ends within [#PATIENCE], even if the main thread
/// hangs.
final class Shutdown {
  static final Duration PATIENCE = Duration.ofSeconds(10);

  private final AtomicBoolean begun = new AtomicBoolean();
  private final Runnable signal;
  private final Duration patience;
  private final Runnable tooLate;

  /// @param signal   makes the main thread leave its wait
  /// @param patience time for the process to end
  /// @param tooLate  run if the process has not ended by then
  Shutdown(Runnable signal, Duration patience, Runnable tooLate) {
    this.signal = signal;
    this.patience = patience;
    this.tooLate = tooLate;
  }

  /// From now until [#onSignal] a signal ends the process at once: nothing has been made yet.
  static void atOnce() {
    Runnable end = () -> Runtime.getRuntime().halt(0);
    Signals.each("TERM", end);
    Signals.each("INT", end);
    Signals.each("USR1", end);
  }

  /// From now on a signal runs `signal`, which makes the main thread leave its wait, now or as soon
  /// as it begins to.
  static void onSignal(Runnable signal) {
    onSignal(signal, () -> false);
  }

  /// The same. SIGUSR1, which announces a restart, counts as SIGTERM unless `leavesAll` says that
  /// the process is to end at once and leave everything to the next one.
  static void onSignal(Runnable signal, BooleanSupplier leavesAll) {
    Shutdown shutdown = new Shutdown(signal, PATIENCE, Shutdown::giveUp);
    Signals.each("TERM", shutdown::begin);
    Signals.each("INT", shutdown::begin);
    Runnable restart =
        () -> {
          if (leavesAll.getAsBoolean()) {
            Runtime.getRuntime().halt(0);
          }
          shutdown.begin();
        };
    Signals.each("USR1", restart);
  }

  /// A signal came.
  void begin() {
    if (begun.compareAndSet(false, true)) {
      // First, because the other may throw, and the process must still end.
      CompletableFuture.delayedExecutor(patience.toMillis(), TimeUnit.MILLISECONDS, Runnable::run)
          .execute(tooLate);
      signal.run();
    }
  }

  private static void giveUp() {
    System.err.println(
        "braid: not everything could be taken down within "
            + PATIENCE.toSeconds()
            + " s of the signal; ending without. Interfaces that it made may be left");
    Runtime.getRuntime().halt(1);
  }
}
