package braid.bench;

import braid.port.Worker;
import java.util.concurrent.locks.LockSupport;

/// Stops a worker that never sleeps, so that the other side of a comparison has its processor.
///
/// Of one control thread.
final class Brake {
  private final Worker worker;
  private final Thread thread;
  private volatile boolean on;

  /// @param worker that runs
  Brake(Worker worker) {
    this.worker = worker;
    this.thread = worker.call(Thread::currentThread);
  }

  /// The worker's thread.
  Thread thread() {
    return thread;
  }

  boolean on() {
    return on;
  }

  /// Lets the worker go on.
  void release() {
    if (on) {
      on = false;
      LockSupport.unpark(thread);
    }
  }

  /// Stops it after the commands posted so far.
  void pull() {
    if (!on) {
      on = true;
      worker.submit(this::park);
    }
  }

  private void park() {
    while (on) {
      LockSupport.park();
    }
  }
}
