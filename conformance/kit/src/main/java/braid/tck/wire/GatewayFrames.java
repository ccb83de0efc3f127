package braid.tck.wire;

import braid.tck.report.RuleViolation;
import java.nio.ByteBuffer;

/// The requests with which a guest makes its gateway answer, and the reading of those answers.
/// Addresses are numbers whose highest byte comes first, and IPv4 headers have no options.
///
/// @param guestMac   the sender's MAC address
/// @param guest      its IPv4 address
/// @param gatewayMac the receiver's MAC address
/// @param gateway    its IPv4 address
@SuppressWarnings("ByteBufferBackingArray") // each wraps an array of its own
public record GatewayFrames(long guestMac, int guest, long gatewayMac, int gateway) {
  /// The DHCP message type that asks for an offer.
  public static final int DISCOVER = 1;

  /// The DHCP message type that takes an offer.
  public static final int REQUEST = 3;

  private static final int ARP = 0x0806;
  private static final int IPV4 = 0x0800;
  private static final int ICMP = 1;
  private static final int TCP = 6;
  private static final int UDP = 17;
  private static final int DONT_FRAGMENT = 0x4000;
  private static final int FRAME_MIN = 60;
  private static final int IP = TestFrames.ETHERNET;
  private static final int TRANSPORT = TestFrames.TRANSPORT;
  private static final short PING_IDENTIFIER = 0x4b18;
  private static final short CLOSED_PORT = 4;
  private static final int BOOTP = TRANSPORT + 8;
  private static final int OPTIONS = BOOTP + 240;
  private static final int TRANSACTION = 0x4b18_0001;

  ByteBuffer ethernet(long to, int type, int bytes) {
    ByteBuffer frame = ByteBuffer.wrap(new byte[Math.max(FRAME_MIN, bytes)]);
    return putMac(putMac(frame, to), guestMac).putShort((short) type);
  }

  private static ByteBuffer putMac(ByteBuffer frame, long mac) {
    return frame.putShort((short) (mac >>> 32)).putInt((int) mac);
  }

  private ByteBuffer ipv4(int protocol, int payload) {
    return ipv4(gateway, protocol, payload);
  }

  /// Returns a frame by way of the gateway, which is positioned after its IP header.
  ByteBuffer ipv4(int to, int protocol, int payload) {
    ByteBuffer frame = ethernet(gatewayMac, IPV4, TRANSPORT + payload);
    frame.putShort((short) 0x4500).putShort((short) (20 + payload)).putInt(0);
    frame.put((byte) 64).put((byte) protocol).putShort((short) 0).putInt(guest).putInt(to);
    return frame.putShort(24, (short) ~TestFrames.sum(frame.array(), IP, TRANSPORT, 0));
  }

  private boolean isFromGateway(byte[] frame, int protocol, int payload) {
    ByteBuffer in = ByteBuffer.wrap(frame);
    return frame.length >= TRANSPORT + payload
        && in.getChar(12) == IPV4
        && frame[23] == protocol
        && in.getInt(26) == gateway;
  }

  /// Asks for the gateway's MAC address, and tells it the guest's.
  public byte[] arpRequest() {
    ByteBuffer frame = ethernet(TestFrames.BROADCAST, ARP, 0).putLong(0x0001_0800_0604_0001L);
    return putMac(putMac(frame, guestMac).putInt(guest), 0).putInt(gateway).array();
  }

  /// Whether the frame answers [#arpRequest].
  public boolean isArpReply(byte[] frame) {
    ByteBuffer in = ByteBuffer.wrap(frame);
    return frame.length >= 42
        && in.getChar(12) == ARP
        && in.getChar(20) == 2
        && in.getInt(28) == gateway;
  }

  /// A ping in a frame of 60 to 65,549 bytes, whose data follows from `seed`.
  public byte[] ping(int bytes, int seed) {
    ByteBuffer frame = ipv4(ICMP, bytes - TRANSPORT).putInt(8 << 24);
    frame.putShort(PING_IDENTIFIER).putShort((short) seed).putInt(seed);
    TestFrames.fill(frame, seed);
    return frame
        .putShort(TRANSPORT + 2, (short) ~TestFrames.sum(frame.array(), TRANSPORT, bytes, 0))
        .array();
  }

  /// Whether the frame answers a [#ping].
  public boolean isPingReply(byte[] frame) {
    return isFromGateway(frame, ICMP, 8) && frame[TRANSPORT] == 0;
  }

  /// Checks the fields of a reply to ARP, ping or TCP that its sender cannot choose: its addresses,
  /// and the form of its IPv4 header. Checksums are left to [#hasRightChecksums].
  ///
  /// @throws RuleViolation if one is wrong
  public void checkHeaders(Packet reply) {
    ByteBuffer in = ByteBuffer.wrap(reply.frame());
    boolean arp = in.getChar(12) == ARP;
    RuleViolation.unless(
        reply.destination() == guestMac || (arp && reply.destination() == TestFrames.BROADCAST),
        "a reply to the guest's MAC address %012x".formatted(guestMac),
        reply);
    RuleViolation.unless(
        reply.source() == gatewayMac && gatewayMac != 0 && !Packet.group(gatewayMac),
        "a reply from the gateway's one unicast MAC address; it was %012x".formatted(gatewayMac),
        reply);
    RuleViolation.unless(
        in.getInt(arp ? 38 : 30) == guest, "a reply to the guest's IPv4 address", reply);
    RuleViolation.unless(
        arp
            ? in.getInt(14) == 0x0001_0800 && in.getChar(18) == 0x0604
            : in.get(IP) == 0x45 && (in.getChar(20) & ~DONT_FRAGMENT) == 0 && in.get(22) != 0,
        arp ? "ARP for Ethernet and IPv4" : "a whole IPv4 packet without options, and with a TTL",
        reply);
  }

  /// Returns the [#ping] to which this reply belongs, with the reply's length, code and data. The
  /// two are equal unless the reply is damaged. Of the fields that are made anew, the gateway may
  /// choose the TOS, the identification, DF and the TTL, and all others are checked here.
  ///
  /// @throws RuleViolation if one of those is wrong
  public byte[] pingOf(Packet packet) {
    checkHeaders(packet);
    byte[] reply = packet.frame();
    RuleViolation.unless(
        (packet.flags() & Packet.NEEDS_CSUM) == 0
            ? hasRightChecksums(reply)
            : TestFrames.sum(reply, IP, TRANSPORT, 0) == 0xffff,
        "a reply to a ping with right checksums",
        packet);
    int payload = reply.length - TRANSPORT;
    ByteBuffer frame = ipv4(ICMP, payload).put((byte) 8).put(reply[TRANSPORT + 1]);
    frame.putShort((short) 0).put(reply, TRANSPORT + 4, payload - 4);
    frame.putShort(
        TRANSPORT + 2, (short) ~TestFrames.sum(frame.array(), TRANSPORT, reply.length, 0));
    return frame.put(16, reply, 16, 2).array();
  }

  /// A SYN to a port that is seldom open. The `number` chooses the guest's port.
  public byte[] syn(int number) {
    ByteBuffer frame = ipv4(TCP, 20).putShort((short) (0xc000 | number)).putShort(CLOSED_PORT);
    frame.putInt(number).putInt(0).putShort((short) 0x5002).putShort((short) 0x7fff);
    TestFrames.complete(frame.array());
    return frame.array();
  }

  /// Whether the frame accepts or refuses a [#syn].
  public boolean isSynReply(byte[] frame) {
    return isFromGateway(frame, TCP, 20)
        && ByteBuffer.wrap(frame).getShort(TRANSPORT) == CLOSED_PORT;
  }

  /// Whether the checksums of IPv4, ICMP and TCP in a reply are complete and right.
  public static boolean hasRightChecksums(byte[] reply) {
    ByteBuffer in = ByteBuffer.wrap(reply);
    if (in.getChar(12) != IPV4) {
      return true;
    }
    int end = Math.min(reply.length, IP + in.getChar(16));
    return TestFrames.sum(reply, IP, TRANSPORT, 0) == 0xffff
        && (reply[23] == ICMP
            ? TestFrames.sum(reply, TRANSPORT, end, 0) == 0xffff
            : TestFrames.summed(reply));
  }

  /// A broadcast of DHCP (RFC 2131).
  ///
  /// @param type   [#DISCOVER] or [#REQUEST]
  /// @param server the server whose offer of [#guest] a request takes
  public byte[] dhcp(int type, int server) {
    int bytes = 8 + 300;
    ByteBuffer frame = new GatewayFrames(guestMac, 0, TestFrames.BROADCAST, -1).ipv4(UDP, bytes);
    frame.putShort((short) 68).putShort((short) 67).putShort((short) bytes).putShort((short) 0);
    putMac(frame.putInt(0x0101_0600).putInt(TRANSACTION).position(BOOTP + 28), guestMac);
    frame
        .position(OPTIONS - 4)
        .putInt(0x6382_5363)
        .put(new byte[] {53, 1, (byte) type, 55, 2, 1, 3});
    if (type == REQUEST) {
      frame.put(new byte[] {50, 4}).putInt(guest).put(new byte[] {54, 4}).putInt(server);
    }
    TestFrames.complete(frame.put((byte) 255).array());
    return frame.array();
  }

  /// Whether the frame answers [#dhcp].
  public static boolean isDhcpReply(byte[] frame) {
    ByteBuffer in = ByteBuffer.wrap(frame);
    return frame.length >= OPTIONS
        && in.getChar(12) == IPV4
        && frame[23] == UDP
        && frame[BOOTP] == 2
        && in.getInt(BOOTP + 4) == TRANSACTION;
  }

  /// The address that a reply of DHCP offers.
  public static int offeredAddress(byte[] reply) {
    return ByteBuffer.wrap(reply).getInt(BOOTP + 16);
  }

  /// The first address in an option of a reply of DHCP, or else the address of its sender.
  public static int optionAddress(byte[] reply, int code) {
    int at = OPTIONS;
    while (at + 6 <= reply.length && reply[at] != (byte) 255) {
      if (reply[at] == code && Byte.toUnsignedInt(reply[at + 1]) >= 4) {
        return ByteBuffer.wrap(reply).getInt(at + 2);
      }
      at += reply[at] == 0 ? 1 : 2 + Byte.toUnsignedInt(reply[at + 1]);
    }
    return ByteBuffer.wrap(reply).getInt(26);
  }
}
