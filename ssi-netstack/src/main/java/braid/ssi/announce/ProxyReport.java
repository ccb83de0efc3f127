package braid.ssi.announce;

import braid.port.Ethernet;
import braid.port.Frame;
import braid.ssi.wire.NeighbourDiscovery;
import java.net.Inet6Address;
import java.net.InetAddress;
import org.jspecify.annotations.Nullable;

/// Writes IGMP and MLD reports on behalf of listeners behind a bridge (RFC 4541, 2.1.1). Any
/// thread.
public final class ProxyReport {
  private static final int IGMP = 2;
  private static final int ICMPV6 = 58;
  private static final int IGMP_V2_REPORT = 0x16;
  private static final int IGMP_V3_REPORT = 0x22;
  private static final int MLD_V1_REPORT = 131;
  private static final int MLD_V2_REPORT = 143;
  private static final int MODE_IS_INCLUDE = 1;

  /// All routers that understand IGMPv3, and MLDv2.
  private static final InetAddress IGMP_V3_ROUTERS = InetAddress.ofLiteral("224.0.0.22");

  private static final InetAddress MLD_V2_ROUTERS = InetAddress.ofLiteral("ff02::16");
  private static final long IGMP_MAC = 0x0100_5e00_0000L;
  private static final long MLD_MAC = 0x3333_0000_0000L;
  private static final int IP = Ethernet.HEADER_BYTES;

  /// The IP headers, with their router alert options.
  private static final int IPV4_BYTES = 24;

  private static final int IPV6_BYTES = 48;

  private ProxyReport() {}

  /// Makes `frame` an untagged report: IGMPv2 or MLDv1, which every snooping switch reads, or the
  /// next version for a group with a source.
  ///
  /// @param mac    of the sender
  /// @param source null for any
  public static void write(Frame frame, long mac, InetAddress group, @Nullable InetAddress source) {
    if (group instanceof Inet6Address) {
      mld(frame, mac, group, source);
    } else {
      igmp(frame, mac, group, source);
    }
  }

  private static void igmp(Frame frame, long mac, InetAddress group, @Nullable InetAddress source) {
    int bytes = source == null ? 8 : 20;
    int length = Math.max(Ethernet.SHORTEST_BYTES, IP + IPV4_BYTES + bytes);
    Ethernet.write(frame, length, 0, mac, Ethernet.TYPE_IPV4);
    // Version 4, 6 words with the router alert option (RFC 2113), internetwork control, TTL 1.
    frame.put16(IP, 0x46c0);
    frame.put16(IP + 2, IPV4_BYTES + bytes);
    frame.put16(IP + 6, 0x4000);
    frame.put16(IP + 8, 0x0100 | IGMP);
    put(frame, IP + 16, source == null ? group : IGMP_V3_ROUTERS);
    frame.put32(IP + 20, 0x9404_0000);
    frame.put16(IP + 10, checksum(frame, IP, IPV4_BYTES, 0));
    frame.putMac(Ethernet.DESTINATION, IGMP_MAC | (frame.i32(IP + 16) & 0x7f_ffff));
    int message = IP + IPV4_BYTES;
    frame.put8(message, source == null ? IGMP_V2_REPORT : IGMP_V3_REPORT);
    if (source == null) {
      put(frame, message + 4, group);
    } else {
      record(frame, message, group, source);
    }
    frame.put16(message + 2, checksum(frame, message, bytes, 0));
  }

  private static void mld(Frame frame, long mac, InetAddress group, @Nullable InetAddress source) {
    int bytes = source == null ? 24 : 44;
    Ethernet.write(frame, IP + IPV6_BYTES + bytes, 0, mac, Ethernet.TYPE_IPV6);
    frame.put8(IP, 0x60);
    frame.put16(IP + 4, IPV6_BYTES - 40 + bytes);
    // Next header hop-by-hop, hop limit 1.
    frame.put16(IP + 6, 0x0001);
    NeighbourDiscovery.address(frame, IP + 8, NeighbourDiscovery.LINK_LOCAL_HIGH, mac);
    put(frame, IP + 24, source == null ? group : MLD_V2_ROUTERS);
    // ICMPv6 follows; router alert of value 0, MLD (RFC 2711); padding.
    frame.put64(IP + 40, 0x3a00_0502_0000_0100L);
    frame.putMac(Ethernet.DESTINATION, MLD_MAC | Integer.toUnsignedLong(frame.i32(IP + 36)));
    int message = IP + IPV6_BYTES;
    frame.put8(message, source == null ? MLD_V1_REPORT : MLD_V2_REPORT);
    if (source == null) {
      put(frame, message + 8, group);
    } else {
      record(frame, message, group, source);
    }
    // RFC 4443 2.3: addresses, length, next header, message.
    int pseudo = sum(frame, IP + 8, 32) + bytes + ICMPV6;
    frame.put16(message + 2, checksum(frame, message, bytes, pseudo));
  }

  /// One record with one source; IGMPv3 and MLDv2 have it at the same place.
  private static void record(Frame frame, int message, InetAddress group, InetAddress source) {
    frame.put16(message + 6, 1);
    frame.put8(message + 8, MODE_IS_INCLUDE);
    frame.put16(message + 10, 1);
    put(frame, message + 12, group);
    put(frame, message + 12 + group.getAddress().length, source);
  }

  private static void put(Frame frame, int at, InetAddress address) {
    byte[] bytes = address.getAddress();
    for (int i = 0; i < bytes.length; i++) {
      frame.put8(at + i, bytes[i]);
    }
  }

  private static int sum(Frame frame, int at, int bytes) {
    int sum = 0;
    for (int i = at; i < at + bytes; i += 2) {
      sum += frame.u16(i);
    }
    return sum;
  }

  private static int checksum(Frame frame, int at, int bytes, int start) {
    int sum = start + sum(frame, at, bytes);
    sum = (sum & 0xffff) + (sum >>> 16);
    sum = (sum & 0xffff) + (sum >>> 16);
    return ~sum & 0xffff;
  }
}
