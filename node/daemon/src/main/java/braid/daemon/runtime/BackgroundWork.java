package braid.daemon.runtime;

import braid.port.Clock;
import java.util.concurrent.locks.LockSupport;

/// Lets work that is not urgent wait while a failover needs the processors.
///
/// A failover causes log lines, a new plan, and checks of the host's interfaces. A lower priority
/// does not keep these out of its way, because they also allocate, compile, and hold the kernel's
/// lock for network settings. Nothing that detects a fault may wait here.
///
/// **Thread**: any. Times are nanoseconds.
public final class BackgroundWork {
  /// Longer than the failover of a node whose code is not compiled yet.
  static final long DEFERRAL_NANOS = 40_000_000;

  /// A flapping link delays the work for at most a tenth of the time.
  static final long INTERVAL_NANOS = 10 * DEFERRAL_NANOS;

  private final Clock clock;
  private volatile long deferredAt;
  private volatile long resumesAt;

  BackgroundWork(Clock clock) {
    this.clock = clock;
    this.deferredAt = clock.nanos() - INTERVAL_NANOS;
    this.resumesAt = deferredAt;
  }

  /// A failover begins. This neither waits nor allocates.
  public void defer() {
    long now = clock.nanos();
    if (now - deferredAt >= INTERVAL_NANOS) {
      deferredAt = now;
      resumesAt = now + DEFERRAL_NANOS;
    }
  }

  /// Ends a deferral early, or prevents the next. Threads in [#await] are not woken.
  public void resume() {
    deferredAt = clock.nanos();
    resumesAt = deferredAt;
  }

  /// How long the work is still to wait; 0 if it may run.
  public long delay() {
    return Math.max(0, resumesAt - clock.nanos());
  }

  /// Waits for the [#delay]. It may return early, as it does if the thread is interrupted.
  void await() {
    LockSupport.parkNanos(delay());
  }
}
