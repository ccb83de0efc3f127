package braid.host;

import braid.kernel.Mapping;
import braid.port.Clock;
import braid.port.Frame;
import braid.port.PortCounters;
import braid.port.Worker;
import braid.port.hold.DelayedReceiver;
import braid.port.hold.HoldLimit;
import braid.virtio.ring.DeviceQueue;
import org.jspecify.annotations.Nullable;

/// The way into the guest: frames go into the receive queue, wait for buffers in a short queue, or
/// are dropped and counted.
///
/// A large frame may need forty buffers when there are only thirty. Dropping it would cost TCP a
/// retransmission each time the guest is a little late; so it waits, [#room] is 0 meanwhile, and
/// the cable stops taking more. After [#HELD_NANOS] it is dropped: a guest that has stopped must
/// not hold other guests' frames. A frame that waits for an IOTLB update is dropped after
/// [#MISSED_NANOS]. While the queue is paused ([#pause], [#suspend]) frames wait in the same way,
/// until it is given up ([#stop]). Beyond the [HoldLimit] they wait as copies.
///
/// **Thread**: the worker's.
final class ReceivePath implements QueuePath {
  /// How long a frame waits for receive buffers before it is dropped.
  static final long HELD_NANOS = 100_000_000;

  /// How long it waits for an IOTLB update.
  static final long MISSED_NANOS = DelayedReceiver.DELAY_NANOS_MAX;

  private static final int HELD_MAX = 128;

  /// Result for a frame whose own memory is gone: the worker holds it from now on.
  private static final int LOST = -1;

  private final Clock clock;
  private final PortCounters counters;
  private final Drops drops;
  private final VhostNetDevice device;
  private final ReceiveFilter filter;
  private final Runnable miss;
  private final HoldLimit limit;
  private ReceiveBacklog held = new ReceiveBacklog(HELD_MAX);
  private @Nullable GuestReceiveQueue queue;
  private boolean enabled;
  private int mtu = Frame.BYTES_MAX;
  private long offloads = ControlCommands.ALL_OFFLOADS;
  private boolean paused;

  /// The queue that is to go on where it was, and is not to be touched until then.
  private @Nullable GuestReceiveQueue suspended;

  /// The oldest frame waits for a translation, not for a buffer.
  private boolean missed;

  /// Until this time frames were not waiting for the guest: the queue was paused, or a translation
  /// was missing.
  private long excused;

  private int lastResult = GuestReceiveQueue.DONE;

  /// The rest of the oldest frame can be given at once.
  private boolean more;

  /// The last frames that were sent did not have to wait.
  private boolean takenAtOnce;

  /// @param device the guest's
  /// @param miss   run when a translation is wanted
  ReceivePath(
      Clock clock, PortCounters counters, Drops drops, VhostNetDevice device, Runnable miss) {
    this.clock = clock;
    this.counters = counters;
    this.drops = drops;
    this.device = device;
    this.filter = device.filter();
    this.miss = miss;
    this.limit = HoldLimit.ofReceiver(device.pool().copies());
  }

  @Override
  public void start(DeviceQueue started, long features) {
    start(new GuestReceiveQueue(started, features, device, clock));
  }

  private void start(GuestReceiveQueue started) {
    started.mtu(mtu);
    started.offloads(offloads & device.allowedOffloads());
    queue = started;
    suspended = null;
    paused = false;
    excused = clock.nanos();
    lastResult = GuestReceiveQueue.DONE;
  }

  /// Waiting frames are dropped.
  @Override
  public void stop() {
    letGo();
    paused = false;
    dropHeld();
  }

  /// Waiting frames are dropped; a suspended queue may still go on later.
  @Override
  public void giveUp() {
    paused = false;
    if (suspended != null) {
      suspended.forget();
    }
    dropHeld();
  }

  private void dropHeld() {
    while (held.count() > 0) {
      drops.linkDown.add(1);
      held.remove().release();
    }
  }

  /// The largest packet that the guest takes; for one that negotiated MTU.
  void mtu(int bytes) {
    mtu = bytes;
    if (queue != null) {
      queue.mtu(bytes);
    }
  }

  /// Which of the negotiated offloads the guest takes from now on.
  void offloads(long on) {
    offloads = on;
    applyOffloads();
  }

  /// Uses the offloads that both the guest and the device allow now.
  void applyOffloads() {
    if (queue != null) {
      queue.offloads(offloads & device.allowedOffloads());
    }
  }

  /// Gives away the frames that wait.
  ReceiveBacklog give() {
    ReceiveBacklog given = held;
    held = new ReceiveBacklog(HELD_MAX);
    return given;
  }

  /// Takes what [#give] gave on another worker.
  void take(ReceiveBacklog given) {
    held = given;
  }

  /// Frames that come meanwhile wait.
  @Override
  public void pause() {
    letGo();
    paused = true;
  }

  @Override
  public void suspend() {
    if (queue != null) {
      suspended = queue;
      queue = null;
      enabled = false;
      paused = true;
      more = false;
    }
  }

  @Override
  public void resume() {
    if (suspended != null) {
      start(suspended);
    }
  }

  @Override
  public void letGo() {
    more = false;
    if (queue != null) {
      queue.forget();
    }
    queue = null;
    suspended = null;
    enabled = false;
  }

  /// Whether frames may be given to the guest.
  void enable(boolean on) {
    enabled = on && queue != null;
  }

  /// [GuestReceiveQueue#BROKEN] when the guest broke the ring.
  int lastResult() {
    return lastResult;
  }

  /// Takes frames; see [braid.port.Port#send].
  ///
  /// @return how many the guest has or gets: neither unwanted nor dropped
  int send(Frame[] frames, int count) {
    GuestReceiveQueue to = queue;
    int i = 0;
    int sent = 0;
    long bytes = 0;
    try {
      int unwanted = filter.sift(frames, count);
      Frame.release(frames, 0, unwanted);
      i = unwanted;
      if (to != null && enabled && held.count() == 0 && !to.effort().much()) {
        int done;
        do {
          done = enqueue(to, frames, i, count);
          bytes += done > 0 ? to.bytes() : 0;
          Frame.release(frames, i, i + done);
          i += done;
        } while (done > 0 && i < count);
        sent = i - unwanted;
      }
      for (; i < count; i++) {
        Frame frame = frames[i];
        int length = frame.length();
        if (give(frame)) {
          sent++;
          bytes += length;
        }
      }
    } finally {
      // Some are left only when the guest's memory is gone: the frames belong to others.
      for (; i < count; i++) {
        if (frames[i].held()) {
          frames[i].release();
        }
      }
      if (sent > 0) {
        counters.txFrames.add(sent);
        counters.txBytes.add(bytes);
      }
    }
    takenAtOnce = sent > 0 && held.count() == 0;
    return sent;
  }

  /// Copies as many frames into the guest as are nothing special.
  private static int enqueue(GuestReceiveQueue to, Frame[] frames, int from, int count) {
    try {
      return to.enqueue(frames, from, count);
    } catch (InternalError fault) {
      Worker.lost(fault, null);
      return 0;
    }
  }

  /// Copies a frame into the guest. A fault in its sender's memory costs only that frame and is not
  /// thrown: frames of other senders wait behind it.
  private int enqueue(GuestReceiveQueue to, Frame frame) {
    try {
      return to.enqueue(frame);
    } catch (InternalError fault) {
      return enqueueAgain(to, frame, fault);
    }
  }

  private int enqueueAgain(GuestReceiveQueue to, Frame frame, InternalError fault) {
    for (int i = 0; i < frame.pieces(); i++) {
      if (!Mapping.readable(frame.pieceAddress(i), frame.pieceLength(i))) {
        to.forget();
        drops.memoryLost.add(1);
        Worker.lost(fault, frame);
        return LOST;
      }
    }
    // Either the page is back, or it is the guest's own memory and this throws again.
    int result = to.enqueue(frame);
    Worker.lost(fault, null);
    return result;
  }

  /// Gives one frame to the guest, keeps it, or drops it.
  ///
  /// @return false when it was dropped
  private boolean give(Frame frame) {
    GuestReceiveQueue to = queue;
    if (paused) {
      return hold(frame);
    }
    if (to == null || !enabled) {
      drops.linkDown.add(1);
      frame.release();
      return false;
    }
    if (held.count() > 0 || to.effort().much()) {
      return hold(frame);
    }
    int result = enqueue(to, frame);
    if (result == GuestReceiveQueue.DONE) {
      frame.release();
      return true;
    }
    if (result == LOST) {
      return false;
    }
    more = result == GuestReceiveQueue.MORE;
    if (more || result == GuestReceiveQueue.NO_BUFFER || result == GuestReceiveQueue.MISS) {
      missed = result == GuestReceiveQueue.MISS;
      if (missed) {
        miss.run();
      }
      return hold(frame);
    }
    refused(result);
    frame.release();
    return false;
  }

  private void refused(int result) {
    switch (result) {
      case GuestReceiveQueue.TOO_LARGE -> drops.bufferTooSmall.add(1);
      case GuestReceiveQueue.EXCEEDS_MTU -> drops.exceedsMtu.add(1);
      case GuestReceiveQueue.BAD_OFFLOAD -> drops.offload.add(1);
      default -> {
        drops.linkDown.add(1);
        lastResult = result;
        enabled = false;
      }
    }
  }

  private boolean hold(Frame frame) {
    if (held.add(frame, clock.nanos())) {
      return true;
    }
    drops.noBuffer.add(1);
    frame.release();
    return false;
  }

  /// Tries the frames that wait, oldest first.
  private void giveHeld(GuestReceiveQueue to) {
    while (held.count() > 0 && enabled && !to.effort().much()) {
      int result = enqueue(to, held.oldest());
      if (missed && result != GuestReceiveQueue.MISS) {
        missed = false;
        excused = clock.nanos();
      }
      if (result == LOST) {
        held.remove();
        continue;
      }
      more = result == GuestReceiveQueue.MORE;
      if (more) {
        held.since(clock.nanos());
        return;
      }
      if (result == GuestReceiveQueue.NO_BUFFER || result == GuestReceiveQueue.MISS) {
        missed = result == GuestReceiveQueue.MISS;
        if (missed) {
          miss.run();
        }
        if (clock.nanos() < patience()) {
          return;
        }
        to.forget();
        drops.noBuffer.add(1);
      } else if (result != GuestReceiveQueue.DONE) {
        refused(result);
      }
      held.remove().release();
    }
  }

  /// When the oldest frame is dropped if it still waits.
  private long patience() {
    return Math.max(held.since(), excused) + (missed ? MISSED_NANOS : HELD_NANOS);
  }

  /// How many frames can be given now; tries those that wait first.
  int room() {
    GuestReceiveQueue to = queue;
    if (paused) {
      return 0;
    }
    if (to == null || !enabled) {
      // No guest is there: frames are dropped and counted, not kept for the next one.
      dropHeld();
      return HELD_MAX;
    }
    to.effort().settle();
    if (to.effort().resting()) {
      return 0;
    }
    if (held.count() > 0) {
      giveHeld(to);
      if (held.count() > 0) {
        return 0;
      }
    }
    return Math.min(to.longChains() ? 1 : HELD_MAX, to.queue().available());
  }

  /// Applies the limit to the waiting frames; at the end of each batch.
  void enforceLimit() {
    if (!held.holdsShared() && !limit.lagging()) {
      return;
    }
    long now = clock.nanos();
    long delay = held.count() == 0 ? 0 : now - held.beganAt();
    boolean lagging = limit.update(held.count(), delay, takenAtOnce, now);
    takenAtOnce = false;
    if (!lagging || !held.holdsShared()) {
      return;
    }
    drops.noBuffer.add(held.unshare(limit));
    GuestReceiveQueue to = queue != null ? queue : suspended;
    if (to != null && held.count() > 0) {
      to.continueIn(held.oldest());
    } else if (to != null) {
      to.forget();
    }
  }

  /// Whether it cannot take frames because it waits for the front-end.
  boolean delayed() {
    return paused || (missed && held.count() > 0);
  }

  /// How many frames wait.
  int pending() {
    return held.count();
  }

  /// Frames wait, as a rule for buffers.
  boolean stuck() {
    return held.count() > 0;
  }

  /// Before the worker sleeps: when there is no room, the guest must kick when it adds buffers.
  ///
  /// @return true when it did so already
  boolean arm() {
    GuestReceiveQueue to = queue;
    if (to == null || !enabled) {
      return false;
    }
    to.effort().settle();
    boolean resting = to.effort().resting();
    if (held.count() > 0) {
      return !resting && (more || to.queue().armForMore());
    }
    if (to.queue().available() == 0) {
      // The cable checks for room after this, and a rest may be over by then.
      to.queue().arm();
    }
    return false;
  }

  /// When to copy, retry or drop a frame that still waits.
  long deadline() {
    return held.holdsShared() ? Math.min(retryAt(), limit.deadline(held.beganAt())) : retryAt();
  }

  private long retryAt() {
    long restsUntil = queue != null && enabled ? queue.effort().deadline() : Long.MAX_VALUE;
    if (restsUntil != Long.MAX_VALUE) {
      return restsUntil;
    }
    if (paused || held.count() == 0) {
      return Long.MAX_VALUE;
    }
    return more ? clock.nanos() : patience();
  }
}
