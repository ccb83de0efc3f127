package braid.ssi.wire;

import braid.port.Ethernet;
import java.util.List;
import java.util.stream.Collectors;

/// MAC addresses as the low 48 bits of a long.
public final class Macs {
  private static final long LOCAL = 0x0200_0000_0000L;

  private Macs() {}

  /// Refuses an address that is not a station's.
  public static void check(long mac) {
    if (!station(mac) || mac > Ethernet.BROADCAST) {
      throw new IllegalArgumentException("not a unicast MAC: " + Long.toHexString(mac));
    }
  }

  /// An address that one station can have, and so a source: neither zero nor a group's.
  public static boolean station(long mac) {
    return mac > 0 && !Ethernet.group(mac);
  }

  /// The address a member probes from. It is never a host's: a probe from a backup member with a
  /// host's address would attract the host's traffic to that member's switch port.
  public static long probe(long member, LocalAddresses hosts) {
    return hosts.contains(member) ? (member ^ 0x80_0000L) | LOCAL : member;
  }

  /// For messages: two digits a byte, colons between.
  public static String text(long mac) {
    return "%012x".formatted(mac).replaceAll("(..)(?!$)", "$1:");
  }

  /// For messages.
  public static String text(List<Long> macs) {
    return macs.stream().map(Macs::text).collect(Collectors.joining(", "));
  }

  /// Whether it is an address of VRRP (RFC 5798, 7.3) or CARP, which several hosts share.
  public static boolean virtualRouter(long mac) {
    return mac >>> 8 == 0x5e_0001 || mac >>> 8 == 0x5e_0002;
  }
}
