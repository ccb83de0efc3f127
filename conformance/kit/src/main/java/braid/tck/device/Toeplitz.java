package braid.tck.device;

/// The hash of receive-side scaling (VIRTIO 5.1.6.4.3), bit by bit.
final class Toeplitz {
  private Toeplitz() {}

  /// Hashes bytes `from` to `to`.
  static int hash(byte[] key, byte[] bytes, int from, int to) {
    int hash = 0;
    for (int bit = 0; bit < 8 * (to - from); bit++) {
      if ((bytes[from + bit / 8] >>> (7 - bit % 8) & 1) != 0) {
        hash ^= window(key, bit);
      }
    }
    return hash;
  }

  private static int window(byte[] key, int first) {
    int window = 0;
    for (int bit = first; bit < first + 32; bit++) {
      window = window << 1 | (key[bit / 8] >>> (7 - bit % 8) & 1);
    }
    return window;
  }
}
