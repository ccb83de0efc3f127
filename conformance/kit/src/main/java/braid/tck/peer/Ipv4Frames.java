package braid.tck.peer;

import braid.tck.wire.TestFrames;
import java.nio.ByteBuffer;

/// Builds the frames of the kit's host. IPv4 headers have no options.
@SuppressWarnings("ByteBufferBackingArray") // each wraps an array of its own
final class Ipv4Frames {
  static final long HOST_MAC = 0x0200_0000_0a01L;
  static final int ICMP = 1;
  static final int TCP = 6;
  static final int UDP = 17;

  private static final int FRAME_MIN = 60;

  private Ipv4Frames() {}

  /// A frame of at least `bytes`, positioned after its Ethernet header.
  static ByteBuffer ethernet(long to, int type, int bytes) {
    ByteBuffer frame = ByteBuffer.wrap(new byte[Math.max(FRAME_MIN, bytes)]);
    frame.putShort((short) (to >>> 32)).putInt((int) to);
    return frame.putShort((short) (HOST_MAC >>> 32)).putInt((int) HOST_MAC).putShort((short) type);
  }

  /// A frame with room for `payload` bytes, positioned after its IPv4 header.
  static ByteBuffer ipv4(long mac, int from, int to, int protocol, int payload) {
    ByteBuffer frame = ethernet(mac, 0x0800, TestFrames.TRANSPORT + payload);
    frame.putShort((short) 0x4500).putShort((short) (20 + payload)).putInt(0);
    frame.put((byte) 64).put((byte) protocol).putShort((short) 0).putInt(from).putInt(to);
    return frame.putShort(24, (short) ~headerSum(frame.array()));
  }

  /// The sum of the IPv4 header, which is 0xffff if its checksum is right.
  static int headerSum(byte[] frame) {
    return TestFrames.sum(frame, TestFrames.ETHERNET, TestFrames.TRANSPORT, 0);
  }

  /// Where the packet ends according to its IPv4 header.
  static int end(byte[] frame) {
    return TestFrames.ETHERNET + ByteBuffer.wrap(frame).getChar(16);
  }

  /// Sets the 16-bit word at `at` so that the ICMP message has a valid sum.
  static void balanceIcmp(byte[] frame, int at) {
    ByteBuffer out = ByteBuffer.wrap(frame).putShort(at, (short) 0);
    int end = Math.min(end(frame), frame.length);
    out.putShort(at, (short) ~TestFrames.sum(frame, TestFrames.TRANSPORT, end, 0));
  }
}
