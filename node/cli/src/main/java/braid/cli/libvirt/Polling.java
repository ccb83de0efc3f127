package braid.cli.libvirt;

import braid.port.Clock;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/// Waits for a state of another process.
///
/// @param clock counts from the host's boot, as systemd's time stamps do
/// @param pause passes the time between two looks
record Polling(Clock clock, Runnable pause) {
  static final Polling SYSTEM =
      new Polling(Clock.SYSTEM, () -> LockSupport.parkNanos(Duration.ofMillis(200).toNanos()));

  /// Returns whether `done` became true within `limit`.
  boolean until(Duration limit, BooleanSupplier done) {
    long start = clock.nanos();
    while (!done.getAsBoolean()) {
      if (clock.nanos() - start >= limit.toNanos()) {
        return false;
      }
      pause.run();
    }
    return true;
  }
}
