package braid.sim;

import braid.port.Ethernet;
import braid.port.Frame;
import java.nio.ByteBuffer;

/// The frames of a simulation: numbered UDP packets over IPv4, and ARP.
final class Frames {
  /// Not a number of a frame of ours.
  static final int NONE = -1;

  private static final int UDP_AT = 34;
  private static final int MAGIC_AT = 42;
  private static final int NUMBER_AT = 46;
  private static final int MAGIC = 0x5eed_0000;

  private Frames() {}

  /// One numbered frame.
  ///
  /// @param stream which of the senders it is of, 0 to 65535
  /// @param flow   makes the UDP ports
  static byte[] numbered(long to, long from, int stream, int flow, int number, int bytes) {
    ByteBuffer out = ByteBuffer.allocate(Math.max(Ethernet.SHORTEST_BYTES, bytes));
    mac(out, to);
    mac(out, from);
    out.putShort((short) Ethernet.TYPE_IPV4)
        .putInt(0x4500_0000 | (bytes - 14))
        .putInt(0)
        .putShort((short) 0x4011);
    out.putShort((short) 0).putInt(ip(from)).putInt(ip(to));
    out.putShort((short) (4000 + flow)).putShort((short) 5000).putShort((short) (bytes - UDP_AT));
    out.putShort((short) 0).putInt(MAGIC | stream).putInt(number);
    return out.array();
  }

  /// The station's address in the network 10/8.
  static int ip(long mac) {
    return 0x0a00_0000 | (int) (mac & 0xff_ffff);
  }

  static byte[] arp(long to, int operation, long sender, int senderIp, long target, int targetIp) {
    ByteBuffer out = ByteBuffer.allocate(Ethernet.SHORTEST_BYTES);
    mac(out, to);
    mac(out, sender);
    out.putShort((short) Ethernet.TYPE_ARP)
        .putShort((short) 1)
        .putShort((short) Ethernet.TYPE_IPV4);
    out.putShort((short) 0x0604).putShort((short) operation);
    mac(out, sender);
    out.putInt(senderIp);
    mac(out, target);
    out.putInt(targetIp);
    return out.array();
  }

  /// The same with a VLAN tag.
  static byte[] tagged(byte[] frame, int vlan) {
    return ByteBuffer.allocate(frame.length + Ethernet.TAG_BYTES)
        .put(frame, 0, 12)
        .putShort((short) Ethernet.TYPE_VLAN)
        .putShort((short) vlan)
        .put(frame, 12, frame.length - 12)
        .array();
  }

  /// The same without its VLAN tag.
  static byte[] untagged(byte[] frame) {
    return ByteBuffer.allocate(frame.length - Ethernet.TAG_BYTES)
        .put(frame, 0, 12)
        .put(frame, 16, frame.length - 16)
        .array();
  }

  private static void mac(ByteBuffer out, long mac) {
    out.putShort((short) (mac >>> 32)).putInt((int) mac);
  }

  static long mac(byte[] frame, int at) {
    long high = (frame[at] & 0xffL) << 40 | (frame[at + 1] & 0xffL) << 32;
    return high | (int32(frame, at + 2) & 0xffff_ffffL);
  }

  static int int32(byte[] frame, int at) {
    return (frame[at] & 0xff) << 24
        | (frame[at + 1] & 0xff) << 16
        | (frame[at + 2] & 0xff) << 8
        | (frame[at + 3] & 0xff);
  }

  static int type(byte[] frame) {
    return type(frame, 0);
  }

  private static int type(byte[] frame, int tag) {
    return (frame[12 + tag] & 0xff) << 8 | (frame[13 + tag] & 0xff);
  }

  static boolean group(byte[] frame) {
    return (frame[0] & 1) != 0;
  }

  /// The number in a frame of `stream`, [#NONE] when it is none.
  static int number(byte[] frame, int stream) {
    int tag = type(frame) == Ethernet.TYPE_VLAN ? Ethernet.TAG_BYTES : 0;
    boolean ours =
        frame.length >= Ethernet.SHORTEST_BYTES
            && type(frame, tag) == Ethernet.TYPE_IPV4
            && int32(frame, MAGIC_AT + tag) == (MAGIC | stream);
    return ours ? int32(frame, NUMBER_AT + tag) : NONE;
  }

  /// The number in a frame of `stream`, [#NONE] when it is none.
  static int number(Frame frame, int stream) {
    if (frame.headLength() < Ethernet.SHORTEST_BYTES) {
      return NONE;
    }
    int tag = frame.u16(12) == Ethernet.TYPE_VLAN ? Ethernet.TAG_BYTES : 0;
    boolean ours =
        frame.u16(12 + tag) == Ethernet.TYPE_IPV4 && frame.i32(MAGIC_AT + tag) == (MAGIC | stream);
    return ours ? frame.i32(NUMBER_AT + tag) : NONE;
  }
}
