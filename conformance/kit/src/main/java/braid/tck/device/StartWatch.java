package braid.tck.device;

/// Looks at how a front-end starts one ring, and starts it where no kick comes. Used with the
/// session's lock held.
///
/// Since QEMU 11.1 vhost-user starts a ring at SET_VRING_KICK, and the first kick is only
/// recommended. Before, that kick started it, so SET_VRING_KICK could come before the ring was
/// ready. To serve both kinds of front-end, the device leaves a ring without a kick alone until the
/// messages about it have ceased.
final class StartWatch {
  /// The part of the time for a missing notification after which no further message is expected.
  private static final int PAUSE_DIVISOR = 6;

  private final QueueSide queue;
  private final Watch watch;

  /// The time of the last message or look, by [ProbeTraffic#millis].
  private long sinceMillis;

  /// Buffers waited in the ring at the last look.
  private boolean waited;

  StartWatch(QueueSide queue, Watch watch) {
    this.queue = queue;
    this.watch = watch;
  }

  /// The front-end has sent a message about the ring.
  void told() {
    sinceMillis = ProbeTraffic.millis();
    waited = false;
  }

  /// The ring has just started.
  void started() {
    watch.see(DriverRule.A_RING_IS_SET_UP_BEFORE_IT_IS_STARTED, true, () -> "");
    if (queue.notified) {
      watch.see(DriverRule.A_RING_WITH_WAITING_BUFFERS_GETS_ITS_FIRST_KICK, true, () -> "");
    }
  }

  /// Called again and again while the ring is stopped.
  void look(BackEnd session) {
    long pauseMillis = session.conduct.kickMillis / PAUSE_DIVISOR;
    if (!queue.awaitsStart() || ProbeTraffic.millis() - sinceMillis < pauseMillis) {
      return;
    }
    sinceMillis = ProbeTraffic.millis();
    if (!queue.addressed) {
      if (queue.takeEarlyKick()) {
        watch.see(
            DriverRule.A_RING_IS_SET_UP_BEFORE_IT_IS_STARTED,
            false,
            () -> "ring " + queue.index + " was started without SET_VRING_ADDR");
      }
    } else if (queue.enabled && session.driverIsReady()) {
      boolean waits = session.places.open(queue).backlog() > 0;
      if (waits && waited) {
        watch.see(
            DriverRule.A_RING_WITH_WAITING_BUFFERS_GETS_ITS_FIRST_KICK,
            false,
            () ->
                "buffers waited in ring %d, and no kick came in %d ms"
                    .formatted(queue.index, pauseMillis));
        queue.again();
      }
      waited = waits;
    }
  }
}
