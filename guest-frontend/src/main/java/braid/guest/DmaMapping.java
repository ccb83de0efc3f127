package braid.guest;

import braid.port.Frame;

/// Memory of others that devices may read in place: the pages of a guest, for instance.
///
/// @param address native, of its first byte
/// @param bytes   in all
/// @param iova    where devices see the first byte
public record DmaMapping(long address, long bytes, long iova) {
  /// The head or a piece of the frame lies there.
  boolean has(Frame frame) {
    if (contains(frame.base())) {
      return true;
    }
    for (int i = 0; i < frame.pieces(); i++) {
      if (contains(frame.pieceAddress(i))) {
        return true;
      }
    }
    return false;
  }

  private boolean contains(long at) {
    return at - address >= 0 && at - address < bytes;
  }
}
