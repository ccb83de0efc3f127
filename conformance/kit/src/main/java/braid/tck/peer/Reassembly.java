package braid.tck.peer;

import braid.tck.wire.TestFrames;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/// Joins the fragments of one IPv4 packet at a time, in any order. One thread.
final class Reassembly {
  private static final int MORE_FRAGMENTS = 0x2000;
  private static final int OFFSET = 0x1fff;
  private static final int HEADERS = TestFrames.TRANSPORT;

  private final byte[] whole = new byte[TestFrames.ETHERNET + 65_535];
  private final BitSet present = new BitSet();
  private int identification = -1;
  private int end;

  /// Takes a frame of IPv4 without options.
  ///
  /// @return the frame itself if it is no fragment, the whole packet if it completes one, or null
  byte @Nullable [] add(byte[] frame) {
    ByteBuffer in = ByteBuffer.wrap(frame);
    int field = in.getChar(20);
    if ((field & (MORE_FRAGMENTS | OFFSET)) == 0) {
      return frame;
    }
    int at = HEADERS + 8 * (field & OFFSET);
    int bytes = Ipv4Frames.end(frame) - HEADERS;
    if (bytes <= 0 || HEADERS + bytes > frame.length || at + bytes > whole.length) {
      return null;
    }
    if (in.getChar(18) != identification) {
      identification = in.getChar(18);
      present.clear();
      end = 0;
    }
    System.arraycopy(frame, HEADERS, whole, at, bytes);
    present.set(at, at + bytes);
    if ((field & MORE_FRAGMENTS) == 0) {
      end = at + bytes;
    }
    if (present.nextClearBit(HEADERS) != end) {
      return null;
    }
    identification = -1;
    ByteBuffer out = ByteBuffer.wrap(whole).put(frame, 0, HEADERS);
    out.putShort(16, (short) (end - TestFrames.ETHERNET)).putShort(20, (short) 0);
    out.putShort(24, (short) 0).putShort(24, (short) ~Ipv4Frames.headerSum(whole));
    return Arrays.copyOf(whole, end);
  }
}
