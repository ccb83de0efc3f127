package braid.ssi.ip;

import braid.port.Frame;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;

/// An address of either version, with IPv4 mapped into IPv6 (RFC 4291, 2.5.5.2). It is mutable, so
/// that reading a packet allocates nothing.
final class Ip {
  private static final long MAPPED = 0xffff_0000_0000L;
  private static final long LINK_MULTICAST = 0xff02L << 48;
  private static final long SOLICITED = 0x1_ff00_0000L;

  static final Ip ALL_NODES = new Ip().set(LINK_MULTICAST, 1);
  static final Ip ALL_HOSTS = new Ip().set4(0xe000_0001);
  static final Ip BROADCAST = new Ip().set4(-1);
  static final Ip MLD_ROUTERS = new Ip().set(LINK_MULTICAST, 0x16);

  long high;
  long low;

  Ip set(long first, long second) {
    high = first;
    low = second;
    return this;
  }

  Ip set(Ip other) {
    return set(other.high, other.low);
  }

  Ip set4(int address) {
    return set(0, MAPPED | Integer.toUnsignedLong(address));
  }

  Ip set(InetAddress address) {
    ByteBuffer bytes = ByteBuffer.wrap(address.getAddress());
    return bytes.remaining() == 4 ? set4(bytes.getInt()) : set(bytes.getLong(), bytes.getLong());
  }

  /// Becomes the solicited-node group of an IPv6 address.
  Ip setGroupOf(Ip address) {
    return set(LINK_MULTICAST, SOLICITED | (address.low & 0xff_ffff));
  }

  Ip read6(Frame frame, int at) {
    return set(frame.i64(at), frame.i64(at + 8));
  }

  void write(Frame frame, int at) {
    if (v4()) {
      frame.put32(at, (int) low);
    } else {
      frame.put64(at, high);
      frame.put64(at + 8, low);
    }
  }

  boolean is(Ip other) {
    return low == other.low && high == other.high;
  }

  boolean v4() {
    return high == 0 && (low >>> 32) == 0xffff;
  }

  boolean unspecified() {
    return high == 0 && (low == 0 || low == MAPPED);
  }

  boolean multicast() {
    return v4() ? ((int) low >>> 28) == 0xe : (high >>> 56) == 0xff;
  }

  boolean loopback() {
    return v4() ? ((int) low >>> 24) == 127 : high == 0 && low == 1;
  }

  /// Whether it is one of IPv6 that is valid only on its link.
  boolean linkScope() {
    return (high >>> 54) == 0x3fa || (high >>> 48) == 0xff02;
  }

  boolean solicitedNode() {
    return high == LINK_MULTICAST && (low & ~0xff_ffffL) == SOLICITED;
  }

  /// Whether one station of a LAN can have it, as far as the address alone tells.
  boolean station() {
    return !unspecified() && !multicast() && !loopback() && !is(BROADCAST);
  }

  /// @param bits of the 128
  boolean within(Ip network, int bits) {
    long differs = high ^ network.high;
    int common =
        differs != 0
            ? Long.numberOfLeadingZeros(differs)
            : Long.SIZE + Long.numberOfLeadingZeros(low ^ network.low);
    return common >= bits && v4() == network.v4();
  }

  /// The MAC address of this multicast group (RFC 1112, 6.4; RFC 2464, 7).
  long groupMac() {
    return v4() ? 0x0100_5e00_0000L | (low & 0x7f_ffff) : 0x3333_0000_0000L | (low & 0xffff_ffffL);
  }

  InetAddress toInet() {
    byte[] bytes =
        v4()
            ? ByteBuffer.allocate(4).putInt((int) low).array()
            : ByteBuffer.allocate(16).putLong(high).putLong(low).array();
    try {
      return InetAddress.getByAddress(bytes);
    } catch (UnknownHostException e) {
      throw new AssertionError("an address has 4 or 16 bytes", e);
    }
  }
}
