package braid.daemon.diagnosis.drill;

import braid.port.Ethernet;
import braid.port.Frame;
import braid.ssi.monitor.ArpProbe;

/// One kind of frame that a check sends through a standby member and back: UDP to the discard port
/// between link-local addresses, or a frame that is not IP.
///
/// @param ip    false for the frame that shows whether the two ports reach each other at all
/// @param tag   EtherType and VLAN of its tag, 0 for none
/// @param bytes of the IP packet
record TestPacket(boolean ip, int tag, int bytes) {
  private static final int SMALL_BYTES = 64;
  private static final int UDP_BYTES = 8;
  private static final int DISCARD = 9;

  /// A dynamic port. Switches drop packets whose two ports are equal as a "blat attack".
  private static final int SOURCE_PORT = 49_161;

  /// IEEE 802 Local Experimental EtherType 2.
  private static final int EXPERIMENTAL = 0x88b6;

  /// Packet filters for IP let it pass.
  static final TestPacket CONTROL = new TestPacket(false, 0, SMALL_BYTES);

  static final TestPacket SMALL = new TestPacket(true, 0, SMALL_BYTES);

  static TestPacket fullSized(int mtu) {
    return new TestPacket(true, 0, Math.clamp(mtu, SMALL_BYTES, Ipv4Packets.BYTES_MAX));
  }

  static TestPacket tagged(int tag) {
    return new TestPacket(true, tag, SMALL_BYTES);
  }

  int vlan() {
    return tag & Ethernet.VLAN_MASK;
  }

  /// Makes `frame` this packet.
  ///
  /// @param token identifies it to the receiver
  void write(Frame frame, long source, long destination, long token) {
    int at = Ethernet.HEADER_BYTES + (tag == 0 ? 0 : Ethernet.TAG_BYTES);
    Ethernet.write(frame, at + bytes, destination, source, 0);
    if (tag != 0) {
      frame.put32(Ethernet.TYPE, tag);
    }
    frame.put16(at - 2, ip ? Ethernet.TYPE_IPV4 : EXPERIMENTAL);
    int udp = at + Ipv4Packets.HEADER_BYTES;
    frame.put64(udp + UDP_BYTES, token);
    if (ip) {
      Ipv4Packets.header(
          frame, at, Ipv4Packets.UDP, address(source, destination), address(destination, source));
      frame.put16(udp, SOURCE_PORT);
      frame.put16(udp + 2, DISCARD);
      frame.put16(udp + 4, bytes - Ipv4Packets.HEADER_BYTES);
    }
  }

  /// The two ends never share an address, because switches drop such packets as an attack.
  private static int address(long mac, long other) {
    return ArpProbe.linkLocalSender(mac < other ? mac : other + 1);
  }

  /// The token of a frame that may be a test packet; 0 when it is too short.
  static long token(Frame frame) {
    int at =
        Ethernet.HEADER_BYTES
            + (Ethernet.tag(Ethernet.type(frame)) ? Ethernet.TAG_BYTES : 0)
            + Ipv4Packets.HEADER_BYTES
            + UDP_BYTES;
    return frame.headLength() < at + Long.BYTES ? 0 : frame.i64(at);
  }
}
