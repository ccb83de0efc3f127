package braid.tck.hostile;

import braid.tck.report.Subject;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// Two well-behaved guests of one node: one sends numbered frames to the other, which checks each.
/// Lost, repeated and changed frames are counted, and the two go on.
///
/// A window bounds what is on its way, well below the buffers that the receiver has offered, so
/// that no frame is lost for lack of a buffer. It has a thread of its own; any thread may read the
/// figures.
final class CanaryPair implements AutoCloseable {
  private static final int WINDOW = 32;
  private static final int BYTES_MAX = 1400;
  private static final int FRAME = KitGuest.NET_HEADER_BYTES;
  private static final long PAUSE_NANOS = 100_000;

  /// A frame that has not come for so long is lost.
  private static final long LOST_NANOS = 10_000_000_000L;

  private final KitGuest from;
  private final KitGuest to;
  private final long fromMac;
  private final long toMac;
  private final Thread thread;
  private final AtomicLong sent = new AtomicLong();
  private final AtomicLong arrived = new AtomicLong();
  private final AtomicLong lost = new AtomicLong();
  private final AtomicLong wrong = new AtomicLong();
  private volatile @Nullable Throwable failure;
  private volatile boolean stop;
  private int inRing;

  /// Connects both and begins.
  ///
  /// @param fromMac address of the sender, as a number whose highest byte comes first
  CanaryPair(Subject sender, long fromMac, Subject receiver, long toMac) {
    this.from = KitGuest.ready(sender);
    try {
      this.to = KitGuest.ready(receiver);
    } catch (RuntimeException e) {
      from.close();
      throw e;
    }
    this.fromMac = fromMac;
    this.toMac = toMac;
    thread = Thread.ofPlatform().name("courier").start(this::run);
  }

  private void run() {
    try {
      while (!stop) {
        carry();
      }
    } catch (Throwable t) {
      failure = t;
    }
  }

  /// Sends a full window and waits until all of it has arrived.
  private void carry() {
    long goal = sent.get() + WINDOW;
    while (sent.get() < goal) {
      int slot = (int) (sent.get() & (GuestRing.SIZE - 1));
      int bytes = write(slot, sent.get());
      from.ring(KitGuest.TX)
          .desc(slot, KitGuest.guestAddress(KitGuest.txBuffer(slot)), bytes, 0, 0);
      from.ring(KitGuest.TX).offer(slot);
      sent.incrementAndGet();
      inRing++;
    }
    from.ring(KitGuest.TX).publish();
    from.kick(KitGuest.TX);
    long idle = System.nanoTime();
    while (arrived.get() + lost.get() < goal || inRing > 0) {
      if (take()) {
        idle = System.nanoTime();
      } else if (System.nanoTime() - idle > LOST_NANOS) {
        if (inRing > 0) {
          throw new IllegalStateException(
              inRing + " frames are not completed" + (from.link().endedNow() ? ": hung up" : ""));
        }
        lost.set(goal - arrived.get());
      } else {
        LockSupport.parkNanos(PAUSE_NANOS);
      }
    }
  }

  /// A frame of the kit ([KitGuest#frame]) from one of the two to the other.
  private int write(int slot, long number) {
    int bytes = from.frame(slot, number);
    MemorySegment buffer = from.memory().asSlice(KitGuest.txBuffer(slot), bytes);
    KitGuest.mac(buffer, FRAME, toMac);
    KitGuest.mac(buffer, FRAME + 6, fromMac);
    return bytes;
  }

  private boolean take() {
    boolean any = false;
    while (from.ring(KitGuest.TX).returned() > 0) {
      from.ring(KitGuest.TX).take();
      inRing--;
      any = true;
    }
    GuestRing rx = to.ring(KitGuest.RX);
    boolean refill = false;
    while (rx.returned() > 0) {
      long used = rx.take();
      int slot = (int) used;
      check(
          to.memory().asSlice(KitGuest.rxBuffer(slot), KitGuest.BUFFER_BYTES), (int) (used >>> 32));
      rx.offer(slot);
      refill = true;
    }
    if (refill) {
      rx.publish();
      to.kick(KitGuest.RX);
    }
    return any || refill;
  }

  private void check(MemorySegment buffer, int bytes) {
    if (bytes < FRAME + KitGuest.FRAME_BYTES
        || buffer.get(ValueLayout.JAVA_SHORT_UNALIGNED, FRAME + 12) != (short) 0xb588) {
      return; // of others: the node's own, or flooded
    }
    long number = buffer.get(ValueLayout.JAVA_LONG_UNALIGNED, FRAME + 16);
    long expected = arrived.get() + lost.get();
    boolean whole =
        bytes == FRAME + KitGuest.FRAME_BYTES + (int) (number % BYTES_MAX)
            && buffer.get(ValueLayout.JAVA_LONG_UNALIGNED, bytes - 8L) == ~number;
    if (!whole || number < expected || number >= sent.get()) {
      wrong.incrementAndGet();
      return;
    }
    lost.addAndGet(number - expected);
    arrived.incrementAndGet();
  }

  /// Frames sent so far.
  long sent() {
    return sent.get();
  }

  /// Frames that never came.
  long lost() {
    return lost.get();
  }

  /// Frames that came twice, late or changed.
  long wrong() {
    return wrong.get();
  }

  /// Why it stopped, null while it runs.
  @Nullable Throwable failure() {
    return failure;
  }

  /// Ends after the present window, and hangs up.
  @Override
  public void close() {
    stop = true;
    boolean interrupted = false;
    while (thread.isAlive()) {
      try {
        thread.join(100);
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    from.close();
    to.close();
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
