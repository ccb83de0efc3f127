package braid.daemon.diagnosis.drill;

import braid.port.Frame;
import braid.port.offload.Checksum;

/// Writes the IPv4 headers of test packets.
final class Ipv4Packets {
  static final int HEADER_BYTES = 20;
  private static final int PROTOCOL_AT = 9;
  static final int ICMP = 1;
  static final int UDP = 17;

  /// The largest test packet, which is the MTU of most switches with jumbo frames.
  static final int BYTES_MAX = 9216;

  private static final int DONT_FRAGMENT = 0x4000;
  private static final int TIME_TO_LIVE = 64;
  private static final int CHECKSUM_AT = 10;

  private Ipv4Packets() {}

  /// Writes the header of a packet that reaches from `at` to the end of a zeroed frame, and that
  /// must not be fragmented.
  static void header(Frame frame, int at, int protocol, int source, int destination) {
    frame.put8(at, 0x45);
    frame.put16(at + 2, frame.headLength() - at);
    frame.put16(at + 6, DONT_FRAGMENT);
    frame.put8(at + 8, TIME_TO_LIVE);
    frame.put8(at + PROTOCOL_AT, protocol);
    frame.put32(at + 12, source);
    frame.put32(at + 16, destination);
    checksum(frame, at, HEADER_BYTES, at + CHECKSUM_AT);
  }

  /// Stores the Internet checksum of a range in its field, which is zero so far.
  static void checksum(Frame frame, int from, int bytes, int field) {
    short sum = Checksum.finish(Checksum.sum(frame.head() + from, bytes));
    frame.put16(field, Short.toUnsignedInt(Short.reverseBytes(sum)));
  }
}
