package braid.port;

import braid.port.wake.LostWakeUps;
import braid.port.wake.Sleeper;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The pumps of one worker, and which of them a turn visits.
///
/// | a pump is | when | and is visited |
/// |---|---|---|
/// | busy | it moved frames in the last millisecond | in each turn |
/// | quiet | otherwise | when no busy one moves; else in a twentieth of the time, within 1 ms |
/// | asleep | its [Sleeper] is idle, and it moved nothing for 10 ms | only by the [PumpSweep] |
///
/// A wake-up or its deadline makes a sleeping pump quiet again.
///
/// **Thread**: the worker's. Times are nanoseconds on its clock. Whatever a pump throws, each pump
/// stays either awake or armed.
final class PumpSchedule {
  private static final long QUIET_NANOS = 1_000_000;

  /// A pump sleeps only if its last frame and its deadline are both so far away.
  private static final long SLEEP_NANOS = 10_000_000;

  /// After a turn of the quiet pumps the busy ones have so many times as long for themselves, but
  /// [#LAP_NANOS] at most.
  private static final int BUSY_SHARE = 19;

  private static final long LAP_NANOS = 1_000_000;

  private final Clock source;
  private final long sleepAfterNanos;
  private final PumpSweep sweep;
  private final List<PumpSlot> awake = new ArrayList<>();

  /// Those of them that are not quiet.
  private final List<PumpSlot> busy = new ArrayList<>();

  /// The sleeping ones that have a deadline.
  private final Queue<PumpSlot> timed =
      new PriorityQueue<>(Comparator.comparingLong(slot -> slot.dueAt));

  private final AtomicReference<@Nullable PumpSlot> woken = new AtomicReference<>();

  /// When the quiet ones have their next turn, if the busy ones are busy all the time.
  private long lap;

  /// When it was last decided who is quiet or asleep.
  private long sorted;

  private long visits;

  /// @param source the present time, not that of the turn
  /// @param spinNanos each pump is polled at least so long after its last frame
  PumpSchedule(Clock source, long now, long spinNanos, LostWakeUps lost) {
    this.source = source;
    this.sleepAfterNanos = Math.max(SLEEP_NANOS, spinNanos);
    this.sweep = new PumpSweep(lost, now);
  }

  /// Adds a pump, which is awake at first.
  void add(Pump pump, @Nullable Sleeper sleeper, long now) {
    PumpSlot slot = new PumpSlot(pump, sleeper, now, woken);
    awake.add(slot);
    if (sleeper != null) {
      sleeper.onWork(slot::wake);
      sweep.slots.add(slot);
    }
  }

  /// Removes a pump, if it is there.
  void remove(Pump pump) {
    sweep.slots.forEach(slot -> slot.removed |= slot.pump.equals(pump));
    Stream.of(awake, busy, timed, sweep.slots)
        .forEach(slots -> slots.removeIf(slot -> slot.pump.equals(pump)));
  }

  /// How often it has visited a pump that was not busy, or armed any.
  long visits() {
    return visits;
  }

  /// Runs one turn, and returns how many frames moved.
  int pump(long now) {
    int moved = 0;
    int last = 0;
    for (int i = 0; i < busy.size(); i++) {
      int some = busy.get(i).pump(now);
      moved += some;
      last = some > 0 ? i : last;
    }
    if (moved == 0) {
      return pumpQuiet(now);
    }
    // And back, so that frames of either direction pass all cables before the system call.
    // A pump may remove others.
    for (int i = last - 1; i >= 0 && i < busy.size(); i--) {
      moved += busy.get(i).pump(now);
    }
    if (now - lap >= 0) {
      long began = source.nanos();
      moved += pumpQuiet(now);
      long ended = source.nanos();
      lap = ended + Math.min(LAP_NANOS, BUSY_SHARE * (ended - began));
    }
    return moved;
  }

  /// Gives the quiet ones their turn; now and then decides anew who is quiet or asleep.
  private int pumpQuiet(long now) {
    while (!timed.isEmpty() && timed.element().dueAt <= now) {
      PumpSlot due = timed.remove();
      due.dueAt = Long.MAX_VALUE;
      due.wake();
    }
    int moved = 0;
    // A pump that an earlier one wakes gets its frames in the same turn.
    for (int i = 0; i < awake.size() || admitWoken() > i; i++) {
      PumpSlot slot = awake.get(i);
      if (slot.quiet) {
        visits++;
        moved += slot.pump(now);
      }
    }
    if (now - sorted >= QUIET_NANOS) {
      sorted = now;
      sort(now);
      moved += sleepIdle(now);
    } else if (moved > 0) {
      sort(now);
    }
    if (now >= sweep.deadline()) {
      visits += sweep.step(now);
    }
    return moved;
  }

  /// Returns how many are awake afterwards.
  private int admitWoken() {
    PumpSlot slot = woken.get() == null ? null : woken.getAndSet(null);
    while (slot != null) {
      if (slot.dueAt != Long.MAX_VALUE) {
        timed.remove(slot);
        slot.dueAt = Long.MAX_VALUE;
      }
      if (!slot.removed) {
        awake.add(slot);
      }
      PumpSlot next = slot.nextWoken;
      slot.nextWoken = null;
      slot = next;
    }
    return awake.size();
  }

  private void sort(long now) {
    busy.clear();
    for (int i = 0; i < awake.size(); i++) {
      PumpSlot slot = awake.get(i);
      slot.quiet = now - slot.movedAt >= QUIET_NANOS;
      if (!slot.quiet) {
        busy.add(slot);
      }
    }
  }

  /// Returns how many frames moved in the last visits.
  private int sleepIdle(long now) {
    int moved = 0;
    for (int i = awake.size() - 1; i >= 0 && i < awake.size(); i--) {
      PumpSlot slot = awake.get(i);
      Sleeper sleeper = slot.sleeper;
      if (sleeper != null
          && now - slot.movedAt >= sleepAfterNanos
          && sleeper.idle()
          && slot.pump.deadline() > now + SLEEP_NANOS) {
        awake.remove(i);
        moved += sleep(slot, sleeper, now);
      }
    }
    return moved;
  }

  /// The pump counts as asleep before its last visit, so a wake-up during that visit is kept. The
  /// visit returns the buffers of frames that were released since the one before.
  private int sleep(PumpSlot slot, Sleeper sleeper, long now) {
    visits++;
    slot.sightings = 0;
    slot.asleep.set(true);
    boolean armed = false;
    try {
      int moved = slot.pump(now);
      if (moved == 0 && !slot.pump.arm() && sleeper.idle()) {
        slot.dueAt = slot.pump.deadline();
        if (slot.dueAt != Long.MAX_VALUE) {
          timed.add(slot);
        }
        armed = true;
      }
      return moved;
    } finally {
      if (!armed) {
        slot.wake();
      }
    }
  }

  /// Arms the pumps that are awake, and returns whether there is work after all.
  boolean arm() {
    boolean more = false;
    visits += awake.size();
    for (int i = 0; i < awake.size(); i++) {
      more |= awake.get(i).pump.arm();
    }
    return more || woken.get() != null;
  }

  /// When [#pump] must be called again even if nothing arrives; [Long#MAX_VALUE] for never.
  long deadline() {
    long soonest =
        Math.min(sweep.deadline(), timed.isEmpty() ? Long.MAX_VALUE : timed.element().dueAt);
    for (int i = 0; i < awake.size(); i++) {
      soonest = Math.min(soonest, awake.get(i).pump.deadline());
    }
    return soonest;
  }
}
