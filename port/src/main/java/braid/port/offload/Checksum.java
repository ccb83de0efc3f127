package braid.port.offload;

import braid.port.Frame;
import braid.port.Memory;

/// The Internet checksum (RFC 1071) over native memory.
///
/// Sums are kept in the machine's little-endian order: a one's complement sum comes out right in
/// either order if it is stored as it was read.
public final class Checksum {
  private Checksum() {}

  /// The sum of `bytes` bytes at `address`, not folded, not complemented; at most 64 KiB at a time.
  /// The address is native and unchecked.
  public static long sum(long address, int bytes) {
    long sum = 0;
    int at = 0;
    for (; at + 8 <= bytes; at += 8) {
      long word = Memory.getLong(address + at);
      sum += (word & 0xffff_ffffL) + (word >>> 32);
    }
    for (; at + 2 <= bytes; at += 2) {
      sum += Memory.getShort(address + at) & 0xffff;
    }
    if (at < bytes) {
      sum += Memory.getByte(address + at) & 0xff;
    }
    return sum;
  }

  /// Folds a sum to 16 bits.
  public static int fold(long sum) {
    long folded = (sum & 0xffff_ffffL) + (sum >>> 32);
    folded = (folded & 0xffff) + (folded >>> 16);
    folded = (folded & 0xffff) + (folded >>> 16);
    folded = (folded & 0xffff) + (folded >>> 16);
    return (int) folded;
  }

  /// The checksum for `sum`: its complement, with all ones in place of zero. UDP reserves zero for
  /// "no checksum"; for TCP both are equal.
  public static short finish(long sum) {
    int complement = ~fold(sum) & 0xffff;
    return (short) (complement == 0 ? 0xffff : complement);
  }

  /// Finishes the checksum that the sender left to the device (VIRTIO 1.3, 5.1.6.2): the field
  /// holds the sum of the pseudo-header; everything from `start` to the end is added.
  ///
  /// @param start  offset of the first byte that counts, from the Ethernet header
  /// @param offset offset of the field from `start`
  /// @return false, and nothing changed, when an offset is negative or the field does not lie in
  ///     the frame's own head
  public static boolean complete(Frame frame, int start, int offset) {
    long field = (long) start + offset;
    if (start < 0 || offset < 0 || field + 2 > frame.headLength()) {
      return false;
    }
    Memory.putShort(frame.head() + field, finish(sum(frame, start)));
    return true;
  }

  /// The sum of all bytes of a frame from `start` on, not folded, not complemented.
  static long sum(Frame frame, int start) {
    int skip = Math.min(start, frame.headLength());
    long sum = sum(frame.head() + skip, frame.headLength() - skip);
    boolean odd = ((frame.headLength() - skip) & 1) != 0;
    int left = start - skip;
    for (int i = 0; i < frame.pieces(); i++) {
      skip = Math.min(left, frame.pieceLength(i));
      left -= skip;
      int length = frame.pieceLength(i) - skip;
      int part = fold(sum(frame.pieceAddress(i) + skip, length));
      sum += odd ? Short.reverseBytes((short) part) & 0xffff : part;
      odd ^= (length & 1) != 0;
    }
    return sum;
  }
}
