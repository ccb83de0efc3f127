package braid.tck.wire;

import java.nio.ByteBuffer;
import java.util.Arrays;

/// Ethernet frames for tests, built and checked by hand.
@SuppressWarnings("ByteBufferBackingArray") // each wraps an array of its own
public final class TestFrames {
  /// Bytes of an Ethernet header.
  public static final int ETHERNET = 14;

  /// Where the TCP or UDP header of [#tcp] and [#udp] begins.
  public static final int TRANSPORT = 34;

  /// Bytes of all headers of [#tcp].
  public static final int TCP_HEADERS = 54;

  /// To everybody.
  public static final long BROADCAST = 0xffff_ffff_ffffL;

  private static final short EXPERIMENT = (short) 0x88b5;
  private static final short IPV4 = 0x0800;
  private static final short IPV6 = (short) 0x86dd;
  private static final int TCP = 6;
  private static final int UDP = 17;
  private static final int FROM = 0x0a09_0901;
  private static final int TO = 0x0a09_0902;

  private TestFrames() {}

  private static ByteBuffer ethernet(long to, long from, short type, int bytes) {
    return ByteBuffer.wrap(new byte[bytes])
        .putShort((short) (to >>> 32))
        .putInt((int) to)
        .putShort((short) (from >>> 32))
        .putInt((int) from)
        .putShort(type);
  }

  /// A frame of a type for experiments whose content follows from `seed`.
  ///
  /// @param bytes all of them, at least 18
  public static byte[] plain(long to, long from, int bytes, int seed) {
    ByteBuffer frame = ethernet(to, from, EXPERIMENT, bytes).putInt(seed);
    fill(frame, seed);
    return frame.array();
  }

  /// [#plain] with a VLAN tag.
  public static byte[] tagged(long to, long from, int bytes, int seed, int vlan) {
    ByteBuffer frame = ethernet(to, from, (short) 0x8100, bytes).putShort((short) vlan);
    frame.putShort(EXPERIMENT).putInt(seed);
    fill(frame, seed);
    return frame.array();
  }

  static void fill(ByteBuffer frame, int seed) {
    int value = seed * 0x9e37_79b9 | 1;
    while (frame.hasRemaining()) {
      value = value * 1_664_525 + 1_013_904_223;
      frame.put((byte) (value >>> 24));
    }
  }

  /// UDP over IPv4 with a complete checksum.
  public static byte[] udp(long to, long from, int data, int seed) {
    return udp(to, from, data, seed, 0);
  }

  /// As above, in the flow that `port` chooses.
  public static byte[] udp(long to, long from, int data, int seed, int port) {
    return ip(to, from, UDP, 8, data, seed, port);
  }

  /// TCP over IPv4 with a complete checksum.
  ///
  /// @param port of both ends: another flow
  public static byte[] tcp(long to, long from, int data, int seed, int port) {
    return ip(to, from, TCP, 20, data, seed, port);
  }

  private static byte[] ip(
      long to, long from, int protocol, int header, int data, int seed, int port) {
    ByteBuffer frame = ethernet(to, from, IPV4, TRANSPORT + header + data);
    int total = 20 + header + data;
    frame.putShort((short) 0x4500).putShort((short) total).putShort((short) seed);
    frame.putShort((short) 0x4000).put((byte) 64).put((byte) protocol).putShort((short) 0);
    frame.putInt(FROM).putInt(TO);
    frame.putShort((short) (9000 + port)).putShort((short) (9000 + port));
    if (protocol == TCP) {
      frame.putInt(seed << 16).putInt(1).putShort((short) 0x5010).putShort((short) 0x7fff);
      frame.putInt(0);
    } else {
      frame.putShort((short) (header + data)).putShort((short) 0);
    }
    fill(frame, seed);
    frame.putShort(24, (short) ~sum(frame.array(), ETHERNET, TRANSPORT, 0));
    complete(frame.array());
    return frame.array();
  }

  /// TCP over IPv6 with a complete checksum.
  public static byte[] tcp6(long to, long from, int data, int seed) {
    ByteBuffer frame = ethernet(to, from, IPV6, ETHERNET + 40 + 20 + data);
    frame.putInt(0x6000_0000).putShort((short) (20 + data)).put((byte) TCP).put((byte) 64);
    frame.putLong(0xfd00_0000_0000_0000L).putLong(1).putLong(0xfd00_0000_0000_0000L).putLong(2);
    frame.putInt(9000 << 16 | 9000).putInt(seed << 16).putInt(1);
    frame.putShort((short) 0x5010).putShort((short) 0x7fff).putInt(0);
    fill(frame, seed);
    complete(frame.array());
    return frame.array();
  }

  private static boolean is(byte[] frame, short type) {
    return frame.length >= ETHERNET + 28 && ByteBuffer.wrap(frame).getShort(12) == type;
  }

  /// Where the TCP or UDP header begins.
  public static int transport(byte[] frame) {
    return is(frame, IPV6) ? ETHERNET + 40 : TRANSPORT;
  }

  private static int protocol(byte[] frame) {
    return frame[is(frame, IPV6) ? 20 : 23];
  }

  /// Bytes of all headers.
  public static int headers(byte[] frame) {
    return transport(frame) + (protocol(frame) == TCP ? 20 : 8);
  }

  /// Where the checksum of a TCP or UDP frame lies, counted from [#transport].
  public static int sumOffset(byte[] frame) {
    return protocol(frame) == TCP ? 16 : 6;
  }

  private static int end(byte[] frame) {
    ByteBuffer all = ByteBuffer.wrap(frame);
    int end =
        is(frame, IPV6)
            ? ETHERNET + 40 + Short.toUnsignedInt(all.getShort(18))
            : ETHERNET + Short.toUnsignedInt(all.getShort(16));
    return Math.min(frame.length, end);
  }

  private static int pseudo(byte[] frame) {
    int start = transport(frame);
    int addresses = is(frame, IPV6) ? 32 : 8;
    return sum(frame, start - addresses, start, protocol(frame) + end(frame) - start);
  }

  /// Writes the whole checksum of TCP or UDP.
  public static void complete(byte[] frame) {
    ByteBuffer all = ByteBuffer.wrap(frame);
    int at = transport(frame) + sumOffset(frame);
    all.putShort(at, (short) 0);
    int sum = ~sum(frame, transport(frame), end(frame), pseudo(frame)) & 0xffff;
    all.putShort(at, (short) (sum == 0 ? 0xffff : sum));
  }

  /// Leaves only the pseudo header's sum, as NEEDS_CSUM wants it.
  public static byte[] partial(byte[] frame) {
    byte[] copy = frame.clone();
    ByteBuffer.wrap(copy).putShort(transport(copy) + sumOffset(copy), (short) pseudo(copy));
    return copy;
  }

  /// TCP or UDP over IPv4 or IPv6 without more headers, and not a fragment.
  public static boolean known(byte[] frame) {
    if (is(frame, IPV4)) {
      boolean whole = (ByteBuffer.wrap(frame).getShort(20) & 0x3fff) == 0;
      return frame[14] == 0x45 && whole && (frame[23] == TCP || frame[23] == UDP);
    }
    return is(frame, IPV6)
        && frame.length >= ETHERNET + 48
        && (frame[20] == TCP || frame[20] == UDP);
  }

  /// Bytes of all headers with TCP's options.
  public static int realHeaders(byte[] frame) {
    int start = transport(frame);
    return protocol(frame) == TCP ? start + (frame[start + 12] >>> 4 & 15) * 4 : start + 8;
  }

  /// The checksum of TCP or UDP is complete and right; true for all other frames.
  public static boolean summed(byte[] frame) {
    return !known(frame) || sum(frame, transport(frame), end(frame), pseudo(frame)) == 0xffff;
  }

  /// It is what NEEDS_CSUM wants: the pseudo header's sum.
  public static boolean half(byte[] frame) {
    return Arrays.equals(frame, partial(frame));
  }

  /// Ones' complement sum of bytes `from` to `to`, folded, on top of `start`.
  public static int sum(byte[] bytes, int from, int to, int start) {
    long sum = start;
    for (int i = from; i < to; i += 2) {
      sum += (bytes[i] & 0xff) << 8 | (i + 1 < to ? bytes[i + 1] & 0xff : 0);
    }
    while (sum >>> 16 != 0) {
      sum = (sum & 0xffff) + (sum >>> 16);
    }
    return (int) sum;
  }
}
