package braid.host;

import braid.host.memory.DirtyLog;
import braid.port.Frame;
import braid.port.Memory;
import braid.virtio.net.NetHeader;
import braid.virtio.ring.Burst;
import braid.virtio.ring.DeviceQueue;
import org.jspecify.annotations.Nullable;

/// Delivers many frames at a time to a guest's receive queue: those that fit, as they are, into a
/// buffer of one piece each, as nearly all do. The others are the business of [GuestReceiveQueue].
///
/// **Never**: allocation, system calls. **Thread**: the worker's.
final class PlainDelivery {
  private static final int HEADER = Frame.HEADER_BYTES;

  /// The last four bytes of a plain header; the others are 0.
  private static final int PLAIN_LAST = NetHeader.last(0, 1);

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
  /// copying a frame. So the first lines of all are touched before the first copy, and arrive at
  /// the same time.
  ///
  /// @param longest bytes of a frame without VLAN tags
  /// @return how many were delivered
  int enqueue(Frame[] frames, int from, int to, int longest) {
    Burst burst = pool.burst();
    int taken = queue.take(burst, to - from, true);
    int done = 0;
    try {
      touch(burst, taken, frames, from);
      done = writeHeaders(burst, taken, frames, from, longest);
      copy(burst, done, frames, from);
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
        CachePrefetch.write(at, bytes);
      }
    }
    touched = sum;
  }

  /// Writes the headers of the first frames that fit their buffers as they are, and notes their
  /// lengths in the burst.
  ///
  /// @return how many
  private int writeHeaders(Burst burst, int taken, Frame[] frames, int from, int longest) {
    long sum = 0;
    int i = 0;
    for (; i < taken; i++) {
      Frame frame = frames[from + i];
      int length = frame.length();
      if (before + length > burst.length(i) || length > longest) {
        break;
      }
      long first = 0;
      int last = PLAIN_LAST;
      if (!frame.hasPlainHeader()) {
        if (header.forGuest(frame) != VirtioHeader.Delivery.AS_IT_IS) {
          break;
        }
        first = Memory.getLong(frame.base());
        last = Memory.getInt(frame.base() + Long.BYTES);
      }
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
      burst.done(i, burst.head(i), before + length);
      sum += length;
    }
    bytes = sum;
    return i;
  }

  /// Copies the frames behind their headers. This is a loop of its own because the call of a copy
  /// makes the compiler keep all other values on the stack.
  private void copy(Burst burst, int count, Frame[] frames, int from) {
    for (int i = 0; i < count; i++) {
      Frame frame = frames[from + i];
      long to = burst.address(i) + before;
      Memory.copy(frame.head(), to, frame.headLength());
      if (frame.pieces() > 0) {
        copyPieces(frame, to + frame.headLength());
      }
    }
  }

  private static void copyPieces(Frame frame, long at) {
    long to = at;
    for (int k = 0; k < frame.pieces(); k++) {
      Memory.copy(frame.pieceAddress(k), to, frame.pieceLength(k));
      to += frame.pieceLength(k);
    }
  }
}
