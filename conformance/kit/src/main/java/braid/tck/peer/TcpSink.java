package braid.tck.peer;

import braid.tck.wire.TestFrames;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// The other end of any TCP connection over IPv4 that a guest opens: it takes all data, throws it
/// away and says nothing. So a guest can be made to send large frames.
///
/// It keeps no state: each answer follows from the segment that it answers. On a path that loses
/// and reorders nothing that is enough.
final class TcpSink {
  private static final int SEQUENCE = 0x1000;
  private static final int FIN = 1;
  private static final int SYN = 2;
  private static final int RST = 4;
  private static final int ACK = 16;

  private TcpSink() {}

  /// The answer to a segment.
  ///
  /// @param frame of TCP over IPv4 without IP options, any length
  /// @return null when none is due
  static byte @Nullable [] answer(byte[] frame) {
    ByteBuffer in = ByteBuffer.wrap(frame);
    int start = TestFrames.TRANSPORT;
    int flags = frame[start + 13];
    int end = TestFrames.ETHERNET + Short.toUnsignedInt(in.getShort(16));
    // A frame to be cut is longer than the field can say.
    int data =
        Math.max(end, frame.length > 1514 ? frame.length : 0) - TestFrames.realHeaders(frame);
    if ((flags & RST) != 0 || (data <= 0 && (flags & (SYN | FIN)) == 0)) {
      return null;
    }
    byte[] reply = new byte[TestFrames.TCP_HEADERS + 6];
    ByteBuffer out = ByteBuffer.wrap(reply);
    System.arraycopy(frame, 6, reply, 0, 6);
    System.arraycopy(frame, 0, reply, 6, 6);
    out.putShort(12, (short) 0x0800).putShort(14, (short) 0x4500).putShort(16, (short) 40);
    out.put(22, (byte) 64).put(23, (byte) 6).putInt(26, in.getInt(30)).putInt(30, in.getInt(26));
    out.putShort(24, (short) ~TestFrames.sum(reply, TestFrames.ETHERNET, start, 0));
    out.putShort(start, in.getShort(start + 2)).putShort(start + 2, in.getShort(start));
    boolean opens = (flags & SYN) != 0;
    int ours = opens ? SEQUENCE : in.getInt(start + 8);
    int more = data + ((flags & (SYN | FIN)) != 0 ? 1 : 0);
    out.putInt(start + 4, ours).putInt(start + 8, in.getInt(start + 4) + more);
    out.put(start + 12, (byte) 0x50);
    out.put(start + 13, (byte) (ACK | (opens ? SYN : 0) | (flags & FIN)));
    out.putShort(start + 14, (short) -1);
    TestFrames.complete(reply);
    return reply;
  }
}
