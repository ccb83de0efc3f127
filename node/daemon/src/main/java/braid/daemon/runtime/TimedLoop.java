package braid.daemon.runtime;

import braid.kernel.LinuxException;
import braid.kernel.process.ThreadPriority;
import braid.port.Clock;
import braid.port.thread.Threads;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongUnaryOperator;

/// A thread that takes a turn when one is due or it is woken. A turn that the kernel refuses is
/// repeated. Methods are for any other thread.
public final class TimedLoop {
  /// What a turn adds to the time when the next is due only after [#wake].
  public static final long UNTIL_WOKEN = Long.MAX_VALUE / 2;

  private static final long RETRY_NANOS = 250_000_000;

  private final LongUnaryOperator turn;
  private final Semaphore wake = new Semaphore(0);
  private final Thread thread;
  private volatile boolean running = true;
  private volatile String failure = "";

  /// One whose thread has a raised priority, because a failover waits for it.
  ///
  /// @param turn gets the time, and returns when the next is due; nanoseconds
  public TimedLoop(String name, LongUnaryOperator turn) {
    this(name, turn, true);
  }

  private TimedLoop(String name, LongUnaryOperator turn, boolean urgent) {
    this.turn = turn;
    this.thread = Threads.restarting(name, () -> run(urgent));
  }

  /// One whose thread keeps the priority that it starts with.
  public static TimedLoop background(String name, LongUnaryOperator turn) {
    return new TimedLoop(name, turn, false);
  }

  public void start() {
    thread.start();
  }

  public void wake() {
    if (wake.availablePermits() == 0) {
      wake.release();
    }
  }

  /// Why the last turn failed; empty when it did not.
  public String failure() {
    return failure;
  }

  private void run(boolean urgent) {
    if (urgent) {
      ThreadPriority.raise();
    }
    try {
      while (running) {
        long next;
        try {
          next = turn.applyAsLong(Clock.SYSTEM.nanos());
          failure = "";
        } catch (LinuxException e) {
          failure = e.getMessage() + ". It is tried again";
          next = Clock.SYSTEM.nanos() + RETRY_NANOS;
        }
        wake.tryAcquire(next - Clock.SYSTEM.nanos(), TimeUnit.NANOSECONDS);
        wake.drainPermits();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /// Waits for the end of the last turn.
  public void stop() {
    running = false;
    wake();
    try {
      thread.join();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
