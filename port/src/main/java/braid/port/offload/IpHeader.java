package braid.port.offload;

import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.Memory;
import braid.port.wire.VlanTag;

/// Where the IP header of a frame is, and how the parts that it is cut into change it. One thread;
/// allocates nothing.
final class IpHeader {
  /// Bytes of the shortest header of IPv4.
  static final int V4_BYTES = 20;

  private static final int V6_BYTES = 40;

  private boolean version6;
  private int at;
  private int end;
  private int next;
  private int protocol;

  /// Finds it.
  ///
  /// @param seen     has the first bytes of the frame in its head
  /// @param protocol what has to follow
  /// @return false when something else does
  boolean find(Frame seen, int protocol) {
    return find(seen) && this.protocol == protocol;
  }

  /// Finds the one behind the Ethernet header, whatever follows it.
  boolean find(Frame seen) {
    int type = VlanTag.type(seen);
    return (type == Ethernet.TYPE_IPV4 || type == Ethernet.TYPE_IPV6)
        && read(seen, VlanTag.payload(seen), type == Ethernet.TYPE_IPV6);
  }

  /// Reads one at `offset`, if the byte there has a version of IP.
  boolean findAt(Frame seen, int offset) {
    int version = seen.u8(offset) >> 4;
    return (version == 4 || version == 6) && read(seen, offset, version == 6);
  }

  private boolean read(Frame seen, int offset, boolean six) {
    at = offset;
    version6 = six;
    if (at + (version6 ? V6_BYTES : V4_BYTES) > seen.headLength()) {
      return false;
    }
    return version6 ? findEnd6(seen) : findEnd4(seen);
  }

  private boolean findEnd4(Frame seen) {
    int bytes = (seen.u8(at) & 0x0f) * 4;
    boolean fragment = (seen.u16(at + 6) & 0x3fff) != 0;
    end = at + bytes;
    protocol = seen.u8(at + 9);
    return bytes >= V4_BYTES && !fragment;
  }

  private boolean findEnd6(Frame seen) {
    next = at + 6;
    end = at + V6_BYTES;
    int follows = seen.u8(next);
    // Hop-by-hop, routing and destination options may stand before it.
    for (int i = 0; i < 3 && (follows == 0 || follows == 43 || follows == 60); i++) {
      if (end + 2 > seen.headLength()) {
        return false;
      }
      next = end;
      follows = seen.u8(next);
      end += (seen.u8(next + 1) + 1) * 8;
    }
    protocol = follows;
    return true;
  }

  /// What follows it.
  int protocol() {
    return protocol;
  }

  /// Its length is that of the rest of a frame of so many bytes, or cannot state so much.
  boolean reaches(Frame seen, int frameBytes) {
    int length = frameBytes - at - (version6 ? V6_BYTES : 0);
    return length > 0xffff || seen.u16(at + (version6 ? 4 : 2)) == length;
  }

  /// It is IPv6's.
  boolean version6() {
    return version6;
  }

  /// Offset of what follows it, from the Ethernet header.
  int end() {
    return end;
  }

  /// Offset of the byte that says what follows; for IPv6.
  int next() {
    return next;
  }

  /// Offset of the header of IPv4.
  int start() {
    return at;
  }

  /// Sets the length.
  ///
  /// @param part    native address of the part, which begins with the frame's own headers
  /// @param payload bytes that follow, up to its end
  void length(long part, int payload) {
    if (version6) {
      put16(part + at + 4, end - at - V6_BYTES + payload);
    } else {
      put16(part + at + 2, end - at + payload);
    }
  }

  /// Makes it the header of segment number `index`; the other arguments are those of [#length].
  void segment(long part, int index, int payload) {
    length(part, payload);
    if (!version6) {
      put16(part + at + 4, get16(part + at + 4) + index);
      checksum(part);
    }
  }

  /// Finishes the header's own checksum, if it has one.
  void checksum(long part) {
    if (!version6) {
      long field = part + at + 10;
      Memory.putShort(field, (short) 0);
      Memory.putShort(field, (short) ~Checksum.fold(Checksum.sum(part + at, end - at)));
    }
  }

  /// The sum of the pseudo-header, in the order in which sums are kept. A routing header would put
  /// another destination into it; hosts that send one leave no segmentation to a device.
  long pseudo(long part, int length, int protocol) {
    long addresses = version6 ? Checksum.sum(part + at + 8, 32) : Checksum.sum(part + at + 12, 8);
    return addresses
        + (Short.reverseBytes((short) length) & 0xffff)
        + (Short.reverseBytes((short) protocol) & 0xffffL);
  }

  /// Reads a number in network order.
  static int get16(long address) {
    return Short.reverseBytes(Memory.getShort(address)) & 0xffff;
  }

  /// Writes a number in network order.
  static void put16(long address, int value) {
    Memory.putShort(address, Short.reverseBytes((short) value));
  }
}
