package braid.ssi.guard;

import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.wire.VlanTag;
import braid.ssi.wire.NeighbourDiscovery;

/// Writes the question whether a station is still on the LAN: an ARP probe (RFC 5227) or a
/// neighbour solicitation. Neither changes what the station knows about other addresses.
final class LivenessProbe {
  private static final int ARP_REQUEST = 1;
  private static final int ARP_SENDER_MAC = 8;
  private static final int ARP_TARGET_IP = 24;
  private static final long SOLICITED_NODE_LOW = 0x0000_0001_ff00_0000L;
  private static final long SOLICITED_NODE_MAC = 0x3333_ff00_0000L;
  private static final long SOLICITED_BITS = 0xff_ffffL;

  private LivenessProbe() {}

  /// @param host  has an IP address
  /// @param toAll switches may have learned its MAC address elsewhere
  static void write(Frame frame, LanStation host, long source, boolean toAll) {
    int at = Ethernet.HEADER_BYTES;
    if (host.high == 0) {
      long destination = toAll ? Ethernet.BROADCAST : host.mac;
      Ethernet.write(frame, Ethernet.SHORTEST_BYTES, destination, source, Ethernet.TYPE_ARP);
      Ethernet.arp(frame, at, ARP_REQUEST);
      frame.putMac(at + ARP_SENDER_MAC, source);
      frame.put32(at + ARP_TARGET_IP, (int) host.low);
    } else {
      long group = host.low & SOLICITED_BITS;
      int bytes = at + NeighbourDiscovery.BYTES;
      Ethernet.write(frame, bytes, SOLICITED_NODE_MAC | group, source, Ethernet.TYPE_IPV6);
      NeighbourDiscovery.address(
          frame, at + NeighbourDiscovery.SOURCE, NeighbourDiscovery.LINK_LOCAL_HIGH, source);
      NeighbourDiscovery.address(
          frame,
          at + NeighbourDiscovery.DESTINATION,
          NeighbourDiscovery.MULTICAST_HIGH,
          SOLICITED_NODE_LOW | group);
      NeighbourDiscovery.address(frame, at + NeighbourDiscovery.TARGET, host.high, host.low);
      NeighbourDiscovery.finish(frame, at, NeighbourDiscovery.SOLICITATION, 0, source);
    }
    VlanTag.tag(frame, host.vlan);
  }
}
