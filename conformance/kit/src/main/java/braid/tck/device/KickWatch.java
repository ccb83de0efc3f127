package braid.tck.device;

import org.jspecify.annotations.Nullable;

/// Looks at when a driver notifies its device of what it offers in one queue.
final class KickWatch {
  /// When the device turns notifications off, one may be unread and another already decided.
  private static final int IN_FLIGHT = 2;

  private final Watch watch;
  private final int index;
  private @Nullable DeviceRing known;
  private boolean quiet;

  /// The driver's position when the device last asked for a notification, or last looked.
  private int position;

  private boolean due;
  private long dueSince;
  private int quietOffers;
  private int quietKicks;

  /// A notification was missed. The queue is polled from then on, so that no other test fails.
  private boolean missed;

  KickWatch(Watch watch, int index) {
    this.watch = watch;
    this.index = index;
  }

  /// Starts anew, because a notification may have been lost or may come from the front-end.
  void restart() {
    known = null;
    due = false;
  }

  /// The driver has offered a buffer, and the notification for it has not come yet.
  boolean due() {
    return due;
  }

  /// Called again and again while the queue runs.
  ///
  /// @param kicked   the driver has notified since the last time
  /// @param receives the device leaves offered buffers in this ring until it has frames for them
  /// @return the ring has to be looked at, though nobody notified
  boolean look(DeviceRing ring, boolean kicked, boolean receives, Conduct conduct) {
    boolean hushed = conduct.quiet;
    if (ring != known || hushed != quiet) {
      boolean changed = hushed != quiet;
      known = ring;
      quiet = hushed;
      quietOffers = 0;
      quietKicks = 0;
      ask(ring, receives);
      return changed || conduct.judges;
    }
    if (quiet) {
      unwanted(ring, kicked);
      return true;
    }
    if (missed) {
      return true;
    }
    boolean offered = receives ? ring.offered() != position : ring.waiting();
    if (kicked) {
      if (offered && (ring.onlyEventIndex || !ring.eventIndex)) {
        watch.see(shall(ring), true, () -> "");
      }
      ask(ring, receives);
      return false;
    }
    long now = System.nanoTime();
    dueSince = due ? dueSince : now;
    due = offered;
    if (!due || now - dueSince <= conduct.kickMillis * 1_000_000) {
      return false;
    }
    watch.see(
        shall(ring),
        false,
        () ->
            "%s: buffers were offered up to position %d, and no notification came in %d ms"
                .formatted(
                    receives ? "receive queue " + index : "queue " + index,
                    ring.offered(),
                    conduct.kickMillis));
    due = false;
    missed = conduct.judges;
    return true;
  }

  private void ask(DeviceRing ring, boolean receives) {
    due = false;
    position = ring.offered();
    if (quiet || !receives) {
      ring.wantKicks(!quiet);
      return;
    }
    ring.wantKickAt(position);
    // A driver that has moved on meanwhile may have read the request before this one.
    if (ring.offered() != position) {
      restart();
    }
  }

  private void unwanted(DeviceRing ring, boolean kicked) {
    int now = ring.offered();
    if (kicked && ++quietKicks > IN_FLIGHT) {
      watch.see(
          needNot(ring),
          false,
          () -> "queue " + index + " was notified while the device suppressed notifications");
    } else if (now != position && ++quietOffers > quietKicks + IN_FLIGHT) {
      watch.see(needNot(ring), true, () -> "");
    }
    position = now;
  }

  private static DriverRule shall(DeviceRing ring) {
    return switch (ring) {
      case PackedDeviceRing _ -> DriverRule.WITH_PACKED_RINGS_IT_NOTIFIES_WHEN_IT_SHALL;
      case SplitDeviceRing split ->
          split.eventIndex
              ? DriverRule.WITH_EVENT_IDX_IT_NOTIFIES_AT_THE_INDEX
              : DriverRule.IT_NOTIFIES_WHEN_IT_SHALL;
    };
  }

  private static DriverRule needNot(DeviceRing ring) {
    return switch (ring) {
      case PackedDeviceRing _ -> DriverRule.WITH_PACKED_RINGS_IT_DOES_NOT_NOTIFY_WHEN_IT_NEED_NOT;
      case SplitDeviceRing split ->
          split.eventIndex
              ? DriverRule.WITH_EVENT_IDX_IT_DOES_NOT_NOTIFY_BEFORE
              : DriverRule.IT_DOES_NOT_NOTIFY_WHEN_IT_NEED_NOT;
    };
  }
}
