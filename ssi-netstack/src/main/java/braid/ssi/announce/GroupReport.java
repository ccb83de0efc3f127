package braid.ssi.announce;

import braid.port.Ethernet;
import braid.port.Frame;
import braid.ssi.wire.NeighbourDiscovery;

/// Writes a report that joins one group again, in the protocol in which the host joined it.
@SuppressWarnings("deprecation") // reads an entry of the deprecated table
final class GroupReport {
  /// 224.0.0.22 and ff02::16: all routers that understand version 3 and 2.
  private static final int IGMP_V3_ROUTERS = 0xe000_0016;

  private static final long MLD_V2_ROUTERS_LOW = 0x16;

  private static final long IGMP_MAC = 0x0100_5e00_0000L;
  private static final long MLD_MAC = 0x3333_0000_0000L;

  private static final int IPV4_BYTES = 24;
  private static final int IPV6_BYTES = 48;

  private GroupReport() {}

  static void write(Frame frame, GroupTable.Entry entry) {
    if (entry.ipv6) {
      mld(frame, entry);
    } else {
      igmp(frame, entry);
    }
  }

  /// @return offset of the IP header
  private static int begin(Frame frame, GroupTable.Entry entry, int bytes, long mac, int type) {
    int tag = entry.vlan < 0 ? 0 : Ethernet.TAG_BYTES;
    int whole = Math.max(Ethernet.SHORTEST_BYTES, Ethernet.HEADER_BYTES + tag + bytes);
    Ethernet.write(frame, whole, mac, entry.mac, tag == 0 ? type : Ethernet.TYPE_VLAN);
    if (tag != 0) {
      frame.put16(Ethernet.HEADER_BYTES, entry.vlan);
      frame.put16(Ethernet.HEADER_BYTES + 2, type);
    }
    return Ethernet.HEADER_BYTES + tag;
  }

  private static void igmp(Frame frame, GroupTable.Entry entry) {
    boolean records = entry.type == GroupTable.IGMP_V3_REPORT;
    int bytes = records ? 16 + (entry.sourced ? 4 : 0) : 8;
    int to = records ? IGMP_V3_ROUTERS : (int) entry.groupLow;
    long mac = IGMP_MAC | (to & 0x7f_ffff);
    int at = begin(frame, entry, IPV4_BYTES + bytes, mac, Ethernet.TYPE_IPV4);
    // Version 4, 6 words with the router alert option (RFC 2113), internetwork control, TTL 1.
    frame.put16(at, 0x46c0);
    frame.put16(at + 2, IPV4_BYTES + bytes);
    frame.put16(at + 6, 0x4000);
    frame.put16(at + 8, 0x0100 | GroupTable.IGMP);
    frame.put32(at + 12, (int) entry.hostLow);
    frame.put32(at + 16, to);
    frame.put32(at + 20, 0x9404_0000);
    frame.put16(at + 10, checksum(frame, at, IPV4_BYTES, 0));
    int message = at + IPV4_BYTES;
    frame.put8(message, entry.type);
    if (records) {
      record(frame, message, entry);
      frame.put32(message + 12, (int) entry.groupLow);
      if (entry.sourced) {
        frame.put32(message + 16, (int) entry.sourceLow);
      }
    } else {
      frame.put32(message + 4, (int) entry.groupLow);
    }
    frame.put16(message + 2, checksum(frame, message, bytes, 0));
  }

  /// One record, its addresses left out; IGMPv3 and MLDv2 have it at the same place.
  private static void record(Frame frame, int message, GroupTable.Entry entry) {
    frame.put16(message + 6, 1);
    int type = entry.sourced ? GroupTable.IS_INCLUDE : GroupTable.IS_EXCLUDE;
    frame.put8(message + 8, type);
    frame.put16(message + 10, entry.sourced ? 1 : 0);
  }

  private static void mld(Frame frame, GroupTable.Entry entry) {
    boolean records = entry.type == GroupTable.MLD_V2_REPORT;
    int bytes = records ? 28 + (entry.sourced ? 16 : 0) : 24;
    long high = records ? NeighbourDiscovery.MULTICAST_HIGH : entry.groupHigh;
    long low = records ? MLD_V2_ROUTERS_LOW : entry.groupLow;
    long mac = MLD_MAC | (low & 0xffff_ffffL);
    int at = begin(frame, entry, IPV6_BYTES + bytes, mac, Ethernet.TYPE_IPV6);
    frame.put8(at, 0x60);
    frame.put16(at + 4, IPV6_BYTES - 40 + bytes);
    // Next header hop-by-hop, hop limit 1.
    frame.put16(at + 6, 0x0001);
    NeighbourDiscovery.address(frame, at + 8, entry.hostHigh, entry.hostLow);
    NeighbourDiscovery.address(frame, at + 24, high, low);
    // ICMPv6 follows; router alert of value 0, MLD (RFC 2711); padding.
    frame.put64(at + 40, 0x3a00_0502_0000_0100L);
    int message = at + IPV6_BYTES;
    frame.put8(message, entry.type);
    if (records) {
      record(frame, message, entry);
      NeighbourDiscovery.address(frame, message + 12, entry.groupHigh, entry.groupLow);
      if (entry.sourced) {
        NeighbourDiscovery.address(frame, message + 28, entry.sourceHigh, entry.sourceLow);
      }
    } else {
      NeighbourDiscovery.address(frame, message + 8, entry.groupHigh, entry.groupLow);
    }
    // RFC 4443 2.3: addresses, length, next header, message.
    int pseudo = sum(frame, at + 8, 32) + bytes + 58;
    frame.put16(message + 2, checksum(frame, message, bytes, pseudo));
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
