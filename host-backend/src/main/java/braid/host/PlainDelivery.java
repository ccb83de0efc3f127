package braid.host;

import braid.host.memory.DirtyLog;
import braid.port.Frame;
import braid.port.Memory;
import braid.virtio.ring.Burst;
import braid.virtio.ring.DeviceQueue;
import org.jspecify.annotations.Nullable;

/// Delivers many frames at a time to a guest's receive queue: those that fit, as they are, into a
/// buffer of one piece each, as nearly all do. The others are the business of [GuestReceiveQueue].
///
/// **Never**: allocation, system calls. **Thread**: the worker's.
final class PlainDelivery {
  private static final int HEADER = Frame.HEADER_BYTES;
  private static final int MISFIT = -1;

  private final DeviceQueue queue;
  private final VirtioHeader header;

  /// Bytes before each frame.
  private final int before;

  private final @Nullable HashReport report;
  private final GuestPool pool;
  private final DirtyLog log;
  private long bytes;

  @SuppressWarnings({"unused", "FieldCanBeLocal"}) // so that the touching is not optimised away
  private long touched;

  /// @param report null when the guest wants none
  PlainDelivery(
      DeviceQueue queue,
      VirtioHeader header,
      @Nullable HashReport report,
      GuestPool pool,
      DirtyLog log) {
    this.queue = queue;
    this.header = header;
    this.before = header.bytes();
    this.report = report;
    this.pool = pool;
    this.log = log;
  }

  /// Delivers frames as long as each is one of these. The frames stay the caller's.
  ///
  /// The guest's buffers lie in another processor's cache, and fetching a line takes longer than
  /// copying a frame. So all lines that small frames cover are touched before the first copy, and
  /// arrive at the same time.
  ///
  /// @param longest bytes of a frame without VLAN tags
  /// @return how many were delivered
  int enqueue(Frame[] frames, int from, int to, int longest) {
    Burst burst = pool.burst();
    int taken = queue.take(burst, to - from, true);
    int done = 0;
    long sum = 0;
    try {
      touch(burst, taken, frames, from);
      while (done < taken) {
        int length = copied(frames[from + done], burst, done, longest);
        if (length == MISFIT) {
          break;
        }
        sum += length;
        done++;
      }
      Memory.settle();
    } catch (InternalError fault) {
      // One by one it shows whose memory is gone.
      done = 0;
      throw fault;
    } finally {
      queue.rewind(taken - done);
    }
    if (log.on()) {
      // All: the others were touched.
      for (int i = 0; i < taken; i++) {
        log.wrote(burst.address(i), burst.length(i));
      }
    }
    queue.complete(burst, done);
    bytes = sum;
    return done;
  }

  /// Bytes of the frames that the last call of [#enqueue] delivered.
  long bytes() {
    return bytes;
  }

  private void touch(Burst burst, int taken, Frame[] frames, int from) {
    long sum = 0;
    for (int i = 0; i < taken; i++) {
      long at = burst.address(i);
      int bytes = before + frames[from + i].length();
      // The header is often left as it is, so its line is only read.
      sum += Memory.getByte(at);
      if (burst.length(i) >= bytes) {
        Lines.write(at, bytes);
      }
    }
    touched = sum;
  }

  /// Copies a frame into buffer `i` of a burst.
  ///
  /// @return its length; [#MISFIT] when it does not fit as it is
  private int copied(Frame frame, Burst burst, int i, int longest) {
    int length = frame.length();
    if (before + length > burst.length(i) || length > longest) {
      return MISFIT;
    }
    if (!frame.hasPlainHeader() && header.forGuest(frame) != VirtioHeader.Delivery.AS_IT_IS) {
      return MISFIT;
    }
    long first = Memory.getLong(frame.base());
    int last = Memory.getInt(frame.base() + Long.BYTES);
    long to = burst.address(i);
    // Drivers leave the header of the frame before: not written, its line stays in both caches.
    if (Memory.getLong(to) != first) {
      Memory.putLong(to, first);
    }
    if (before < HEADER) {
      Memory.putShort(to + Long.BYTES, (short) last);
    } else if (Memory.getInt(to + Long.BYTES) != last) {
      Memory.putInt(to + Long.BYTES, last);
    }
    if (report != null) {
      Memory.putLong(to + HEADER, report.of(frame));
    }
    to += before;
    int own = frame.headLength();
    Memory.copy(frame.head(), to, own);
    if (own < length) {
      copyPieces(frame, to + own);
    }
    burst.done(i, burst.head(i), before + length);
    return length;
  }

  private static void copyPieces(Frame frame, long at) {
    long to = at;
    for (int k = 0; k < frame.pieces(); k++) {
      Memory.copy(frame.pieceAddress(k), to, frame.pieceLength(k));
      to += frame.pieceLength(k);
    }
  }
}
