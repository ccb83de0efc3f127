package braid.port.flow;

import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.wire.VlanTag;

/// The hash by which network cards spread what they receive over their queues (receive-side
/// scaling; VIRTIO 1.3, 5.1.6.4.3), with the key and the types that a driver has chosen.
///
/// **Theory of operation.** Addresses and ports are a string of bits, in the order in which they
/// are on the wire. For each bit that is set, 32 bits of the key, from the same position on, are
/// added without carry. A table has the sums for each value of each byte.
///
/// Looks at the head of a frame only. Extension headers of IPv6 are passed over, and a fragment has
/// no ports. **Thread**: one; allocates only when made.
public final class ToeplitzHash {
  /// Bytes of the longest key: enough for the longest input.
  public static final int KEY_BYTES = 40;

  /// Type: IPv4 addresses.
  public static final int IPV4 = 1;

  /// Type: IPv4 addresses and TCP ports.
  public static final int TCPV4 = 1 << 1;

  /// Type: IPv4 addresses and UDP ports.
  public static final int UDPV4 = 1 << 2;

  /// Type: IPv6 addresses.
  public static final int IPV6 = 1 << 3;

  /// Type: IPv6 addresses and TCP ports.
  public static final int TCPV6 = 1 << 4;

  /// Type: IPv6 addresses and UDP ports.
  public static final int UDPV6 = 1 << 5;

  /// All types that there are here.
  public static final int TYPES = IPV4 | TCPV4 | UDPV4 | IPV6 | TCPV6 | UDPV6;

  private static final int INPUT_BYTES = 36;
  private static final int PORTS_BYTES = 4;
  private static final int IPV4_BYTES = 20;
  private static final int IPV6_BYTES = 40;
  private static final int TCP = 6;
  private static final int UDP = 17;
  private static final int HOP_BY_HOP = 0;
  private static final int ROUTING = 43;
  private static final int DESTINATION_OPTIONS = 60;

  /// Most extension headers that are passed over.
  private static final int EXTENSIONS_MAX = 4;

  private final int types;

  /// By position and value of a byte.
  private final int[] sums = new int[INPUT_BYTES * 256];

  private int value;

  /// @param types which hashes are wanted
  /// @param key   at most [#KEY_BYTES]; a shorter one goes on with zeros
  public ToeplitzHash(int types, byte[] key) {
    if ((types & ~TYPES) != 0 || key.length > KEY_BYTES) {
      throw new IllegalArgumentException("types " + types + ", key of " + key.length + " bytes");
    }
    this.types = types;
    for (int bit = 0; bit < INPUT_BYTES * 8; bit++) {
      int window = 0;
      for (int i = 0; i < Integer.SIZE; i++) {
        int at = bit + i;
        boolean set = at / 8 < key.length && ((key[at / 8] >> (7 - at % 8)) & 1) != 0;
        window = window << 1 | (set ? 1 : 0);
      }
      int mask = 0x80 >> (bit % 8);
      for (int each = 0; each < 256; each++) {
        sums[bit / 8 * 256 + each] ^= (each & mask) != 0 ? window : 0;
      }
    }
  }

  /// Hashes a frame by the most that its headers have and that is wanted.
  ///
  /// @return the type; 0 when there is no hash
  public int of(Frame frame) {
    value = 0;
    int at = VlanTag.payload(frame);
    return switch (VlanTag.type(frame)) {
      case Ethernet.TYPE_IPV4 -> ipv4(frame, at);
      case Ethernet.TYPE_IPV6 -> ipv6(frame, at);
      default -> 0;
    };
  }

  /// The hash of the last frame, when it had one.
  public int value() {
    return value;
  }

  private int ipv4(Frame frame, int ip) {
    if (ip + IPV4_BYTES > frame.headLength()) {
      return 0;
    }
    boolean fragment = (frame.u16(ip + 6) & 0x3fff) != 0;
    int protocol = fragment ? -1 : frame.u8(ip + 9);
    int ports = ip + (frame.u8(ip) & 0xf) * 4;
    return hash(frame, ip + 12, 8, ports, protocol, IPV4);
  }

  private int ipv6(Frame frame, int ip) {
    if (ip + IPV6_BYTES > frame.headLength()) {
      return 0;
    }
    int protocol = frame.u8(ip + 6);
    int at = ip + IPV6_BYTES;
    for (int i = 0; i < EXTENSIONS_MAX && skipped(protocol); i++) {
      if (at + 2 > frame.headLength()) {
        break;
      }
      protocol = frame.u8(at);
      at += (frame.u8(at + 1) + 1) * 8;
    }
    return hash(frame, ip + 8, 32, at, protocol, IPV6);
  }

  private static boolean skipped(int protocol) {
    return protocol == HOP_BY_HOP || protocol == ROUTING || protocol == DESTINATION_OPTIONS;
  }

  /// @param plain the type without ports; those with TCP's and UDP's ports are the next two
  private int hash(Frame frame, int addresses, int bytes, int ports, int protocol, int plain) {
    int type = protocol == TCP ? plain << 1 : protocol == UDP ? plain << 2 : 0;
    boolean withPorts = (types & type) != 0 && ports + PORTS_BYTES <= frame.headLength();
    if (!withPorts && (types & plain) == 0) {
      return 0;
    }
    int sum = sum(frame, addresses, bytes, 0);
    value = withPorts ? sum ^ sum(frame, ports, PORTS_BYTES, bytes) : sum;
    return withPorts ? type : plain;
  }

  private int sum(Frame frame, int from, int bytes, int position) {
    int sum = 0;
    for (int i = 0; i < bytes; i++) {
      sum ^= sums[(position + i) * 256 + frame.u8(from + i)];
    }
    return sum;
  }
}
