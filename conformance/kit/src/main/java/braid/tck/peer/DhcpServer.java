package braid.tck.peer;

import braid.tck.wire.TestFrames;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// Leases one address in a /24 to any client, by DHCP (RFC 2131) or BOOTP. It keeps no state.
///
/// @param server the IPv4 address of the server, which is also the router
/// @param leased the client's
@SuppressWarnings("ByteBufferBackingArray") // each wraps an array of its own
record DhcpServer(int server, int leased) {
  private static final int SERVER_PORT = 67;
  private static final int CLIENT_PORT = 68;
  private static final int MESSAGE_BYTES = 300;
  private static final int COOKIE = 0x6382_5363;
  private static final int LEASE_SECONDS = 86_400;

  // Offsets in the frame.
  private static final int OP = TestFrames.TRANSPORT + 8;
  private static final int CIADDR = OP + 12;
  private static final int YIADDR = OP + 16;
  private static final int SIADDR = OP + 20;
  private static final int SNAME = OP + 44;
  private static final int FILE = OP + 108;
  private static final int OPTIONS = OP + 240;

  // Options.
  private static final byte PAD = 0;
  private static final byte NETMASK = 1;
  private static final byte ROUTER = 3;
  private static final byte REQUESTED_ADDRESS = 50;
  private static final byte LEASE_TIME = 51;
  private static final byte MESSAGE_TYPE = 53;
  private static final byte SERVER_ID = 54;
  private static final byte USER_CLASS = 77;
  private static final byte END = -1;

  // Message types. A BOOTP message has none.
  private static final byte BOOTP = 0;
  private static final byte DISCOVER = 1;
  private static final byte OFFER = 2;
  private static final byte REQUEST = 3;
  private static final byte ACK = 5;
  private static final byte NAK = 6;

  /// The reply to a frame of UDP over IPv4, or null if none is due.
  byte @Nullable [] answer(byte[] frame) {
    ByteBuffer in = ByteBuffer.wrap(frame);
    if (frame.length < OPTIONS || in.getChar(36) != SERVER_PORT || frame[OP] != 1) {
      return null;
    }
    int type = option(frame, MESSAGE_TYPE, 1);
    int requested = option(frame, REQUESTED_ADDRESS, 4);
    return switch (type < 0 ? BOOTP : frame[type]) {
      case BOOTP -> reply(frame, BOOTP);
      case DISCOVER -> reply(frame, OFFER);
      // An image may remember a lease of another network. A refusal makes it start again.
      case REQUEST ->
          reply(frame, in.getInt(requested < 0 ? CIADDR : requested) == leased ? ACK : NAK);
      default -> null;
    };
  }

  /// The offset of an option's value, or -1 if there is none of this length.
  private static int option(byte[] frame, byte code, int length) {
    int at = OPTIONS;
    while (at + 2 + length <= frame.length && frame[at] != END) {
      if (frame[at] == code && frame[at + 1] == length) {
        return at + 2;
      }
      at += frame[at] == PAD ? 1 : 2 + Byte.toUnsignedInt(frame[at + 1]);
    }
    return -1;
  }

  /// Replies are broadcast, because not every client can receive unicast without an address.
  private byte[] reply(byte[] request, byte type) {
    int bytes = 8 + MESSAGE_BYTES;
    ByteBuffer out = Ipv4Frames.ipv4(TestFrames.BROADCAST, server, -1, Ipv4Frames.UDP, bytes);
    out.putShort((short) SERVER_PORT).putShort((short) CLIENT_PORT).putShort((short) bytes);
    out.put(OP, request, OP, SNAME - OP).put(OP, (byte) 2);
    out.position(OPTIONS - 4).putInt(COOKIE);
    if (type != BOOTP) {
      out.put(MESSAGE_TYPE).put((byte) 1).put(type);
      out.put(SERVER_ID).put((byte) 4).putInt(server);
    }
    if (type != NAK) {
      out.putInt(YIADDR, leased).putInt(SIADDR, server);
      out.put(LEASE_TIME).put((byte) 4).putInt(LEASE_SECONDS);
      out.put(NETMASK).put((byte) 4).putInt(0xffff_ff00);
      out.put(ROUTER).put((byte) 4).putInt(server);
    }
    // Without a boot file iPXE closes its NIC. With one that never comes, it keeps answering.
    int user = option(request, USER_CLASS, 4);
    if (user >= 0 && new String(request, user, 4, StandardCharsets.US_ASCII).equals("iPXE")) {
      String url =
          "http://%s.%s.%s.%s/"
              .formatted(server >>> 24, (server >> 16) & 0xff, (server >> 8) & 0xff, server & 0xff);
      out.put(FILE, url.getBytes(StandardCharsets.US_ASCII));
    }
    TestFrames.complete(out.put(END).array());
    return out.array();
  }
}
