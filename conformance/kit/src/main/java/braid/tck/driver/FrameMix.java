package braid.tck.driver;

import braid.tck.wire.Bits;
import braid.tck.wire.Packet;
import braid.tck.wire.TestFrames;
import java.util.List;
import java.util.function.IntUnaryOperator;
import java.util.function.Predicate;

/// The frames of a queue's traffic. All kinds but the plain one belong to one TCP flow, because a
/// switch may reorder frames of different flows.
///
/// @param lengths gives the bytes of the frame with this number, from 60 to 1,514
/// @param kinds   are sent in turn
public record FrameMix(IntUnaryOperator lengths, List<Kind> kinds) {
  /// A kind of frame.
  public enum Kind {
    /// What [Ends] sends by itself.
    PLAIN,
    /// TCP with a complete checksum.
    TCP,
    /// TCP with NEEDS_CSUM, if the sender can send that.
    PARTIAL,
    /// TCP that is to be cut into three segments. The sender needs HOST_TSO4.
    LARGE
  }

  /// A frame on its way.
  ///
  /// @param completes checks the next packet that arrives, and says whether it was the last piece
  record Transfer(Packet packet, Predicate<Packet> completes) {
    static Transfer unchanged(byte[] frame) {
      return new Transfer(
          Packet.of(frame),
          came -> {
            Ends.same(frame, came.frame());
            return true;
          });
    }
  }

  /// Makes the frame with this number, which leaves the driver or comes to it.
  Transfer frame(Ends ends, boolean outward, int number) {
    int bytes = lengths.applyAsInt(number);
    Kind kind = kinds.get(number % kinds.size());
    if (kind == Kind.PLAIN) {
      return Transfer.unchanged(outward ? ends.outward(bytes) : ends.inward(bytes));
    }
    TrafficEndpoint from = outward ? ends.near() : ends.far();
    TrafficEndpoint to = outward ? ends.far() : ends.near();
    if (kind == Kind.LARGE) {
      // The length also tells the frames apart.
      LargeFrame large = new LargeFrame(LargeFrame.Kind.TCP4, to, from, 3000 + number % 1000);
      return new Transfer(
          large.packet(),
          piece -> {
            large.accept(piece, to::has);
            return large.missing() == 0;
          });
    }
    byte[] whole =
        TestFrames.tcp(to.mac(), from.mac(), bytes - TestFrames.TCP_HEADERS, ends.seed(), 0);
    boolean partial = kind == Kind.PARTIAL && from.has(Bits.CSUM);
    return new Transfer(
        partial ? LargeFrame.unfinished(whole) : Packet.of(whole),
        came -> {
          LargeFrame.sameOrPrepared(whole, came, to.has(Bits.GUEST_CSUM));
          return true;
        });
  }
}
