package braid.ssi.ip;

import braid.port.Counter;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.offload.Checksum;
import braid.ssi.wire.NeighbourDiscovery;

/// Checks each received frame as Linux does, and passes it to its protocol.
final class IpInput {
  private static final int HOP_BY_HOP = 0;
  private static final int ROUTING = 43;
  private static final int FRAGMENT = 44;
  private static final int NO_NEXT_HEADER = 59;
  private static final int DESTINATION_OPTIONS = 60;
  private static final int LOOSE_ROUTE = 131;
  private static final int STRICT_ROUTE = 137;
  private static final int MLD_QUERY = 130;

  private final IpPacket packet = new IpPacket();
  private final Frame frame = packet.frame;
  private final IpOutput out;
  private final IpCounters counters;
  private final Routes routes;
  private final NeighbourMessageWriter writer;
  private final NeighbourMessageReader neighbours;
  private final IcmpOutput icmp;
  private final Udp udp;

  IpInput(
      IpOutput out,
      Routes routes,
      NeighbourMessageWriter writer,
      NextHops hops,
      IcmpOutput icmp,
      Udp udp) {
    this.out = out;
    this.counters = out.counters;
    this.routes = routes;
    this.writer = writer;
    this.neighbours = new NeighbourMessageReader(out, routes, writer, hops);
    this.icmp = icmp;
    this.udp = udp;
  }

  /// Handles a frame, which stays the caller's.
  void read(Frame received) {
    if (received.length() < Ethernet.HEADER_BYTES || !frame.copyOf(received)) {
      counters.invalid.add(1);
      return;
    }
    long mac = frame.mac(Ethernet.DESTINATION);
    packet.ownMac = mac == out.mac;
    packet.ip = Ethernet.HEADER_BYTES;
    int type = Ethernet.type(frame);
    // A tag of VLAN 0 has only a priority.
    if (Ethernet.tag(type)
        && Ethernet.innerType(frame) != 0
        && (frame.u16(packet.ip) & Ethernet.VLAN_MASK) == 0) {
      type = Ethernet.innerType(frame);
      packet.ip += Ethernet.TAG_BYTES;
    }
    switch (packet.ownMac || Ethernet.group(mac) ? type : 0) {
      case Ethernet.TYPE_ARP -> neighbours.arp(packet);
      case Ethernet.TYPE_IPV4 -> version4(packet.ip);
      case Ethernet.TYPE_IPV6 -> version6(packet.ip);
      default -> counters.ignored.add(1);
    }
  }

  /// Counts a packet that is not handled. One that was meant for many hosts is no loss of ours.
  private void drop(Counter why) {
    (packet.ownMac ? why : counters.ignored).add(1);
  }

  /// Whether the packet is for this host, from a source that it may have.
  private boolean accepted() {
    packet.ownAddress = routes.owns(packet.destination);
    if (!packet.ownAddress && !routes.hears(packet.destination)) {
      counters.ignored.add(1);
      return false;
    }
    boolean toAll = packet.destination.multicast() || packet.destination.is(Ip.BROADCAST);
    if (routes.neighbour(packet.source) || (packet.source.unspecified() && toAll)) {
      return true;
    }
    drop(counters.invalid);
    return false;
  }

  private void version4(int ip) {
    if (frame.length() < ip + IpPacket.V4_BYTES || frame.u8(ip) >> 4 != 4) {
      drop(counters.invalid);
      return;
    }
    packet.payload = ip + 4 * (frame.u8(ip) & 0xf);
    packet.end = ip + frame.u16(ip + 2);
    packet.source.set4(frame.i32(ip + 12));
    packet.destination.set4(frame.i32(ip + 16));
    if (packet.payload < ip + IpPacket.V4_BYTES
        || packet.end < packet.payload
        || packet.end > frame.length()
        || Checksum.fold(Checksum.sum(frame.head() + ip, packet.payload - ip)) != 0xffff
        || !optionsHold(ip + IpPacket.V4_BYTES)) {
      drop(counters.invalid);
    } else if (accepted()) {
      if ((frame.u16(ip + 6) & 0x3fff) != 0) {
        drop(counters.fragment);
        return;
      }
      switch (frame.u8(ip + 9)) {
        case IpPacket.UDP -> udp.read(packet);
        case IpPacket.ICMP -> icmp();
        default -> icmp.error(packet, 3, 2, 0); // protocol unreachable
      }
    }
  }

  /// Whether the options of IPv4 are well-formed and have no source route. All others are skipped.
  private boolean optionsHold(int first) {
    int at = first;
    while (at < packet.payload && frame.u8(at) != 0) {
      int type = frame.u8(at);
      int bytes = type == 1 || at + 1 == packet.payload ? 1 : frame.u8(at + 1);
      if ((type != 1 && bytes < 2) || type == LOOSE_ROUTE || type == STRICT_ROUTE) {
        return false;
      }
      at += bytes;
    }
    return at <= packet.payload;
  }

  private void version6(int ip) {
    packet.payload = ip + IpPacket.V6_BYTES;
    if (frame.length() < packet.payload || frame.u8(ip) >> 4 != 6) {
      drop(counters.invalid);
      return;
    }
    packet.end = packet.payload + frame.u16(ip + 4);
    packet.source.read6(frame, ip + NeighbourDiscovery.SOURCE);
    packet.destination.read6(frame, ip + NeighbourDiscovery.DESTINATION);
    // A program would take a mapped address for one of IPv4.
    if (packet.end > frame.length() || packet.source.v4() || packet.destination.v4()) {
      drop(counters.invalid);
    } else if (accepted()) {
      int next = skipExtensions(ip + 6);
      switch (next < 0 ? NO_NEXT_HEADER : frame.u8(next)) {
        case IpPacket.UDP -> udp.read(packet);
        case IpPacket.ICMPV6 -> icmp6();
        case NO_NEXT_HEADER -> {}
        default -> icmp.error(packet, 4, 1, next - ip); // unrecognized next header
      }
    }
  }

  /// Moves the payload's offset behind the extension headers.
  ///
  /// @return the offset of the payload's protocol number, or -1 if the packet is dropped
  private int skipExtensions(int first) {
    int next = first;
    while (true) {
      int type = frame.u8(next);
      boolean options = type == DESTINATION_OPTIONS || (type == HOP_BY_HOP && next == first);
      if (!options && type != ROUTING && type != FRAGMENT) {
        return next;
      }
      int at = packet.payload;
      int end = at + 8 + (packet.payloadBytes() < 8 || type == FRAGMENT ? 0 : 8 * frame.u8(at + 1));
      if (end > packet.end
          || (options && !options6Hold(at + 2, end))
          || (type == ROUTING && frame.u8(at + 3) != 0)) {
        drop(counters.invalid);
        return -1;
      }
      if (type == FRAGMENT && (frame.u16(at + 2) & 0xfff9) != 0) {
        drop(counters.fragment);
        return -1;
      }
      next = at;
      packet.payload = end;
    }
  }

  /// Whether the options are well-formed, and each may be skipped (RFC 8200, 4.2).
  private boolean options6Hold(int first, int end) {
    int at = first;
    while (at < end) {
      int type = frame.u8(at);
      if (type >> 6 != 0 || (type != 0 && at + 1 == end)) {
        return false;
      }
      at += type == 0 ? 1 : 2 + frame.u8(at + 1);
    }
    return at == end;
  }

  /// The message's type and code, or -1 if it is damaged.
  private int typeAndCode(int protocol) {
    int bytes = packet.payloadBytes();
    if (bytes < IcmpOutput.HEADER_BYTES || !packet.checksumHolds(protocol, bytes)) {
      drop(counters.invalid);
      return -1;
    }
    return frame.u16(packet.payload);
  }

  private void icmp() {
    int kind = typeAndCode(IpPacket.ICMP);
    if (kind >> 8 == 8 && packet.ownAddress) {
      icmp.echoReply(packet);
    } else if (kind == 0x0303) {
      udp.portUnreachable(packet);
    }
  }

  private void icmp6() {
    int kind = typeAndCode(IpPacket.ICMPV6);
    switch (kind >> 8) {
      case 1 -> {
        if (kind == 0x0104) {
          udp.portUnreachable(packet);
        }
      }
      case 2 -> counters.tooLong.add(1); // a router's "packet too big"
      case 128 -> icmp.echoReply(packet);
      case MLD_QUERY -> {
        if (packet.payloadBytes() >= 24 && icmp.allow()) {
          writer.reportGroups(packet.payloadBytes() == 24);
        }
      }
      case NeighbourDiscovery.SOLICITATION, NeighbourDiscovery.ADVERTISEMENT ->
          neighbours.discovery(packet);
      default -> {}
    }
  }
}
