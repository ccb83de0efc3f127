package braid.guest;

import braid.port.Frame;
import braid.port.Memory;

/// Memory that a device can reach, for frames that lie elsewhere. A frame takes as many buffers as
/// it needs, which hang together until they are free again.
///
/// **Thread**: the port's worker.
final class BounceBuffers {
  /// No buffer.
  static final int NONE = -1;

  private static final int BYTES = 4096;
  private static final int COUNT = 64;

  /// The DMA memory that they take.
  static final long MEMORY_BYTES = (long) COUNT * BYTES;

  private final long base;
  private final int[] next = new int[COUNT];
  private int free;
  private int freeCount = COUNT;
  private int first = NONE;

  /// Lays them out in `memory`.
  BounceBuffers(DmaMemory memory) {
    base = memory.take(MEMORY_BYTES, BYTES).address();
    for (int i = 0; i < COUNT; i++) {
      next[i] = i + 1 < COUNT ? i + 1 : NONE;
    }
  }

  /// Copies header and frame into free buffers.
  ///
  /// @param address gets the native address of each part
  /// @param length  gets its bytes
  /// @return how many parts, -1 when there are too few buffers
  int copy(Frame frame, long[] address, int[] length) {
    int total = Frame.HEADER_BYTES + frame.length();
    int need = (total + BYTES - 1) / BYTES;
    if (need > freeCount) {
      return -1;
    }
    freeCount -= need;
    first = free;
    int last = free;
    for (int i = 0; i < need; i++) {
      address[i] = base + (long) free * BYTES;
      length[i] = Math.min(BYTES, total - i * BYTES);
      last = free;
      free = next[free];
    }
    next[last] = NONE;
    int at = spread(frame.base(), Frame.HEADER_BYTES + frame.headLength(), 0, address);
    for (int i = 0; i < frame.pieces(); i++) {
      at = spread(frame.pieceAddress(i), frame.pieceLength(i), at, address);
    }
    return need;
  }

  /// The first buffer of the last [#copy].
  int first() {
    return first;
  }

  /// Copies `length` bytes to position `at` of the buffers.
  private static int spread(long from, int length, int at, long[] address) {
    int done = 0;
    while (done < length) {
      int offset = (at + done) % BYTES;
      int part = Math.min(length - done, BYTES - offset);
      Memory.copy(from + done, address[(at + done) / BYTES] + offset, part);
      done += part;
    }
    return at + length;
  }

  /// The device has read them.
  ///
  /// @param buffer the first, or [#NONE]
  void free(int buffer) {
    int back = buffer;
    while (back != NONE) {
      int following = next[back];
      next[back] = free;
      free = back;
      freeCount++;
      back = following;
    }
  }
}
