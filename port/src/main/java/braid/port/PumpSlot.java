package braid.port;

import braid.port.wake.Sleeper;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// The state of one pump in a [PumpSchedule]. **Thread**: the worker's, except [#wake].
final class PumpSlot {
  final Pump pump;

  /// Null for a pump that never sleeps.
  final @Nullable Sleeper sleeper;

  final AtomicBoolean asleep = new AtomicBoolean();
  long movedAt;
  boolean quiet = true;
  boolean removed;

  /// Its deadline while it is asleep.
  long dueAt = Long.MAX_VALUE;

  /// How many sweeps in a row have found work during this sleep.
  int sightings;

  boolean lostBefore;
  @Nullable PumpSlot nextWoken;
  private final AtomicReference<@Nullable PumpSlot> woken;

  /// @param woken the top of the schedule's stack of woken slots
  PumpSlot(
      Pump pump, @Nullable Sleeper sleeper, long now, AtomicReference<@Nullable PumpSlot> woken) {
    this.pump = pump;
    this.sleeper = sleeper;
    this.movedAt = now;
    this.woken = woken;
  }

  int pump(long now) {
    int moved = pump.pump();
    if (moved > 0) {
      movedAt = now;
    }
    return moved;
  }

  /// Only the thread that ends the sleep pushes the slot, so it is on the stack once.
  void wake() {
    if (asleep.get() && asleep.compareAndSet(true, false)) {
      do {
        nextWoken = woken.get();
      } while (!woken.compareAndSet(nextWoken, this));
    }
  }
}
