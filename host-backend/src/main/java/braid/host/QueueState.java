package braid.host;

import braid.host.memory.GuestAddresses;
import braid.host.memory.RingMemory;
import braid.host.memory.RingPlace;
import braid.kernel.Fd;
import braid.kernel.uring.IoUring;
import braid.port.Counter;
import braid.port.Memory;
import braid.virtio.ProtocolException;
import braid.virtio.ring.DeviceQueue;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The state that every queue of a port has: its ring while it is started, whether it is enabled,
/// and how both sides notify each other.
///
/// **States.** *Stopped*: [#device] is null. *Started*. *Suspended*: the front-end has taken back
/// addresses of the ring itself; it is not touched until they are known again, and then goes on
/// with everything as it was. *Broken* by the guest: not touched until it is started again. A queue
/// that is stopped but comes back soon is *paused* ([#paused]); so is one that is suspended.
///
/// **Thread**: the worker's.
final class QueueState {
  private static final QueuePath NONE = new QueuePath() {};

  /// Its number, as the specification counts. That of the control queue rises when pairs are added.
  int index;

  /// Where its frames go; it is called when the queue changes.
  QueuePath path = NONE;

  /// Reports a broken ring.
  final EventFdNotifier error;

  /// The ring; null while the queue is stopped.
  @Nullable DeviceQueue device;

  /// SET_VRING_ENABLE, or that protocol features were not negotiated.
  boolean enabled;

  /// It stands still while its memory or settings change, and goes on soon.
  boolean paused;

  /// Since when.
  long pausedSince;

  /// It is started on another worker.
  boolean elsewhere;

  /// Notes what was passed on, if the guest transmits to it and something notes that.
  SentLedger.@Nullable Entry sent;

  /// The guest broke the ring: not to be touched until it is started again.
  boolean broken;

  private final IoUring ring;
  private final GuestPool pool;
  private final GuestAddresses addresses;

  /// Our notifications.
  private final EventFdNotifier notifier;

  private boolean suspended;

  /// Where the ring lies; also of one that is to be started as soon as that is known.
  private @Nullable RingPlace place;

  private @Nullable RingMemory memory;

  /// Notifications of the guest that woke us, and ours.
  private Counter kicks = new Counter("kicks");

  private Counter calls = new Counter("calls");

  /// Heap reserved for the ring.
  private long reserved;

  private IoUring.@Nullable Watch watch;

  QueueState(int index, IoUring ring, GuestPool pool, GuestAddresses addresses) {
    this.index = index;
    this.ring = ring;
    this.pool = pool;
    this.addresses = addresses;
    notifier = new EventFdNotifier(ring);
    error = new EventFdNotifier(ring);
  }

  /// Sets where notifications are counted: the guest's, and ours.
  void notifications(Counter guests, Counter ours) {
    kicks = guests;
    calls = ours;
  }

  /// Started, and may be touched.
  boolean live() {
    return device != null && !broken && !suspended;
  }

  /// The guest sees a working queue: live, or soon live again.
  boolean present() {
    return live() || paused;
  }

  /// Opens the ring of a queue that is stopped.
  ///
  /// @param name for messages
  /// @return null when a translation of the ring's own addresses is missing: it is requested
  /// @throws ProtocolException when the ring is not in the guest's memory
  /// @throws NoMemoryException when it does not fit into ours
  @Nullable DeviceQueue open(String name, QueueSetup setup) throws ProtocolException {
    RingPlace where = setup.place();
    place = where;
    if (!addresses.known(where)) {
      return null;
    }
    int size = where.size();
    long heap = (long) size * where.format().entryHeap;
    pool.reserve(heap, name + " of " + size + " entries");
    reserved = heap;
    RingMemory opened = RingMemory.of(addresses, where, null);
    memory = opened;
    DeviceQueue queue =
        where
            .format()
            .device(opened.ring(), setup.features(), addresses, setup.base(), pool.scratch());
    // After a crash, front-ends do not know where a packed ring stood.
    queue.markSkipped();
    device = queue;
    if (sent != null) {
      long ring = addresses.memory().identity() * 31 + where.descriptor() | 1;
      sent.start(ring, where.format(), queue, pool.first());
    }
    notifier.fd(setup.call());
    return queue;
  }

  /// Publishes what was done, and notifies the guest if it wants that.
  void publish() {
    DeviceQueue queue = device;
    if (queue == null || !live()) {
      return;
    }
    queue.publish();
    if (sent != null) {
      sent.shown(queue.base());
    }
    boolean call = queue.callNeeded();
    // A failed access throws here, not in the middle of the notifier's work with the worker's ring.
    Memory.settle();
    if (addresses.log().on() && memory != null) {
      memory.wrote(addresses.log());
    }
    if (call) {
      calls.add(1);
      notifier.ring();
    }
    notifier.retry();
  }

  /// Whether a call may wait for the next [#publish].
  boolean owesCall() {
    return notifier.pending();
  }

  /// Frames were taken and go on now.
  void passOn() {
    if (sent != null && device != null) {
      sent.taken(device.position());
    }
  }

  private void publishLast() {
    try {
      publish();
    } catch (InternalError _) {
      // The ring's memory is gone, so there is nothing to publish; it stops all the same.
    }
  }

  /// Before frames are looked for: kicks are not needed.
  void disarm() {
    if (device != null && live()) {
      device.disarm();
    }
  }

  /// The front-end took a range of addresses back. If the ring uses some of them, it is not touched
  /// until [#resume], and the missing translations are requested: front-ends send none unasked.
  ///
  /// @return true when it was live until now
  boolean suspend(long first, long last) {
    boolean there = device != null && place != null && place.overlaps(first, last);
    if (device == null || !there || suspended) {
      return false;
    }
    boolean before = live();
    publishLast();
    device.suspend();
    suspended = true;
    ask();
    return before;
  }

  /// Requests the translations that the ring needs and does not have.
  ///
  /// @return false when some are missing, or none are wanted
  boolean ask() {
    boolean wanted = place != null && !broken && (suspended || device == null);
    return wanted && addresses.known(Objects.requireNonNull(place));
  }

  /// Goes on where it was suspended, if all addresses of the ring are known.
  ///
  /// @return false when it was not suspended, or still is
  boolean resume() {
    DeviceQueue queue = device;
    RingMemory before = memory;
    if (queue == null || before == null || place == null || !ask()) {
      return false;
    }
    RingMemory now;
    try {
      now = RingMemory.of(addresses, place, before);
    } catch (ProtocolException _) {
      // The front-end moved it to addresses where it cannot be; it may move it again.
      return false;
    }
    memory = now;
    if (now != before) {
      before.close();
    }
    queue.resume(now.ring());
    suspended = false;
    paused = false;
    return true;
  }

  /// Exchanges the guest's notifications, if the queue is started.
  ///
  /// @param fd     eventfd, null for none
  /// @param action run when it was signalled, after the worker has woken up
  void watch(@Nullable Fd fd, Runnable action) {
    if (watch != null) {
      watch.close();
    }
    Runnable counted =
        () -> {
          kicks.add(1);
          action.run();
        };
    watch = fd == null || device == null ? null : ring.watch(fd, counted);
  }

  /// Started, and to be looked at by time because there is no kick eventfd.
  boolean polled() {
    return device != null && watch == null;
  }

  /// Exchanges the eventfd of our notifications.
  void call(@Nullable Fd fd) {
    if (device != null) {
      notifier.fd(fd);
      // Chains published before may not have been notified.
      notifier.ring();
    }
  }

  /// Stops the queue; whether it is enabled stays as it was. The ring is not used any more.
  ///
  /// @return position from which to go on, -1 when it was not started
  int close() {
    DeviceQueue queue = device;
    if (queue != null) {
      publishLast();
      if (sent != null) {
        // Frames that are still out may lie in the guest's pages: it must not get these back yet.
        sent.taken(queue.base());
      }
      if (watch != null) {
        watch.close();
        watch = null;
      }
      notifier.fd(null);
      paused = false;
    }
    device = null;
    place = null;
    broken = false;
    suspended = false;
    pool.free(reserved);
    reserved = 0;
    if (memory != null) {
      memory.close();
      memory = null;
    }
    return queue == null ? -1 : queue.base();
  }
}
