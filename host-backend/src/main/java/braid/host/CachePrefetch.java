package braid.host;

import braid.port.Memory;

/// Touches the first two cache lines of a guest's buffers, so that those that lie in another
/// processor's cache are fetched at the same time, before they are copied.
///
/// The processor fetches the following lines by itself. Touching them too makes it slower.
final class CachePrefetch {
  private static final int LINE = 64;

  private CachePrefetch() {}

  /// Reads a byte of each of the two.
  ///
  /// @param bytes at least 1
  /// @return something of them, to be kept: otherwise nothing is read
  static int read(long at, int bytes) {
    return Memory.getByte(at) + Memory.getByte(at + Math.min(bytes - 1, LINE));
  }

  /// Writes to the second.
  ///
  /// @param bytes that will be overwritten anyway
  static void write(long at, int bytes) {
    if (bytes > LINE) {
      Memory.putByte(at + LINE, (byte) 0);
    }
  }
}
