package braid.ssi.announce;

import braid.port.Frame;
import braid.port.VlanTag;
import braid.ssi.wire.NeighbourDiscovery;
import java.math.BigInteger;
import java.net.Inet6Address;
import java.net.InetAddress;
import org.jspecify.annotations.Nullable;

/// Writes IGMP and MLD reports on behalf of listeners behind a bridge (RFC 4541, 2.1.1). Any
/// thread.
@SuppressWarnings("deprecation") // GroupReport reads an entry of the deprecated table
public final class ProxyReport {
  private ProxyReport() {}

  /// Makes `frame` an untagged report: IGMPv2 or MLDv1, which every snooping switch reads, or the
  /// next version for a group with a source.
  ///
  /// @param mac    of the sender
  /// @param source null for any
  public static void write(Frame frame, long mac, InetAddress group, @Nullable InetAddress source) {
    GroupTable.Entry entry = new GroupTable.Entry();
    entry.mac = mac;
    entry.vlan = VlanTag.NONE;
    entry.ipv6 = group instanceof Inet6Address;
    entry.type = entry.ipv6 ? GroupTable.MLD_V1_REPORT : GroupTable.IGMP_V2_REPORT;
    entry.hostHigh = NeighbourDiscovery.LINK_LOCAL_HIGH;
    entry.hostLow = entry.ipv6 ? mac : 0;
    entry.groupHigh = bits(group, Long.SIZE);
    entry.groupLow = bits(group, 0);
    if (source != null) {
      entry.type = entry.ipv6 ? GroupTable.MLD_V2_REPORT : GroupTable.IGMP_V3_REPORT;
      entry.sourced = true;
      entry.sourceHigh = bits(source, Long.SIZE);
      entry.sourceLow = bits(source, 0);
    }
    GroupReport.write(frame, entry);
  }

  private static long bits(InetAddress address, int from) {
    return new BigInteger(1, address.getAddress()).shiftRight(from).longValue();
  }
}
