package braid.daemon.wiring.takeover;

import braid.kernel.process.Supervisor;
import braid.port.thread.Threads;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// Resets the service manager's watchdog during a handover. The old node stops doing so while its
/// control thread waits for the new one, and the new one begins only when it is ready. On a slow
/// host that gap can exceed the watchdog's timeout, which would end both processes.
///
/// **Thread**: any.
final class WatchdogKeepAlive implements AutoCloseable {
  private static final long PERIOD_SECONDS = 5;

  /// After three minutes the handover hangs, and the watchdog is right to end it.
  private static final int PERIODS_MAX = 36;

  private final CountDownLatch closed = new CountDownLatch(1);

  /// Begins, if there is a service manager.
  WatchdogKeepAlive(Supervisor supervisor) {
    if (supervisor.listens()) {
      Threads.daemon("braid-watchdog", () -> run(supervisor)).start();
    }
  }

  private void run(Supervisor supervisor) {
    try {
      int periods = 0;
      do {
        supervisor.alive();
      } while (++periods < PERIODS_MAX && !closed.await(PERIOD_SECONDS, TimeUnit.SECONDS));
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    closed.countDown();
  }
}
