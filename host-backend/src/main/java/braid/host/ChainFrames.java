package braid.host;

import braid.port.Frame;
import braid.port.Memory;
import braid.virtio.ring.Chain;
import org.jspecify.annotations.Nullable;

/// Turns chains of any number of pieces into frames, for [GuestTransmitQueue]. **Thread**: the
/// worker's.
final class ChainFrames {
  private static final int HEADER = Frame.HEADER_BYTES;
  private static final int PAGE_BITS = 12;

  private ChainFrames() {}

  /// In how many pages the chain lies, as far as it jumps between them.
  static int pages(Chain chain) {
    int pages = 0;
    long last = -1;
    for (int i = 0; i < chain.pieces(); i++) {
      long page = chain.address(i) >>> PAGE_BITS;
      pages += page == last ? 0 : 1;
      last = page;
    }
    return pages;
  }

  /// Makes the chain's bytes those of a frame: the first are copied, the rest stays where it is or
  /// goes into `buffer`.
  ///
  /// @param header bytes before the frame; those beyond [Frame#HEADER_BYTES] mean nothing and are
  ///               copied to before the frame's own memory; a legacy header leaves num_buffers void
  /// @param bytes  of header and frame, all that the chain has for the device to read
  static void fill(Chain chain, Frame frame, int header, int bytes, @Nullable GatherBuffer buffer) {
    int copied = Math.min(bytes, header + Frame.HEAD_BYTES);
    int more = header - HEADER;
    long to = frame.base() - more;
    int first = chain.length(0);
    int i = 0;
    int used = copied;
    if (first >= copied) {
      Memory.copy(chain.address(0), to, copied);
    } else {
      // The header and the head come in several descriptors.
      int done = 0;
      while (true) {
        used = Math.min(copied - done, chain.length(i));
        Memory.copy(chain.address(i), to + done, used);
        done += used;
        if (done == copied) {
          break;
        }
        i++;
      }
    }
    if (more != 0) {
      // Both overlap.
      int last = Memory.getInt(to + 8);
      Memory.putLong(to + more, Memory.getLong(to));
      Memory.putInt(to + more + 8, last);
    }
    frame.headLength(copied - header);
    if (bytes == copied) {
      return;
    }
    if (buffer != null) {
      gather(chain, i, used, buffer.address());
      frame.addPiece(buffer.address(), bytes - copied);
      return;
    }
    int left = chain.length(i) - used;
    if (left > 0) {
      frame.addPiece(chain.address(i) + used, left);
    }
    for (i++; i < chain.pieces(); i++) {
      frame.addPiece(chain.address(i), chain.length(i));
    }
  }

  /// Copies the chain from byte `used` of piece `piece` on.
  private static void gather(Chain chain, int piece, int used, long to) {
    long at = to;
    int skip = used;
    for (int i = piece; i < chain.pieces(); i++) {
      Memory.copy(chain.address(i) + skip, at, chain.length(i) - skip);
      at += chain.length(i) - skip;
      skip = 0;
    }
  }
}
