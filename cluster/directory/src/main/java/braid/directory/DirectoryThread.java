package braid.directory;

import braid.directory.DirectoryException.Reason;
import braid.port.thread.Threads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The one thread of a directory: everything that changes its state runs here, in turn. A fault in
/// one task is reported and does not stop the others.
final class DirectoryThread implements Executor {
  private static final Logger LOG = LoggerFactory.getLogger(DirectoryThread.class);

  /// Shortest time between two publications that differ in load only.
  static final Duration LOAD_GAP = Duration.ofSeconds(1);

  private static final int END_SECONDS = 5;

  private final ScheduledThreadPoolExecutor thread;
  private final Map<Object, CompletableFuture<?>> calls = new ConcurrentHashMap<>();

  /// Starts it.
  DirectoryThread(String name) {
    thread = new ScheduledThreadPoolExecutor(1, Threads.factory(name));
    thread.setRemoveOnCancelPolicy(true);
    thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
  }

  /// Runs a task soon; nothing after [#close].
  @Override
  public void execute(Runnable task) {
    once(Duration.ZERO, task);
  }

  /// Runs a task later.
  void once(Duration delay, Runnable task) {
    try {
      var _ = thread.schedule(() -> run(task), delay.toNanos(), TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException _) {
      // Closed: there is nothing left to change.
    }
  }

  /// A future that is completed after a time; see [#pending].
  CompletableFuture<Boolean> timer(Duration delay) {
    CompletableFuture<Boolean> over = pending();
    once(delay, () -> over.complete(true));
    return over;
  }

  /// Runs a task again and again.
  void every(Duration gap, Runnable task) {
    long nanos = gap.toNanos();
    var _ = thread.scheduleWithFixedDelay(() -> run(task), nanos, nanos, TimeUnit.NANOSECONDS);
  }

  /// Runs a task soon and returns its result; [DirectoryException] `CLOSED` after [#close].
  <T extends @Nullable Object> CompletableFuture<T> call(Callable<T> task) {
    CompletableFuture<T> result = pending();
    execute(() -> {
      try {
        result.complete(task.call());
      } catch (DirectoryException e) {
        result.completeExceptionally(e);
      } catch (Exception e) {
        result.completeExceptionally(new DirectoryException(Reason.UNUSABLE, e.toString(), e));
      }
    });
    return result;
  }

  /// A future that fails with `CLOSED` if it is not completed before [#close].
  <T extends @Nullable Object> CompletableFuture<T> pending() {
    CompletableFuture<T> result = new CompletableFuture<>();
    Object call = new Object();
    calls.put(call, result);
    var _ = result.whenComplete((_, _) -> calls.remove(call));
    if (thread.isShutdown()) {
      result.completeExceptionally(closed());
    }
    return result;
  }

  /// Runs `last` as the last task and waits for it. A second call does nothing.
  void close(Runnable last) {
    if (thread.isShutdown()) {
      return;
    }
    try {
      thread.submit(() -> run(last)).get(END_SECONDS, TimeUnit.SECONDS);
      // Tasks that were queued meanwhile still run, and may write to the directory's folder.
      thread.shutdown();
      thread.awaitTermination(END_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | java.util.concurrent.TimeoutException e) {
      LOG.warn("the directory does not end: {}", e.toString());
    } catch (RejectedExecutionException _) {
      return;
    }
    thread.shutdown();
    new ArrayList<>(calls.values()).forEach(call -> call.completeExceptionally(closed()));
  }

  private static DirectoryException closed() {
    return new DirectoryException(Reason.CLOSED, "the directory was closed");
  }

  private static void run(Runnable task) {
    try {
      task.run();
    } catch (Throwable e) {
      // An Error too: a periodic task that throws is never run again.
      Threads.caught(e);
    }
  }
}
