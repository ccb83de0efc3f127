package braid.ssi.ip;

import static braid.ssi.ip.IpOutput.IP;

import braid.port.Ethernet;
import braid.port.Frame;
import braid.ssi.wire.NeighbourDiscovery;
import org.jspecify.annotations.Nullable;

/// Writes the messages of ARP (RFC 826), neighbour discovery (RFC 4861) and multicast listeners
/// (RFC 2710, RFC 3810).
final class NeighbourMessageWriter {
  static final int ARP_BYTES = 28;
  static final int ARP_REQUEST = 1;
  static final int ARP_REPLY = 2;
  static final int OVERRIDE = 0x20;

  private static final int MLD_REPORT = 131;
  private static final int MLD2_REPORT = 143;
  private static final int MODE_IS_EXCLUDE = 2;

  /// A hop-by-hop header before ICMPv6, with a router alert for MLD and two bytes of padding.
  private static final long ROUTER_ALERT = 0x3a00_0502_0000_0100L;

  private final IpOutput out;
  private final Routes routes;
  private final Ip group = new Ip();

  NeighbourMessageWriter(IpOutput out, Routes routes) {
    this.out = out;
    this.routes = routes;
  }

  /// Asks for a station's MAC address.
  ///
  /// @param known the address to confirm, or 0 to ask all stations
  void request(Ip target, long known) {
    Ip from = routes.source(target);
    if (from == null) {
      return;
    }
    if (target.v4()) {
      arp(ARP_REQUEST, from, target, known == 0 ? Ethernet.BROADCAST : known);
    } else {
      Ip to = known == 0 ? group.setGroupOf(target) : target;
      Frame frame = discovery(NeighbourDiscovery.SOLICITATION, 0, from, to, target, true);
      if (frame != null) {
        out.send(frame, known == 0 ? to.groupMac() : known);
      }
    }
  }

  /// Tells all stations the host's addresses, for which they may know another MAC address.
  void announce() {
    reportGroups(false);
    for (Ip own : routes.own) {
      if (own.v4()) {
        arp(ARP_REQUEST, own, own, Ethernet.BROADCAST);
      } else {
        advertiseToAll(own);
      }
    }
  }

  void arp(int operation, Ip from, Ip to, long mac) {
    Frame frame = out.take();
    if (frame != null) {
      Ethernet.write(frame, Ethernet.SHORTEST_BYTES, mac, out.mac, Ethernet.TYPE_ARP);
      Ethernet.arp(frame, IP, operation);
      frame.putMac(IP + 8, out.mac);
      from.write(frame, IP + 14);
      frame.putMac(IP + 18, operation == ARP_REPLY ? mac : 0);
      to.write(frame, IP + 24);
      out.send(frame, mac);
    }
  }

  void advertiseToAll(Ip own) {
    Frame frame = advertisement(own, Ip.ALL_NODES, OVERRIDE);
    if (frame != null) {
      out.send(frame, Ip.ALL_NODES.groupMac());
    }
  }

  /// Returns a frame to send, or null without room. As in Linux, only an advertisement that
  /// overrides has the host's MAC address.
  @Nullable Frame advertisement(Ip own, Ip to, int flags) {
    return discovery(
        NeighbourDiscovery.ADVERTISEMENT, flags, own, to, own, (flags & OVERRIDE) != 0);
  }

  private @Nullable Frame discovery(
      int type, int flags, Ip from, Ip to, Ip target, boolean option) {
    Frame frame = out.take();
    if (frame == null) {
      return null;
    }
    int at = IpOutput.payload(to);
    out.headers(frame, from, to, IpPacket.ICMPV6, option ? 32 : 24, 255, 0);
    frame.put64(at, (long) type << 56 | (long) flags << 24);
    target.write(frame, at + 8);
    if (option) {
      boolean asks = type == NeighbourDiscovery.SOLICITATION;
      frame.put8(
          at + 24, asks ? NeighbourDiscovery.OPTION_SOURCE : NeighbourDiscovery.OPTION_TARGET);
      frame.put8(at + 25, 1);
      frame.putMac(at + 26, out.mac);
    }
    IpOutput.checksum(frame, at, IpPacket.ICMPV6);
    return frame;
  }

  /// Reports the solicited-node groups. A switch that snoops passes no solicitation without that.
  void reportGroups(boolean version1) {
    Ip from = routes.linkLocal;
    for (int i = 0; from != null && i < routes.own.length; i++) {
      Frame frame = routes.own[i].v4() ? null : out.take();
      if (frame == null) {
        continue;
      }
      group.setGroupOf(routes.own[i]);
      Ip to = version1 ? group : Ip.MLD_ROUTERS;
      int at = IpOutput.payload(to) + 8;
      out.headers(frame, from, to, 0, version1 ? 32 : 36, 1, 0);
      frame.put64(at - 8, ROUTER_ALERT);
      frame.put64(at, version1 ? (long) MLD_REPORT << 56 : (long) MLD2_REPORT << 56 | 1);
      frame.put32(at + 8, MODE_IS_EXCLUDE << 24);
      group.write(frame, at + (version1 ? 8 : 12));
      IpOutput.checksum(frame, at, IpPacket.ICMPV6);
      out.send(frame, to.groupMac());
    }
  }
}
