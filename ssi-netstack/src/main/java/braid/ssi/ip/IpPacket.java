package braid.ssi.ip;

import braid.port.Frame;
import braid.port.offload.Checksum;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;

/// The received packet that is being handled. It is a copy, which no device can change.
final class IpPacket {
  static final int ICMP = 1;
  static final int UDP = 17;
  static final int ICMPV6 = 58;
  static final int V4_BYTES = 20;
  static final int V6_BYTES = 40;

  private final MemorySegment memory =
      Arena.ofAuto().allocate(Frame.HEADER_BYTES + Frame.BYTES_MAX, 64);

  final Frame frame = new Frame(_ -> {}, memory.address(), (int) memory.byteSize(), 0);
  final Ip source = new Ip();
  final Ip destination = new Ip();

  /// The offsets of the IP header, of what follows all IP headers, and of the packet's end.
  int ip;

  int payload;
  int end;

  /// Whether the frame, and whether the packet is addressed to this host alone.
  boolean ownMac;

  boolean ownAddress;

  int payloadBytes() {
    return end - payload;
  }

  /// Whether the checksum over the first bytes of the payload is right. As in Linux, one that the
  /// sender has left to the device counts as right: such a frame has crossed no wire.
  boolean checksumHolds(int protocol, int bytes) {
    return frame.needsChecksum()
        || Checksum.fold(sum(frame, ip, payload, bytes, protocol)) == 0xffff;
  }

  /// The sum of a message and, except for ICMP, of its pseudo-header.
  static long sum(Frame frame, int ip, int at, int bytes, int protocol) {
    long sum = Checksum.sum(frame.head() + at, bytes);
    if (protocol == ICMP) {
      return sum;
    }
    boolean v4 = frame.u8(ip) >> 4 == 4;
    return sum
        + Checksum.sum(frame.head() + ip + (v4 ? 12 : 8), v4 ? 8 : 32)
        + Character.reverseBytes((char) bytes)
        + Character.reverseBytes((char) protocol);
  }
}
