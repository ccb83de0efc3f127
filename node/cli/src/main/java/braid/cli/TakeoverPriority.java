package braid.cli;

import braid.kernel.process.ThreadPriority;
import braid.port.thread.Threads;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// Gives a process that is slow to take over the priority of a running node.
///
/// A takeover needs seconds of processor time. It begins at the normal priority, so that it does
/// not disturb the guests. On a busy host it would then last minutes, and frames would wait for its
/// threads during the handover.
///
/// **Thread**: any.
final class TakeoverPriority implements AutoCloseable {
  /// Counted from the start of the process. A takeover on a quiet host has ended by then.
  private static final Duration DELAY = Duration.ofSeconds(10);

  private final CountDownLatch closed = new CountDownLatch(1);

  /// Raises the priority after the delay, unless this is closed before.
  void raiseWhenLate() {
    Instant now = Instant.now();
    Instant start = ProcessHandle.current().info().startInstant().orElse(now);
    long millis = Math.min(Duration.between(now, start.plus(DELAY)).toMillis(), DELAY.toMillis());
    Threads.daemon("braid-priority", () -> raiseAfter(millis)).start();
  }

  private void raiseAfter(long millis) {
    try {
      if (!closed.await(millis, TimeUnit.MILLISECONDS)) {
        ThreadPriority.raiseProcess();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    closed.countDown();
  }
}
