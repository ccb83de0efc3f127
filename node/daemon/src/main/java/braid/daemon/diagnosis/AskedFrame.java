package braid.daemon.diagnosis;

import braid.control.TraceRequest;
import braid.daemon.runtime.NodeThreads;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.FramePool;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Locale;

/// The frame that an operator asks about, with the headers that decide its way and nothing behind
/// them. It lies in memory of its own and is never sent.
///
/// @param destination MAC address
/// @param source      MAC address
/// @param vlan        of its tag, 0 for none
/// @param payload     what the IP packet carries
/// @param from        sender; a port where the payload has one, an identifier in an echo request
/// @param to          receiver, of the same kind
record AskedFrame(
    long destination,
    long source,
    int vlan,
    TraceRequest.Payload payload,
    TraceRequest.End from,
    TraceRequest.End to) {
  private static final int BYTES = 192;
  private static final int TTL = 64;
  private static final int TCP = 6;
  private static final int UDP = 17;
  private static final int ICMP = 1;
  private static final int ICMPV6 = 58;
  private static final int ECHO = 8;
  private static final int ECHO_V6 = 128;
  private static final int SYN = 2;

  /// Writes it.
  Frame frame() {
    FramePool pool = new FramePool(NodeThreads.memory(FramePool.bytesFor(1, BYTES)), BYTES, 0);
    Frame frame = pool.take();
    if (frame == null) {
      throw new AssertionError("a new pool without a frame");
    }
    ByteBuffer bytes = ByteBuffer.allocate(BYTES - Frame.HEADER_BYTES - Ethernet.TAG_BYTES);
    mac(bytes, destination);
    mac(bytes, source);
    if (vlan != 0) {
      bytes.putShort((short) Ethernet.TYPE_VLAN).putShort((short) vlan);
    }
    if (to.address() instanceof Inet6Address) {
      ipv6(bytes);
    } else {
      ipv4(bytes);
    }
    byte[] whole = new byte[Math.max(Ethernet.SHORTEST_BYTES, bytes.position())];
    bytes.flip().get(whole, 0, bytes.limit());
    frame.write(whole);
    return frame;
  }

  private static void mac(ByteBuffer bytes, long mac) {
    bytes.putShort((short) (mac >>> 32)).putInt((int) mac);
  }

  private void ipv4(ByteBuffer bytes) {
    int length = 20 + length();
    bytes.putShort((short) Ethernet.TYPE_IPV4).putShort((short) 0x4500).putShort((short) length);
    bytes.putInt(0x4000).put((byte) TTL).put((byte) protocol(ICMP)).putShort((short) 0);
    bytes.put(from.address().getAddress()).put(to.address().getAddress());
    payload(bytes, ECHO);
  }

  private void ipv6(ByteBuffer bytes) {
    bytes.putShort((short) Ethernet.TYPE_IPV6).putInt(0x6000_0000).putShort((short) length());
    bytes.put((byte) protocol(ICMPV6)).put((byte) TTL);
    bytes.put(from.address().getAddress()).put(to.address().getAddress());
    payload(bytes, ECHO_V6);
  }

  private int protocol(int icmp) {
    return switch (payload) {
      case TCP -> TCP;
      case UDP -> UDP;
      case ICMP -> icmp;
    };
  }

  private int length() {
    return payload == TraceRequest.Payload.TCP ? 20 : 8;
  }

  private void payload(ByteBuffer bytes, int echo) {
    switch (payload) {
      case TCP -> ports(bytes).putLong(0).putShort((short) (0x5000 | SYN)).put(new byte[6]);
      case UDP -> ports(bytes).putShort((short) length()).putShort((short) 0);
      case ICMP ->
          bytes
              .put((byte) echo)
              .put((byte) 0)
              .putShort((short) 0)
              .putShort((short) from.port())
              .putShort((short) 1);
    }
  }

  private ByteBuffer ports(ByteBuffer bytes) {
    return bytes.putShort((short) from.port()).putShort((short) to.port());
  }

  /// The MAC address that IP derives from the address of a group; 0 for a single host.
  static long group(InetAddress ip) {
    byte[] bytes = ip.getAddress();
    if (ip instanceof Inet6Address) {
      return ip.isMulticastAddress()
          ? 0x3333_0000_0000L | (ByteBuffer.wrap(bytes).getInt(12) & 0xffff_ffffL)
          : 0;
    }
    int address = ByteBuffer.wrap(bytes).getInt();
    if (address == -1) {
      return Ethernet.BROADCAST;
    }
    return ip.isMulticastAddress() ? 0x0100_5e00_0000L | (address & 0x7f_ffff) : 0;
  }

  /// Addresses, and what it carries.
  String words() {
    boolean echo = payload == TraceRequest.Payload.ICMP;
    return "%s to %s, %s"
        .formatted(
            echo ? from.address().getHostAddress() : from,
            to,
            echo ? "ICMP echo" : payload.name().toUpperCase(Locale.ROOT));
  }
}
