package braid.guest.ssi;

import braid.port.Clock;
import braid.port.Counter;
import braid.port.PortCounters;
import braid.port.Worker;
import braid.port.thread.Threads;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What a stack shows its program. Its own thread calls the listener, and never waits for the
/// worker, so it can report a worker that has ended or is blocked.
///
/// **Thread**: any.
final class StackState {
  private static final Logger LOG = LoggerFactory.getLogger("braid.guest");
  private static final long POLL_MILLIS = 250;

  /// Polls are counted instead of time, so a pause of the whole process blames nobody.
  private static final int BLOCKED_POLLS = 8;

  record Status(List<ClusterNic> nics, List<SsiDevice> devices, List<String> problems) {
    private Status allDown(String why) {
      return new Status(
          nics.stream()
              .map(it -> new ClusterNic(it.name(), NicUse.DOWN, why, 0, it.mtu()))
              .toList(),
          devices.stream()
              .map(it -> new SsiDevice(it.name(), it.location(), NicUse.DOWN, it.node()))
              .toList(),
          List.of(why));
    }
  }

  private final Worker worker;
  private final Counter stops;
  private final Semaphore changes = new Semaphore(0);
  private final AtomicBoolean asked = new AtomicBoolean();

  /// As it was when the worker last ran.
  private volatile Status seen = new Status(List.of(), List.of(), List.of());

  private volatile @Nullable Consumer<List<ClusterNic>> listener;
  private volatile boolean blocked;
  private volatile boolean closed;

  /// Of its own thread.
  private int unanswered;

  StackState(Worker worker, PortCounters counters) {
    this.worker = worker;
    this.stops = counters.shared("worker_stopped");
  }

  void start() {
    Threads.restarting("braid-ssi-listener", this::report).start();
  }

  Status status() {
    String why = whyStopped();
    return why.isEmpty() ? seen : seen.allDown(why);
  }

  private String whyStopped() {
    Throwable failure = worker.failure();
    if (closed) {
      return "the stack is closed";
    } else if (failure != null) {
      return "the worker has ended with " + failure;
    } else if (worker.ended()) {
      return "the worker was closed before the stack";
    }
    return blocked ? "the worker is blocked in a pump or a command" : "";
  }

  void publish(Status next) {
    if (!next.equals(seen)) {
      seen = next;
      changed();
    }
  }

  void listen(Consumer<List<ClusterNic>> next) {
    listener = next;
    changed();
  }

  void close() {
    closed = true;
    changed();
  }

  private synchronized void changed() {
    changes.release();
    notifyAll();
  }

  /// See [SsiStack#awaitLink].
  synchronized boolean awaitLink(Duration timeout) throws InterruptedException {
    long began = Clock.SYSTEM.nanos();
    while (status().devices.stream().noneMatch(it -> it.state() == NicUse.ACTIVE)) {
      Duration left = timeout.minusNanos(Clock.SYSTEM.nanos() - began);
      if (!left.isPositive() || closed || worker.ended()) {
        return false;
      }
      wait(Math.clamp(TimeUnit.MILLISECONDS.convert(left), 1, POLL_MILLIS));
    }
    return true;
  }

  private void report() {
    Status reported = null;
    Consumer<List<ClusterNic>> told = null;
    String stopped = "";
    while (awaitChange()) {
      String why = whyStopped();
      if (!why.isEmpty() && !why.equals(stopped) && !closed) {
        stops.add(1);
        LOG.warn("the stack moves no frames: {}", why);
      }
      stopped = why;
      Status now = status();
      Consumer<List<ClusterNic>> current = listener;
      if (current != null && !closed && !(current.equals(told) && now.equals(reported))) {
        told = current;
        reported = now;
        try {
          current.accept(now.nics);
        } catch (RuntimeException e) {
          LOG.error("the listener of the stack has failed", e);
        }
      }
    }
  }

  /// Returns false when the stack is closed.
  private boolean awaitChange() {
    try {
      if (!changes.tryAcquire(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
        askWorker();
      }
    } catch (InterruptedException _) {
      // Only a listener can have interrupted this thread, which ends with the stack.
    }
    changes.drainPermits();
    return !closed;
  }

  private void askWorker() {
    if (asked.getAndSet(true)) {
      unanswered = Math.min(unanswered + 1, BLOCKED_POLLS);
    } else {
      unanswered = 0;
      worker.submit(() -> asked.set(false));
    }
    blocked = unanswered == BLOCKED_POLLS;
  }
}
