package braid.nic;

import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.Memory;
import braid.port.offload.Checksum;
import braid.port.wire.VlanTag;
import braid.virtio.net.NetHeader;

/// Generic receive offload (GRO): finds adjacent TCP segments that can enter the kernel as one GSO
/// frame.
///
/// Splitting that frame gives the same segments again, so a guest may route or bridge it. As in
/// Linux, all headers must be equal, options included, except for the lengths, the checksums, a
/// continuing sequence number and IPv4 identification, and PSH or FIN on the last segment. Unlike
/// Linux, it leaves segments alone that have CWR, IPv6 extension headers, a fixed identification,
/// or a checksum that nobody has verified.
///
/// **Thread**: one worker. It reads only the frames' heads, and allocates nothing.
final class TcpJoiner {
  private static final int FRAME_BYTES_MAX = 65_535;
  private static final int IPV4_BYTES = 20;
  private static final int IPV6_BYTES = 40;
  private static final int TCP_BYTES = 20;
  private static final int PROTOCOL_TCP = 6;
  private static final int DONT_FRAGMENT = 0x4000;

  // Offsets in the headers of IPv4 (RFC 791), IPv6 (RFC 8200) and TCP (RFC 9293).
  private static final int IPV4_LENGTH = 2;
  private static final int IPV4_ID = 4;
  private static final int IPV4_FRAGMENT = 6;
  private static final int IPV4_PROTOCOL = 9;
  private static final int IPV4_CHECKSUM = 10;
  private static final int IPV4_ADDRESSES = 12;
  private static final int IPV6_LENGTH = 4;
  private static final int IPV6_NEXT = 6;
  private static final int IPV6_ADDRESSES = 8;
  private static final int TCP_SEQUENCE = 4;
  private static final int TCP_ACKNOWLEDGEMENT = 8;
  private static final int TCP_DATA_OFFSET = 12;
  private static final int TCP_FLAGS = 13;
  private static final int TCP_CHECKSUM = 16;
  private static final int TCP_URGENT = 18;

  private static final int FIN_PSH = 0x09;
  private static final int ACK = 0x10;
  private static final int ECE = 0x40;

  // The layout of the first frame of the present run.
  private boolean ipv6;
  private int ip;
  private int tcp;
  private int headers;
  private int segment;

  /// Finds the run that begins at `from`. If it has several frames, the headers of the first are
  /// rewritten: the caller must then send it, followed by the others without their [#headerBytes].
  ///
  /// @param count how many frames the array holds
  /// @param partsMax how many heads and pieces the run may have
  /// @return the index after the run
  int join(Frame[] frames, int from, int count, int partsMax) {
    Frame first = frames[from];
    int end = from + 1;
    if (end == count || first.length() + frames[end].length() > FRAME_BYTES_MAX || !parse(first)) {
      return end;
    }
    int payload = first.length() - headers;
    int parts = 1 + first.pieces();
    while (end < count && payload % segment == 0 && (flags(frames[end - 1]) & FIN_PSH) == 0) {
      Frame next = frames[end];
      parts += 1 + next.pieces();
      if (parts > partsMax
          || payload + next.length() > FRAME_BYTES_MAX
          || !continues(first, next, payload)
          || !intact(next)) {
        break;
      }
      payload += next.length() - headers;
      end++;
    }
    if (end > from + 1) {
      first.put8(tcp + TCP_FLAGS, flags(frames[end - 1]));
      describe(first, payload);
    }
    return end;
  }

  /// The bytes before the payload in each frame of the last run. They lie in its head.
  int headerBytes() {
    return headers;
  }

  private boolean parse(Frame first) {
    int type = VlanTag.type(first);
    ipv6 = type == Ethernet.TYPE_IPV6;
    ip = VlanTag.payload(first);
    tcp = ip + (ipv6 ? IPV6_BYTES : IPV4_BYTES);
    if (!(ipv6 || type == Ethernet.TYPE_IPV4) || tcp + TCP_BYTES > first.headLength()) {
      return false;
    }
    headers = tcp + (first.u8(tcp + TCP_DATA_OFFSET) >> 4) * Integer.BYTES;
    segment = first.gsoType() == NetHeader.GSO_NONE ? first.length() - headers : first.gsoSize();
    return tcpFollows(first)
        && (flags(first) & ~ECE) == ACK
        && headers >= tcp + TCP_BYTES
        && headers <= first.headLength()
        && segment > 0
        && intact(first);
  }

  private boolean tcpFollows(Frame frame) {
    return ipv6
        ? frame.u8(ip) >> 4 == 6 && frame.u8(ip + IPV6_NEXT) == PROTOCOL_TCP
        : frame.u8(ip) == 0x45
            && (frame.u16(ip + IPV4_FRAGMENT) & ~DONT_FRAGMENT) == 0
            && frame.u8(ip + IPV4_PROTOCOL) == PROTOCOL_TCP;
  }

  /// Checks what joining would overwrite, so that it never repairs a damaged frame.
  private boolean intact(Frame frame) {
    int payload = frame.length() - headers;
    boolean sized =
        frame.gsoType() == NetHeader.GSO_NONE
            ? payload <= segment
            : frame.gsoType() == gsoType() && frame.gsoSize() == segment;
    boolean verified =
        frame.needsChecksum()
            ? frame.checksumStart() == tcp && frame.checksumOffset() == TCP_CHECKSUM
            : (Memory.getByte(frame.base()) & NetHeader.F_DATA_VALID) != 0;
    return payload > 0
        && sized
        && verified
        && frame.u16(lengthField()) == ipLength(payload)
        && (ipv6 || ipv4Sum(frame) == 0xffff);
  }

  /// @param payload the bytes of the run so far
  private boolean continues(Frame first, Frame next, int payload) {
    if (next.headLength() < headers
        || next.i32(tcp + TCP_SEQUENCE) != first.i32(tcp + TCP_SEQUENCE) + payload) {
      return false;
    }
    boolean sameIp =
        ipv6
            ? first.u16(ip + IPV6_NEXT) == next.u16(ip + IPV6_NEXT)
            : first.i32(ip + IPV4_FRAGMENT) == next.i32(ip + IPV4_FRAGMENT)
                && next.u16(ip + IPV4_ID)
                    == ((first.u16(ip + IPV4_ID) + payload / segment) & 0xffff);
    // This word holds the data offset, the flags and the window.
    int differences = first.i32(tcp + TCP_DATA_OFFSET) ^ next.i32(tcp + TCP_DATA_OFFSET);
    return sameIp
        && (differences & ~(FIN_PSH << Short.SIZE)) == 0
        && first.i32(tcp + TCP_ACKNOWLEDGEMENT) == next.i32(tcp + TCP_ACKNOWLEDGEMENT)
        && equal(first, next, 0, lengthField())
        && equal(first, next, addresses(), tcp + TCP_SEQUENCE)
        && equal(first, next, tcp + TCP_URGENT, headers);
  }

  private static boolean equal(Frame one, Frame other, int from, int to) {
    int at = from;
    long differences = 0;
    for (; at + Long.BYTES <= to; at += Long.BYTES) {
      differences |= Memory.getLong(one.head() + at) ^ Memory.getLong(other.head() + at);
    }
    for (; at < to; at += Short.BYTES) {
      differences |= one.u16(at) ^ other.u16(at);
    }
    return differences == 0;
  }

  private void describe(Frame first, int payload) {
    first.put16(lengthField(), ipLength(payload));
    if (!ipv6) {
      first.put16(ip + IPV4_CHECKSUM, 0);
      Memory.putShort(first.head() + ip + IPV4_CHECKSUM, (short) ~ipv4Sum(first));
    }
    // Sums are kept in the machine's byte order.
    long pseudoHeader =
        Checksum.sum(first.head() + addresses(), tcp - addresses())
            + Integer.toUnsignedLong(Integer.reverseBytes(PROTOCOL_TCP + headers - tcp + payload));
    Memory.putShort(first.head() + tcp + TCP_CHECKSUM, (short) Checksum.fold(pseudoHeader));
    Memory.putLong(
        first.base(), NetHeader.first(NetHeader.F_NEEDS_CSUM, gsoType(), headers, segment, tcp));
    Memory.putShort(first.base() + NetHeader.CSUM_OFFSET, (short) TCP_CHECKSUM);
  }

  private int flags(Frame frame) {
    return frame.u8(tcp + TCP_FLAGS);
  }

  private int ipv4Sum(Frame frame) {
    return Checksum.fold(Checksum.sum(frame.head() + ip, IPV4_BYTES));
  }

  private int gsoType() {
    return ipv6 ? NetHeader.GSO_TCPV6 : NetHeader.GSO_TCPV4;
  }

  private int addresses() {
    return ip + (ipv6 ? IPV6_ADDRESSES : IPV4_ADDRESSES);
  }

  private int lengthField() {
    return ip + (ipv6 ? IPV6_LENGTH : IPV4_LENGTH);
  }

  private int ipLength(int payload) {
    return headers - (ipv6 ? tcp : ip) + payload;
  }
}
