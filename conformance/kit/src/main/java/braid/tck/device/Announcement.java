package braid.tck.device;

import braid.tck.wire.TestFrames;
import java.nio.ByteBuffer;

/// A reverse ARP request (RFC 903), by which switches learn where an address is now.
final class Announcement {
  private static final int BYTES = 60;

  private Announcement() {}

  /// @param mac the address in its first 6 bytes
  static byte[] of(byte[] mac) {
    ByteBuffer frame = ByteBuffer.wrap(new byte[BYTES]);
    frame.putShort((short) -1).putInt((int) TestFrames.BROADCAST).put(mac, 0, 6);
    frame.putShort((short) 0x8035).putShort((short) 1).putShort((short) 0x0800);
    frame.put((byte) 6).put((byte) 4).putShort((short) 3);
    frame.put(mac, 0, 6).putInt(0).put(mac, 0, 6);
    return frame.array();
  }
}
