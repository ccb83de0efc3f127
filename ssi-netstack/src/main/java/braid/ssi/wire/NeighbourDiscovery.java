package braid.ssi.wire;

import braid.port.Frame;

/// IPv6 neighbour discovery messages (RFC 4861, 4), read and written. Offsets count from the first
/// byte of the IPv6 header.
///
/// | offset | bytes | what |
/// |---|---|---|
/// | 0 | 4 | version 6 |
/// | 4 | 2 | payload length |
/// | 6 | 1 | next header 58, ICMPv6 |
/// | 7 | 1 | hop limit 255: it came from this link |
/// | 8 | 16 | source |
/// | 24 | 16 | destination |
/// | 40 | 1 | ICMPv6 type |
/// | 42 | 2 | checksum |
/// | 44 | 1 | flags of an advertisement: 0x80 router, 0x40 solicited, 0x20 override |
/// | 48 | 16 | target |
/// | 64 | 8 | option: type, length in units of 8 bytes, link-layer address |
public final class NeighbourDiscovery {
  public static final int SOLICITATION = 135;
  public static final int ADVERTISEMENT = 136;
  public static final int REDIRECT = 137;

  public static final int FLAG_SOLICITED = 0x40;

  public static final int HOP_LIMIT = 7;
  public static final int SOURCE = 8;
  public static final int DESTINATION = 24;
  public static final int TYPE = 40;
  public static final int CHECKSUM = 42;
  public static final int FLAGS = 44;
  public static final int TARGET = 48;

  /// Through the target, without options.
  static final int READ_BYTES = 64;

  /// With one link-layer address option.
  public static final int BYTES = 72;

  /// An option's length counts units of so many bytes.
  public static final int OPTION_UNIT = 8;

  /// Option with the link-layer address of the sender.
  public static final int OPTION_SOURCE = 1;

  /// Option with the link-layer address of the target.
  public static final int OPTION_TARGET = 2;

  public static final long LINK_LOCAL_HIGH = 0xfe80_0000_0000_0000L;
  public static final long MULTICAST_HIGH = 0xff02_0000_0000_0000L;

  static final int NEXT_HEADER = 6;
  private static final int ICMPV6 = 58;
  private static final int OPTION = 64;
  private static final int ICMP_BYTES = BYTES - TYPE;

  private static final int FIRST_TYPE = 133;

  /// Where the options begin in each message from 133 to 137, from the ICMPv6 type.
  private static final int[] OPTIONS = {8, 16, 24, 24, 40};

  private NeighbourDiscovery() {}

  /// The ICMPv6 type of a message long enough to hold a target, 0 when it is another.
  public static int type(Frame frame, int at) {
    boolean icmp = frame.headLength() >= at + READ_BYTES && frame.u8(at + NEXT_HEADER) == ICMPV6;
    return icmp ? frame.u8(at + TYPE) : 0;
  }

  /// Offset in the frame of the first option of a message from 133 to 137, which may lie behind the
  /// head; 0 for every other packet.
  public static int options(Frame frame, int at) {
    int icmp = at + TYPE;
    if (frame.headLength() <= icmp || frame.u8(at + NEXT_HEADER) != ICMPV6) {
      return 0;
    }
    int fixed = fixedBytes(frame.u8(icmp));
    return fixed == 0 ? 0 : icmp + fixed;
  }

  /// Bytes before the options in a message of this ICMPv6 type, 0 unless that is 133 to 137.
  public static int fixedBytes(int type) {
    int message = type - FIRST_TYPE;
    return message < 0 || message >= OPTIONS.length ? 0 : OPTIONS[message];
  }

  public static void address(Frame frame, int offset, long high, long low) {
    frame.put64(offset, high);
    frame.put64(offset + 8, low);
  }

  public static boolean isAt(Frame frame, int offset, long high, long low) {
    return frame.i64(offset) == high && frame.i64(offset + 8) == low;
  }

  /// Completes a message whose addresses and target are written: everything else, then the
  /// checksum.
  ///
  /// @param mac for the option
  public static void finish(Frame frame, int at, int type, int flags, long mac) {
    frame.put8(at, 0x60);
    frame.put16(at + 4, ICMP_BYTES);
    frame.put8(at + NEXT_HEADER, ICMPV6);
    frame.put8(at + HOP_LIMIT, 255);
    frame.put8(at + TYPE, type);
    frame.put8(at + FLAGS, flags);
    frame.put8(at + OPTION, type == ADVERTISEMENT ? OPTION_TARGET : OPTION_SOURCE);
    frame.put8(at + OPTION + 1, 1);
    frame.putMac(at + OPTION + 2, mac);
    frame.put16(at + CHECKSUM, checksum(frame, at));
  }

  /// RFC 4443 2.3: both addresses, length, next header, message.
  private static int checksum(Frame frame, int at) {
    int sum = ICMP_BYTES + ICMPV6;
    for (int i = at + SOURCE; i < at + BYTES; i += 2) {
      sum += frame.u16(i);
    }
    sum = (sum & 0xffff) + (sum >>> 16);
    sum = (sum & 0xffff) + (sum >>> 16);
    return ~sum & 0xffff;
  }
}
