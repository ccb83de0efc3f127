package braid.port;

import braid.port.wake.LostWakeUps;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Looks at the sleeping pumps once a second, and wakes those whose wake-up was lost.
///
/// Work is visible before its wake-up arrives, so the sweep moves nothing and looks again. It
/// counts looks and not time, because the waker may have stood still together with the worker.
///
/// **Thread**: the worker's.
final class PumpSweep {
  private static final Logger LOG = LoggerFactory.getLogger(Worker.class);
  private static final long PERIOD_NANOS = 1_000_000_000;
  private static final long AGAIN_NANOS = 250_000_000;
  private static final int SIGHTINGS_MAX = 5;

  /// Most pumps in one step, so that the busy ones do not wait for all.
  private static final int STEP = 16;

  /// Those that can sleep.
  final List<PumpSlot> slots = new ArrayList<>();

  private final LostWakeUps lost;
  private long dueAt;
  private int next;
  private boolean suspicious;

  PumpSweep(LostWakeUps lost, long now) {
    this.lost = lost;
    this.dueAt = now;
  }

  long deadline() {
    return slots.isEmpty() ? Long.MAX_VALUE : dueAt;
  }

  /// Looks at the next few pumps, and returns how many. Call it from its [#deadline] on.
  int step(long now) {
    int visits = 0;
    while (visits < STEP && next < slots.size()) {
      PumpSlot slot = slots.get(next++);
      if (slot.asleep.get()) {
        visits++;
        check(slot, now);
      }
    }
    if (next >= slots.size()) {
      // Whole seconds are when the idle continuity checks wake the worker anyway.
      dueAt =
          suspicious ? now + AGAIN_NANOS : now - Math.floorMod(now, PERIOD_NANOS) + PERIOD_NANOS;
      next = 0;
      suspicious = false;
    }
    return visits;
  }

  private void check(PumpSlot slot, long now) {
    if (!slot.pump.arm() && slot.pump.deadline() > now) {
      slot.sightings = 0;
    } else if (++slot.sightings < SIGHTINGS_MAX) {
      suspicious = true;
    } else {
      report(slot);
      slot.wake();
    }
  }

  /// Logs only a pump's first loss, because a driver that does not kick can cause any number.
  private void report(PumpSlot slot) {
    lost.add();
    if (!slot.lostBefore) {
      slot.lostBefore = true;
      LOG.warn(
          "{}: lost wake-up: work waited for over a second. Either its driver sent no notification, or this is a fault of Braid; please report it",
          slot.sleeper);
    }
  }
}
