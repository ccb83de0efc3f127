package braid.port;

/// The Ethernet header (IEEE 802.3) and the types that are looked at or made here.
///
/// ```
///   0 destination, 6 octets   6 source, 6   12 type u16   14 payload
///   with an 802.1Q tag:  12 0x8100   14 priority and VLAN u16   16 type   18 payload
/// ```
/// Offsets count from the first byte of the frame, without virtio_net_hdr.
public final class Ethernet {
  /// Offset of the destination address.
  public static final int DESTINATION = 0;

  /// Offset of the source address.
  public static final int SOURCE = 6;

  /// Offset of the type, behind which a tag or the payload begins.
  public static final int TYPE = 12;

  /// Bytes of the header without a tag: offset of the payload.
  public static final int HEADER_BYTES = 14;

  /// Bytes of an 802.1Q tag, which pushes what follows the addresses back.
  public static final int TAG_BYTES = 4;

  /// The VLAN identifier in a tag.
  public static final int VLAN_MASK = 0xfff;

  /// Shortest frame without FCS; shorter ones are filled with zeros.
  public static final int SHORTEST_BYTES = 60;

  /// The address of all stations.
  public static final long BROADCAST = 0xffff_ffff_ffffL;

  public static final int TYPE_IPV4 = 0x0800;
  public static final int TYPE_ARP = 0x0806;
  public static final int TYPE_BATMAN = 0x4305;
  public static final int TYPE_RARP = 0x8035;
  public static final int TYPE_VLAN = 0x8100;
  public static final int TYPE_IPV6 = 0x86dd;

  /// IEEE 802.3 annex 57A: slow protocols, link aggregation among them.
  public static final int TYPE_SLOW = 0x8809;

  public static final int TYPE_MPLS = 0x8847;
  public static final int TYPE_MPLS_MULTICAST = 0x8848;
  public static final int TYPE_PPPOE_SESSION = 0x8864;

  /// IEEE 802.1ad: the outer tag of two.
  public static final int TYPE_SERVICE_VLAN = 0x88a8;

  public static final int TYPE_TIPC = 0x88ca;
  public static final int TYPE_PTP = 0x88f7;
  public static final int TYPE_PRP = 0x88fb;

  /// IEEE 802.1Q-2018 table 20-1: connectivity fault management.
  public static final int TYPE_CFM = 0x8902;

  public static final int TYPE_FCOE = 0x8906;
  public static final int TYPE_HSR = 0x892f;

  private Ethernet() {}

  /// The type of an untagged frame, 0 when the frame is too short to have one.
  public static int type(Frame frame) {
    return frame.headLength() < HEADER_BYTES ? 0 : frame.u16(TYPE);
  }

  /// A type that is a tag, behind which another type follows.
  public static boolean tag(int type) {
    return type == TYPE_VLAN || type == TYPE_SERVICE_VLAN;
  }

  /// The type behind the outermost tag, 0 when there is none.
  public static int innerType(Frame frame) {
    int type = type(frame);
    if (!tag(type)) {
      return type;
    }
    return frame.headLength() < HEADER_BYTES + TAG_BYTES ? 0 : frame.u16(TYPE + TAG_BYTES);
  }

  /// An address of many: broadcast or multicast.
  public static boolean group(long mac) {
    return (mac & 0x0100_0000_0000L) != 0;
  }

  /// IP to one station: the one kind of frame that no check of a bond sends and that may change its
  /// source address on the way.
  public static boolean unicastIp(Frame frame) {
    int type = innerType(frame);
    return (type == TYPE_IPV4 || type == TYPE_IPV6) && !group(frame.mac(DESTINATION));
  }

  /// Makes `frame` one of `bytes` zero bytes with a plain virtio_net_hdr and this Ethernet header.
  public static void write(Frame frame, int bytes, long destination, long source, int type) {
    frame.headLength(bytes);
    frame.plainHeader();
    long at = frame.head();
    int i = 0;
    for (; i + 8 <= bytes; i += 8) {
      Memory.putLong(at + i, 0);
    }
    for (; i < bytes; i++) {
      Memory.putByte(at + i, (byte) 0);
    }
    frame.putMac(DESTINATION, destination);
    frame.putMac(SOURCE, source);
    frame.put16(TYPE, type);
  }

  /// Writes the constant part of ARP or RARP for IPv4 on Ethernet (RFC 826) at `at`, and the
  /// operation.
  public static void arp(Frame frame, int at, int operation) {
    frame.put16(at, 1);
    frame.put16(at + 2, 0x0800);
    frame.put16(at + 4, 0x0604);
    frame.put16(at + 6, operation);
  }
}
