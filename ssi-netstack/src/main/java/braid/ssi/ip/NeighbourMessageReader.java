package braid.ssi.ip;

import static braid.ssi.ip.NeighbourMessageWriter.ARP_BYTES;
import static braid.ssi.ip.NeighbourMessageWriter.ARP_REPLY;
import static braid.ssi.ip.NeighbourMessageWriter.ARP_REQUEST;
import static braid.ssi.ip.NeighbourMessageWriter.OVERRIDE;

import braid.port.Frame;
import braid.ssi.wire.NeighbourDiscovery;

/// Answers ARP and neighbour solicitations, and learns from them and from their answers.
final class NeighbourMessageReader {
  private static final int FIXED_BYTES = 24;
  private static final long MALFORMED = -1;

  private final IpOutput out;
  private final Routes routes;
  private final NeighbourMessageWriter writer;
  private final NextHops hops;
  private final Ip target = new Ip();

  NeighbourMessageReader(
      IpOutput out, Routes routes, NeighbourMessageWriter writer, NextHops hops) {
    this.out = out;
    this.routes = routes;
    this.writer = writer;
    this.hops = hops;
  }

  void arp(IpPacket packet) {
    Frame frame = packet.frame;
    int at = packet.ip;
    // The hardware is Ethernet or IEEE 802, with 6 bytes, and the protocol IPv4, with 4.
    boolean usual =
        frame.length() >= at + ARP_BYTES
            && (frame.u16(at) == 1 || frame.u16(at) == 6)
            && frame.i32(at + 2) == 0x0800_0604
            && (frame.u16(at + 6) == ARP_REQUEST || frame.u16(at + 6) == ARP_REPLY);
    if (!usual) {
      out.counters.ignored.add(1);
      return;
    }
    long mac = frame.mac(at + 8);
    Ip sender = packet.source.set4(frame.i32(at + 14));
    boolean asked =
        frame.u16(at + 6) == ARP_REQUEST && routes.owns(target.set4(frame.i32(at + 24)));
    out.counters.conflict.add(routes.owns(sender) && mac != out.mac ? 1 : 0);
    hops.learn(sender, mac, asked);
    // A station without an address asks whether this one is in use (RFC 5227).
    if (asked && (sender.unspecified() || routes.neighbour(sender))) {
      writer.arp(ARP_REPLY, target, sender, mac);
    }
  }

  /// Reads a solicitation or an advertisement whose checksum is right (RFC 4861, 7.1).
  void discovery(IpPacket packet) {
    Frame frame = packet.frame;
    int at = packet.payload;
    boolean asks = frame.u8(at) == NeighbourDiscovery.SOLICITATION;
    long mac =
        option(packet, asks ? NeighbourDiscovery.OPTION_SOURCE : NeighbourDiscovery.OPTION_TARGET);
    if (packet.payloadBytes() < FIXED_BYTES
        || mac == MALFORMED
        || frame.u8(packet.ip + NeighbourDiscovery.HOP_LIMIT) != 255
        || frame.u8(at + 1) != 0
        || target.read6(frame, at + 8).v4()) {
      out.counters.invalid.add(1);
    } else if (asks) {
      solicited(packet, mac);
    } else if (packet.ownAddress || (frame.u8(at + 4) & NeighbourDiscovery.FLAG_SOLICITED) == 0) {
      advertised(frame.u8(at + 4), mac);
    }
  }

  private void solicited(IpPacket packet, long mac) {
    if (!routes.owns(target)) {
      out.counters.ignored.add(1);
    } else if (!packet.source.unspecified()) {
      hops.learn(packet.source, mac, true);
      int flags = NeighbourDiscovery.FLAG_SOLICITED | (packet.ownAddress ? 0 : OVERRIDE);
      Frame answer = writer.advertisement(target, packet.source, flags);
      // Whoever solicits is on the link, whatever its prefix is.
      if (answer != null) {
        hops.sendOnLink(answer, packet.source);
      }
    } else if (mac == 0 && packet.destination.solicitedNode()) {
      // Duplicate address detection.
      writer.advertiseToAll(target);
    }
  }

  private void advertised(int flags, long mac) {
    out.counters.conflict.add(routes.owns(target) && mac != out.mac ? 1 : 0);
    long known = hops.known(target);
    if (mac != 0 && (known == 0 || (flags & OVERRIDE) != 0)) {
      hops.learn(target, mac, false);
    } else if ((mac == 0 || mac == known) && (flags & NeighbourDiscovery.FLAG_SOLICITED) != 0) {
      hops.learn(target, known, false);
    }
  }

  /// The MAC address in the first option of this type; 0 without one.
  private static long option(IpPacket packet, int type) {
    long mac = 0;
    int at = packet.payload + FIXED_BYTES;
    while (at < packet.end) {
      int bytes =
          packet.end - at < 2 ? 0 : packet.frame.u8(at + 1) * NeighbourDiscovery.OPTION_UNIT;
      if (bytes == 0 || bytes > packet.end - at) {
        return MALFORMED;
      }
      if (mac == 0 && packet.frame.u8(at) == type) {
        mac = bytes == NeighbourDiscovery.OPTION_UNIT ? packet.frame.mac(at + 2) : MALFORMED;
      }
      at += bytes;
    }
    return mac;
  }
}
