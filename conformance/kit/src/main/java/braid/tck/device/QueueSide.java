package braid.tck.device;

import braid.kernel.EventFd;
import braid.kernel.Fd;
import braid.kernel.socket.UnixSocket;
import braid.tck.wire.Libc;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What the front-end has told about a ring, and the ring itself once it runs.
final class QueueSide implements AutoCloseable {
  final int index;
  final KickWatch kicks;
  final StartWatch start;
  final RingEvents events = new RingEvents();
  int size = 256;
  long base;
  long descriptors;
  long used;
  long available;
  boolean addressed;
  boolean logsUsed;
  boolean enabled;
  boolean started;
  boolean polled;

  /// It ran and was stopped with the base 0, which a packed ring has after an odd number of laps.
  boolean stoppedAtZero;

  /// What was offered before has to be looked for once more.
  private boolean again;

  /// The last [#kicked] found a notification.
  boolean notified;

  /// The index of the used ring, without its wrap; for a packed ring, the buffers used.
  int completed;

  /// Ring entries that waited at the last look, in a receive queue or a stalled transmit queue.
  int backlog;

  /// The most receive buffers that were offered at a time.
  int mostBuffers;

  /// The size of the smallest receive buffer, or 0 before the first.
  int bufferBytes;

  /// Frames that took several receive buffers.
  int mergedFrames;

  /// A buffer that the device keeps while it uses later ones.
  DeviceRing.@Nullable Done kept;

  /// Transmit buffers whose frames have been sent, and which return only after the index wraps.
  final List<DeviceRing.Done> inFlight = new ArrayList<>();

  /// When the last of them was taken, by [ProbeTraffic#millis].
  long inFlightMillis;

  @Nullable DeviceRing ring;
  private @Nullable EventFd kick;
  private @Nullable Fd call;

  /// @param watch looks at how the driver uses it
  QueueSide(int index, Watch watch) {
    this.index = index;
    this.kicks = new KickWatch(watch, index);
    this.start = new StartWatch(this, watch);
  }

  private static @Nullable EventFd own(@Nullable Fd fd) {
    if (fd == null) {
      return null;
    }
    Breach.unless(fd.isEventFd(), "an eventfd expected, not " + fd.target());
    return EventFd.of(fd.duplicate());
  }

  /// SET_VRING_KICK; null for none: then the ring is looked at all the time.
  void kick(@Nullable Fd fd) {
    EventFd next = own(fd);
    closeKick();
    kick = next;
    kicks.restart();
    polled = next == null;
  }

  /// SET_VRING_CALL; null for none. A front-end without eventfds gives a pipe or a socket.
  void call(@Nullable Fd fd) {
    Breach.unless(
        fd == null
            || fd.isEventFd()
            || fd.target().startsWith("pipe:")
            || UnixSocket.isUnixStream(fd),
        "nothing to notify by");
    Fd next = fd == null ? null : fd.duplicate();
    if (call != null) {
      call.close();
    }
    call = next;
    // QEMU starts a ring with a provisional descriptor, and discards the signals on it. A driver
    // with EVENT_IDX asks for no second notification, so the first must be repeated.
    if (started) {
      notifyDriver();
    }
  }

  /// The driver has notified since the last time, or never does.
  boolean kicked() {
    EventFd from = kick;
    // A kick can overtake the messages before it, so it waits for the addresses.
    notified = addressed && from != null && from.drain() > 0;
    if (notified) {
      events.note("kick");
    }
    boolean now = polled || notified || again;
    again = false;
    started |= now && addressed;
    return now;
  }

  /// SET_VRING_KICK has come, and the ring does not run yet.
  boolean awaitsStart() {
    return !started && (kick != null || polled);
  }

  /// Returns whether a ring without addresses was kicked, or is to be polled.
  boolean takeEarlyKick() {
    return polled || (kick != null && kick.drain() > 0);
  }

  /// The ring runs, and its driver can be notified.
  boolean canNotify() {
    return started && call != null;
  }

  /// Notifies the driver. What is full says so already, and to write to it could block.
  void notifyDriver() {
    Fd to = call;
    if (to != null && Libc.writable(to)) {
      Libc.add(to, 1);
      events.note("interrupt");
    }
  }

  /// GET_VRING_BASE.
  long stop() {
    if (ring != null && !inFlight.isEmpty()) {
      ring.give(inFlight);
    }
    inFlight.clear();
    if (ring != null && kept != null) {
      ring.give(List.of(kept));
    }
    if (started) {
      events.note("stopped");
    }
    kept = null;
    mostBuffers = 0;
    bufferBytes = 0;
    long at = ring == null ? base : ring.base();
    stoppedAtZero = at == 0 && (ring != null || stoppedAtZero);
    started = false;
    ring = null;
    base = at;
    // Neither a late kick nor a look that is still due shall start it again.
    this.again = false;
    closeKick();
    polled = false;
    return at;
  }

  /// The ring's memory may have changed: finds it anew from the same position.
  void forget() {
    if (ring != null) {
      base = ring.base();
      ring = null;
      again = true;
    }
  }

  /// Has the ring looked at soon, without a notification.
  void again() {
    again = true;
  }

  private void closeKick() {
    if (kick != null) {
      kick.close();
      kick = null;
    }
  }

  @Override
  public void close() {
    ring = null;
    started = false;
    closeKick();
    if (call != null) {
      call.close();
      call = null;
    }
  }
}
