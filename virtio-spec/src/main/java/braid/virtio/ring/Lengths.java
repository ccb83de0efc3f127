package braid.virtio.ring;

import java.util.Objects;

/// Checks the lengths that a caller wants written into a ring. The peer reads them as unsigned, so
/// a negative one would let it access up to 4 GiB.
final class Lengths {
  private Lengths() {}

  /// Throws [IndexOutOfBoundsException] if `bytes` is negative.
  static void check(int bytes) {
    if (bytes < 0) {
      throw new IndexOutOfBoundsException("a buffer cannot have " + bytes + " bytes");
    }
  }

  /// Checks the arguments of [DriverQueue#add(long[], int[], int, int, int)] before any descriptor
  /// is written.
  static void checkChain(long[] address, int[] length, int readable, int writing) {
    Objects.checkFromIndexSize(readable, writing, Math.min(address.length, length.length));
    for (int i = 0; i < readable + writing; i++) {
      check(length[i]);
    }
  }
}
