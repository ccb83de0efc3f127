package braid.daemon.runtime;

import braid.port.Clock;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Decides whether the control thread hangs.
///
/// A long silence alone does not show that: the node's start may have taken that long, or the whole
/// process may have been stopped or starved. So the thread is first given a task, and hangs only if
/// it does not run that either.
///
/// **Thread**: any.
public final class HangDetector {
  static final Duration SILENCE = Duration.ofSeconds(15);
  private static final Duration ANSWER = Duration.ofSeconds(2);

  private final Clock clock;
  private final Executor thread;
  private final Duration answer;
  private volatile long lastSeenNanos;

  /// Opens when the thread has run the last task that it was given.
  private @Nullable CountDownLatch probe;

  /// @param thread runs a task on the control thread, without waiting for it
  public HangDetector(Clock clock, Executor thread) {
    this(clock, thread, ANSWER);
  }

  HangDetector(Clock clock, Executor thread, Duration answer) {
    this.clock = clock;
    this.thread = thread;
    this.answer = answer;
    this.lastSeenNanos = clock.nanos();
  }

  /// Records that the control thread has just finished some work.
  public void alive() {
    lastSeenNanos = clock.nanos();
  }

  /// Describes the hang, or returns the empty string if there is none. The first call after a long
  /// silence waits up to 2 s for the thread, so the control thread itself calls [#alive] first.
  public String hang() {
    if (silence().compareTo(SILENCE) >= 0) {
      ask();
    }
    Duration silence = silence();
    return silence.compareTo(SILENCE) < 0
        ? ""
        : "the control thread has done nothing for "
            + silence.toSeconds()
            + " s: nothing can be changed";
  }

  private Duration silence() {
    return Duration.ofNanos(clock.nanos() - lastSeenNanos);
  }

  /// Other callers wait for the same answer, and a hanging thread gets only one task.
  private synchronized void ask() {
    if (probe != null && probe.getCount() > 0) {
      return;
    }
    CountDownLatch answered = new CountDownLatch(1);
    probe = answered;
    thread.execute(() -> {
      alive();
      answered.countDown();
    });
    try {
      answered.await(answer.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
