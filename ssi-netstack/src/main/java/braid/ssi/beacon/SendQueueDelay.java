package braid.ssi.beacon;

import static braid.ssi.beacon.Schedule.NEVER;
import static braid.ssi.beacon.Schedule.SECOND;

import braid.ssi.silence.RecentMaximum;

/// Measures how long the monitor's frames wait in the host's send queue, one frame at a time. That
/// needs no reply, so it is known before a probe has passed all the queues on its way.
///
/// **Thread**: the worker. Nothing is allocated. Times are nanoseconds.
final class SendQueueDelay {
  private final BeaconSender sender;
  private final RecentMaximum delays = new RecentMaximum(SECOND / 2);

  /// The [BeaconSender#ticket] of the frame that is measured, and when it was first seen waiting.
  private long ticket = BeaconSender.LEFT;

  private long queuedAt = NEVER;

  SendQueueDelay(BeaconSender sender) {
    this.sender = sender;
  }

  /// Looks at the queue, once in each turn of the monitor.
  void follow(long now) {
    if (ticket != BeaconSender.LEFT && sender.hasLeft(ticket)) {
      delays.add(now - queuedAt, now);
      ticket = BeaconSender.LEFT;
    }
    if (ticket == BeaconSender.LEFT && !sender.hasLeft(sender.lastQueued())) {
      ticket = sender.lastQueued();
      queuedAt = now;
    }
  }

  /// The longest wait of the frames that have lately left. A queue that has hung adds none.
  long recent(long now) {
    return delays.get(now);
  }

  /// The same, or the time for which a frame has waited so far if that is longer.
  long longest(long now) {
    return Math.max(recent(now), ticket == BeaconSender.LEFT ? 0 : now - queuedAt);
  }
}
