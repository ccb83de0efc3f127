package braid.fabric;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

/// Lends the bytes of a [ByteRing] to Netty where they lie, so that the cipher reads them without a
/// copy. Their place is the putting thread's again only when Netty has released them.
///
/// **Thread**: the ring's taking thread.
final class RingLoan {
  private final ByteRing ring;

  /// All of the ring's memory. We hold one reference, and Netty another while it has a loan.
  private final ByteBuf view;

  private int lent;

  RingLoan(ByteRing ring) {
    this.ring = ring;
    this.view = Unpooled.wrappedBuffer(ring.memory().asByteBuffer());
  }

  /// The next bytes; one loan at a time.
  ///
  /// @param bytes 1 to [ByteRing#contiguousReadable]
  /// @return to be released by who gets it
  ByteBuf lend(int bytes) {
    assert lent == 0 : "the last loan is not settled";
    lent = bytes;
    return view.retainedSlice(ring.takeOffset(), bytes);
  }

  /// Consumes the bytes of the last loan, if they have been released.
  ///
  /// @return false when they are still out
  boolean settle() {
    if (view.refCnt() > 1) {
      return false;
    }
    if (lent > 0) {
      ring.consume(lent);
      lent = 0;
    }
    return true;
  }
}
