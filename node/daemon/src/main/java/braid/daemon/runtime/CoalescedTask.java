package braid.daemon.runtime;

import java.util.concurrent.atomic.AtomicBoolean;

/// A task of the control thread that any thread may request at any rate: at most one run of it is
/// queued, and a run begins after each request.
public final class CoalescedTask implements Runnable {
  private final NodeThreads threads;
  private final Runnable task;
  private final AtomicBoolean queued = new AtomicBoolean();

  /// @param task runs on the control thread of `threads`
  public CoalescedTask(NodeThreads threads, Runnable task) {
    this.threads = threads;
    this.task = task;
  }

  /// Requests a run; any thread.
  @Override
  public void run() {
    if (queued.compareAndSet(false, true)) {
      threads.later(() -> {
        queued.set(false);
        task.run();
      });
    }
  }
}
