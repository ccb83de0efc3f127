package braid.tck.wire;

import braid.tck.report.RuleViolation;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.Arrays;

/// The frames of one flow of UDP or TCP between a guest and a server behind its gateway.
@SuppressWarnings("ByteBufferBackingArray") // each wraps an array of its own
public final class FlowFrames {
  /// In TCP's flags: the last of the stream.
  public static final int FIN = 1;

  /// In TCP's flags: the first of the stream.
  public static final int SYN = 2;

  /// In TCP's flags: the connection is refused or broken off.
  public static final int RST = 4;

  /// In TCP's flags: the segment acknowledges.
  public static final int ACK = 16;

  /// The most data in a segment, with which a frame of IPv6 has 1,514 bytes.
  public static final int MSS = 1440;

  private static final byte TCP = 6;
  private static final byte UDP = 17;
  private static final int FRAME_MIN = 60;
  private static final int IP = TestFrames.ETHERNET;
  private static final String GUEST_IPV6 = "2001:db8::2";

  private final GatewayFrames link;
  private final byte[] guest;
  private final byte[] server;
  private final short guestPort;
  private final short serverPort;
  private final boolean ipv6;
  private final int transport;

  /// Describes a flow from the guest's `port`.
  public FlowFrames(GatewayFrames link, int port, InetSocketAddress to) {
    this.link = link;
    server = to.getAddress().getAddress();
    ipv6 = server.length > Integer.BYTES;
    guest =
        ipv6
            ? InetAddress.ofLiteral(GUEST_IPV6).getAddress()
            : ByteBuffer.allocate(Integer.BYTES).putInt(link.guest()).array();
    guestPort = (short) port;
    serverPort = (short) to.getPort();
    transport = ipv6 ? IP + 40 : TestFrames.TRANSPORT;
  }

  /// Returns data that follows from its length.
  public static byte[] data(int bytes) {
    ByteBuffer data = ByteBuffer.allocate(bytes);
    TestFrames.fill(data, bytes);
    return data.array();
  }

  /// Bytes before the data of a [#datagram].
  public int datagramHeaders() {
    return transport + 8;
  }

  /// Returns a frame that is positioned after its ports.
  private ByteBuffer ip(byte protocol, int payload) {
    ByteBuffer frame;
    if (ipv6) {
      frame = link.ethernet(link.gatewayMac(), 0x86dd, transport + payload);
      frame.putInt(0x6000_0000).putShort((short) payload).put(protocol).put((byte) 64);
      frame.put(guest).put(server);
    } else {
      frame = link.ipv4(ByteBuffer.wrap(server).getInt(), protocol, payload);
    }
    return frame.putShort(guestPort).putShort(serverPort);
  }

  private static Packet complete(ByteBuffer frame) {
    TestFrames.complete(frame.array());
    return Packet.of(frame.array());
  }

  /// A datagram of UDP to the server.
  public Packet datagram(byte[] data) {
    int bytes = 8 + data.length;
    return complete(ip(UDP, bytes).putShort((short) bytes).putShort((short) 0).put(data));
  }

  /// A segment of TCP to the server. A SYN has no data, and announces the [#MSS].
  public Packet segment(int flags, int sequence, int acknowledged, int window, byte[] data) {
    int header = flags == SYN ? 24 : 20;
    ByteBuffer frame = ip(TCP, header + data.length).putInt(sequence).putInt(acknowledged);
    frame.putShort((short) (header << 10 | flags)).putShort((short) window).putInt(0);
    return complete(flags == SYN ? frame.putInt(0x0204_0000 | MSS) : frame.put(data));
  }

  /// Whether the frame has the ports of an answer in this flow.
  public boolean isAnswer(byte[] frame) {
    ByteBuffer in = ByteBuffer.wrap(frame);
    return TestFrames.known(frame)
        && TestFrames.transport(frame) == transport
        && in.getShort(transport) == serverPort
        && in.getShort(transport + 2) == guestPort;
  }

  /// Returns the data of an answer, after checking its addresses and lengths.
  ///
  /// @throws RuleViolation if one is wrong
  public byte[] dataOf(Packet answer) {
    byte[] frame = answer.frame();
    ByteBuffer in = ByteBuffer.wrap(frame);
    int to = transport - guest.length;
    RuleViolation.unless(
        answer.destination() == link.guestMac()
            && Arrays.equals(frame, to, transport, guest, 0, guest.length)
            && Arrays.equals(frame, to - server.length, to, server, 0, server.length),
        "a frame from the server to the guest",
        answer);
    int end = ipv6 ? transport + in.getChar(18) : IP + in.getChar(16);
    RuleViolation.unless(
        end <= frame.length && frame.length <= Math.max(end, FRAME_MIN),
        "a used length that ends with the IP packet, after " + end + " bytes of the frame",
        answer);
    RuleViolation.unless(
        TestFrames.headers(frame) <= end
            && TestFrames.realHeaders(frame) <= end
            && (frame[ipv6 ? 20 : 23] == TCP || in.getChar(transport + 4) == end - transport),
        "a header of UDP or TCP that fits its IP packet",
        answer);
    RuleViolation.unless(
        ipv6 || TestFrames.sum(frame, IP, transport, 0) == 0xffff,
        "a right checksum of IPv4",
        answer);
    return Arrays.copyOfRange(frame, TestFrames.realHeaders(frame), end);
  }

  /// Whether an answer's checksum of UDP or TCP is right, or left out as UDP over IPv4 may.
  public boolean isSummed(byte[] frame) {
    return TestFrames.summed(frame)
        || (!ipv6 && frame[23] == UDP && ByteBuffer.wrap(frame).getShort(transport + 6) == 0);
  }

  /// The sequence number of a segment.
  public int sequence(byte[] frame) {
    return ByteBuffer.wrap(frame).getInt(transport + 4);
  }

  /// Whether a segment has this flag.
  public boolean has(byte[] frame, int flag) {
    return (frame[transport + 13] & flag) != 0;
  }
}
