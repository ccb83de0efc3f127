package braid.daemon.wiring;

import braid.daemon.host.snapshot.HostMonitor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// Decides when the pass runs that brings the wiring in step with the host: shortly after the
/// host's snapshot has changed, and once a second while something waits to be tried again. On a
/// host that does not change, a healthy node runs no pass.
///
/// **Thread**: the control thread; [#hostChanged] any.
final class Reconciler {
  /// A program that configures the network makes many changes in a row. They share one pass.
  static final int DELAY_MILLIS = 100;

  private final HostMonitor host;
  private final Consumer<Runnable> later;
  private final BooleanSupplier unfinished;
  private final Runnable pass;
  private final AtomicBoolean scheduled = new AtomicBoolean();

  /// The version of the snapshot with which the last complete pass began.
  private long reconciled = -1;

  private boolean running;

  /// @param later      runs a task on the control thread after [#DELAY_MILLIS]
  /// @param unfinished whether some part has to be tried again although the host has not changed
  Reconciler(
      HostMonitor host, Consumer<Runnable> later, BooleanSupplier unfinished, Runnable pass) {
    this.host = host;
    this.later = later;
    this.unfinished = unfinished;
    this.pass = pass;
  }

  /// The host's snapshot has a new version.
  void hostChanged() {
    if (scheduled.compareAndSet(false, true)) {
      later.accept(() -> {
        scheduled.set(false);
        if (running) {
          run(false);
        }
      });
    }
  }

  /// The wiring itself has changed, so the next [#tick] runs a pass.
  void invalidate() {
    reconciled = -1;
  }

  /// Called once a second, from when the node has started. No pass runs before the first call.
  void tick() {
    running = true;
    run(unfinished.getAsBoolean());
  }

  /// No pass runs any more, because the node ends or another process has taken over.
  void stop() {
    running = false;
  }

  private void run(boolean retry) {
    long version = host.current().version();
    if (retry || version != reconciled) {
      invalidate(); // a pass that throws is repeated
      pass.run();
      reconciled = version;
    }
  }
}
