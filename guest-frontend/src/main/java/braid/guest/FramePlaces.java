package braid.guest;

import braid.port.Counter;
import braid.port.Frame;
import braid.port.Memory;
import braid.port.PortCounters;
import braid.port.Worker;
import java.util.List;

/// Tells a device where the frames lie that it is to send.
///
/// | header and head | pieces | |
/// |---|---|---|
/// | in our [DmaMemory] or [DmaMapping] | the same | all of it stays where it is |
/// | elsewhere, short | none, or as above | the first is copied to memory of its slot |
/// | | elsewhere | all of it is copied to [BounceBuffers] |
///
/// So of a guest's long frame the first bytes are copied, and the device reads the rest where the
/// guest wrote it.
///
/// **Thread**: the port's worker.
final class FramePlaces {
  /// There is no memory for the copy.
  static final int NOWHERE = -1;

  /// As much as a guest's frame has in memory of the node: its first bytes, and room for a tag.
  private static final int HEAD_BYTES = Frame.HEADER_BYTES + Frame.HEAD_BYTES + 4;

  private static final int HEAD_STRIDE = (HEAD_BYTES + 63) & -64;

  private final DmaMemory memory;
  private final BounceBuffers bounces;
  private final int[] bounceOf;
  private final long heads;
  private final Counter bounced;
  private final Counter copied;
  private final long[] addresses = new long[Frame.PIECES_MAX + 2];
  private final int[] lengths = new int[Frame.PIECES_MAX + 2];
  private DmaMapping[] lent = {};
  private long delta;
  private long head;

  /// Lays out what is copied in `memory`.
  ///
  /// @param slots most frames that the device has at a time
  FramePlaces(DmaMemory memory, int slots, PortCounters counters) {
    this.memory = memory;
    this.heads = memory.take((long) slots * HEAD_STRIDE, 64).address();
    this.bounces = new BounceBuffers(memory);
    this.bounceOf = new int[slots];
    for (int i = 0; i < slots; i++) {
      bounceOf[i] = BounceBuffers.NONE;
    }
    this.bounced = counters.counter("tx_bounced");
    this.copied = counters.counter("tx_copied_bytes");
  }

  /// The DMA memory that the constructor takes, without alignment.
  static long bytes(int slots) {
    return (long) slots * HEAD_STRIDE + BounceBuffers.MEMORY_BYTES;
  }

  /// @param deviceDelta what to add to a native address of our memory for the device
  void delta(long deviceDelta) {
    delta = deviceDelta;
  }

  /// Replaces what is lent to the device. Of the frames that it has none lies in what goes.
  void lend(List<DmaMapping> all) {
    lent = all.toArray(DmaMapping[]::new);
  }

  /// Finds or makes a place for a frame that the device can read.
  ///
  /// @param slot whose memory may be used; [#free] follows
  /// @return how many parts it has, [#NOWHERE] when there is no memory for a copy
  int describe(Frame frame, int slot) {
    int first = Frame.HEADER_BYTES + frame.headLength();
    head = frame.base();
    long at = reached(head, first);
    if ((at == 0 && first > HEAD_BYTES) || !pieces(frame)) {
      return bounce(frame, slot);
    }
    if (at == 0) {
      head = heads + (long) slot * HEAD_STRIDE;
      Memory.copy(frame.base(), head, first);
      copied.add(first);
      at = head + delta;
    }
    addresses[0] = at;
    lengths[0] = first;
    return frame.pieces() + 1;
  }

  /// The device can read all pieces where they are.
  private boolean pieces(Frame frame) {
    int count = frame.pieces();
    if (count >= DriverQueues.DIRECT_ENTRIES) {
      return false;
    }
    for (int i = 0; i < count; i++) {
      int length = frame.pieceLength(i);
      long at = reached(frame.pieceAddress(i), length);
      if (at == 0) {
        return false;
      }
      addresses[i + 1] = at;
      lengths[i + 1] = length;
    }
    return true;
  }

  /// Where the device sees memory; 0 when it does not.
  private long reached(long address, int length) {
    if (memory.contains(address, length)) {
      return address + delta;
    }
    for (DmaMapping each : lent) {
      long offset = address - each.address();
      if (offset >= 0 && offset + length <= each.bytes()) {
        return each.iova() + offset;
      }
    }
    return 0;
  }

  private int bounce(Frame frame, int slot) {
    int count = copied(frame);
    if (count < 0) {
      return NOWHERE;
    }
    bounced.add(1);
    copied.add(Frame.HEADER_BYTES + frame.length());
    bounceOf[slot] = bounces.first();
    head = addresses[0];
    for (int i = 0; i < count; i++) {
      addresses[i] += delta;
    }
    return count;
  }

  private int copied(Frame frame) {
    // What failed before is not this frame's.
    Memory.settle();
    try {
      int count = bounces.copy(frame, addresses, lengths);
      Memory.settle();
      return count;
    } catch (InternalError fault) {
      // A page of its sender is gone: only this frame is lost.
      bounces.free(bounces.first());
      Worker.lost(fault, null);
      return NOWHERE;
    }
  }

  /// The device's addresses of the parts that [#describe] found last.
  long[] addresses() {
    return addresses;
  }

  /// The native address of the first part, which begins with the header.
  long head() {
    return head;
  }

  /// The bytes of the parts.
  int[] lengths() {
    return lengths;
  }

  /// The device has read what the slot has.
  void free(int slot) {
    if (bounceOf[slot] != BounceBuffers.NONE) {
      bounces.free(bounceOf[slot]);
      bounceOf[slot] = BounceBuffers.NONE;
    }
  }
}
