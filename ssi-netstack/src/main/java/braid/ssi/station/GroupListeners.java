package braid.ssi.station;

import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.offload.Checksum;
import braid.port.wire.VlanTag;
import braid.ssi.wire.NeighbourDiscovery;
import java.util.BitSet;

/// The segments in which the stations of one port use IGMP or MLD, and the general queries that
/// make them report their groups again (RFC 3376, 4.1; RFC 3810, 5.1).
///
/// The groups themselves are not stored. Only the stations know which they listen to now, their
/// answers move the groups in snooping switches, and any number of groups costs one bit here.
final class GroupListeners {
  private static final int IGMP = 2;
  private static final int IGMP_QUERY = 0x11;
  private static final int IGMP_V3_REPORT = 0x22;
  private static final int ICMPV6 = 58;
  private static final int MLD_QUERY = 130;
  private static final int MLD_V1_REPORT = 131;
  private static final int MLD_V2_REPORT = 143;

  /// With the router alert option, or the hop-by-hop header that holds it.
  private static final int IPV4_BYTES = 24;

  private static final int IPV6_BYTES = 48;
  private static final int MLD_QUERY_BYTES = 28;

  /// Routers leave their timers alone; the default robustness of 2 and query interval of 125 s.
  private static final int FLAGS_AND_INTERVAL = 0x0a7d;

  /// Bit `2 * segment` for IGMP and the next for MLD; segments as in [PortStations#inside].
  final BitSet queries = new BitSet(0);

  private boolean igmpV3;
  private boolean igmpOlder;

  /// Notes a multicast frame of a station if it is a membership report.
  void read(Frame frame, int segment) {
    int at = VlanTag.payload(frame);
    int type = frame.headLength() < at + 20 ? 0 : VlanTag.type(frame);
    if (type == Ethernet.TYPE_IPV4 && frame.u8(at + 9) == IGMP) {
      int message = byteAt(frame, at + (frame.u8(at) & 0xf) * 4);
      if (message != IGMP_QUERY) {
        igmpV3 |= message == IGMP_V3_REPORT;
        igmpOlder |= message != IGMP_V3_REPORT;
        queries.set(2 * segment);
      }
    } else if (type == Ethernet.TYPE_IPV6
        && frame.u8(at + 6) == 0
        && byteAt(frame, at + 40) == ICMPV6) {
      int message = byteAt(frame, at + 40 + (byteAt(frame, at + 41) + 1) * 8);
      if (message == MLD_V1_REPORT || message == MLD_V2_REPORT) {
        queries.set(2 * segment + 1);
      }
    }
  }

  private static int byteAt(Frame frame, int at) {
    return at < frame.headLength() ? frame.u8(at) : 0;
  }

  /// Makes `frame` the query for a bit of [#queries].
  void write(Frame frame, int query, long source) {
    if (query % 2 == 0) {
      igmpQuery(frame, source);
    } else {
      mldQuery(frame, source);
    }
    Segments.tag(frame, query / 2);
  }

  /// From 0.0.0.0, which takes no part in the election of a querier (RFC 4541, 2.1.1).
  private void igmpQuery(Frame frame, long source) {
    Ethernet.write(frame, Ethernet.SHORTEST_BYTES, 0x0100_5e00_0001L, source, Ethernet.TYPE_IPV4);
    int at = Ethernet.HEADER_BYTES;
    // Version 4, 6 words, internetwork control, 36 bytes; TTL 1; to 224.0.0.1; router alert.
    frame.put32(at, 0x46c0_0024);
    frame.put16(at + 8, 0x0100 | IGMP);
    frame.put32(at + 16, 0xe000_0001);
    frame.put32(at + 20, 0x9404_0000);
    Checksum.complete(frame, at, 10);
    int message = at + IPV4_BYTES;
    frame.put8(message, IGMP_QUERY);
    // Tenths of a second for the answer. A version 2 host takes 0 for a version 1 query.
    frame.put8(message + 1, igmpV3 && !igmpOlder ? 0 : 1);
    frame.put16(message + 8, FLAGS_AND_INTERVAL);
    Checksum.complete(frame, message, 2);
  }

  /// From the highest link-local address, which loses the election of a querier.
  private static void mldQuery(Frame frame, long source) {
    int at = Ethernet.HEADER_BYTES;
    int message = at + IPV6_BYTES;
    Ethernet.write(frame, message + MLD_QUERY_BYTES, 0x3333_0000_0001L, source, Ethernet.TYPE_IPV6);
    frame.put8(at, 0x60);
    frame.put16(at + 4, 8 + MLD_QUERY_BYTES);
    frame.put8(at + NeighbourDiscovery.HOP_LIMIT, 1);
    NeighbourDiscovery.address(
        frame, at + NeighbourDiscovery.SOURCE, NeighbourDiscovery.LINK_LOCAL_HIGH, -1);
    NeighbourDiscovery.address(
        frame, at + NeighbourDiscovery.DESTINATION, NeighbourDiscovery.MULTICAST_HIGH, 1);
    // ICMPv6 follows; router alert for MLD (RFC 2711); padding.
    frame.put64(at + 40, 0x3a00_0502_0000_0100L);
    frame.put8(message, MLD_QUERY);
    // The pseudo-header: fe80 + ff02 + 0001, folded (words of all ones add nothing), and the rest.
    frame.put16(message + 2, 0xfd84 + MLD_QUERY_BYTES + ICMPV6);
    frame.put16(message + 4, 10); // milliseconds for the answer
    frame.put16(message + 24, FLAGS_AND_INTERVAL);
    Checksum.complete(frame, message, 2);
  }
}
