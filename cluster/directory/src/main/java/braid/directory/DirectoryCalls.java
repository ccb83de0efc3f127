package braid.directory;

import braid.directory.DirectoryException.Reason;
import braid.port.Clock;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/// Blocking calls from an operator's thread into the directory's. Deadlines are readings of the
/// clock, in ns. Every call throws [DirectoryException] once the directory is closed.
record DirectoryCalls(DirectoryThread thread, Clock clock) {
  private static final Duration POLL = Duration.ofMillis(50);

  long after(Duration time) {
    return clock.nanos() + time.toNanos();
  }

  boolean isPast(long deadline) {
    return clock.nanos() - deadline > 0;
  }

  /// Runs a task on the directory's thread, and returns its result.
  <T> T ask(Callable<T> question) throws InterruptedException {
    return result(thread.call(question));
  }

  /// Waits for a condition, which is asked on the directory's thread.
  ///
  /// @return false when the deadline has passed
  boolean await(Callable<Boolean> done, long deadline) throws InterruptedException {
    while (!ask(done)) {
      if (isPast(deadline)) {
        return false;
      }
      pause();
    }
    return true;
  }

  void pause() throws InterruptedException {
    result(thread.timer(POLL));
  }

  /// Starts an operation on the directory's thread, and cancels it at the deadline.
  ///
  /// @return whether it succeeded in time
  boolean succeeds(Callable<CompletableFuture<?>> operation, long deadline)
      throws InterruptedException {
    CompletableFuture<?> started = ask(operation);
    thread.once(Duration.ofNanos(deadline - clock.nanos()), () -> started.cancel(false));
    return result(started.handle((_, failure) -> failure == null));
  }

  private static <T> T result(CompletableFuture<T> future) throws InterruptedException {
    try {
      return future.get();
    } catch (ExecutionException e) {
      throw e.getCause() instanceof DirectoryException known
          ? known
          : new DirectoryException(Reason.UNUSABLE, e.toString(), e);
    }
  }
}
