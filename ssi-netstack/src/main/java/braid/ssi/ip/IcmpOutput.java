package braid.ssi.ip;

import braid.port.Clock;
import braid.port.Frame;
import braid.port.Memory;

/// Sends echo replies and errors of ICMP (RFC 792) and ICMPv6 (RFC 4443).
final class IcmpOutput {
  static final int HEADER_BYTES = 8;

  /// As in Linux: 1,000 errors a second, and 50 at once.
  private static final long ERROR_NANOS = 1_000_000;

  private static final long BURST_NANOS = 50 * ERROR_NANOS;

  /// The most bytes of an error behind its IP header: what every path of that version carries.
  private static final int ERROR_BYTES = 576 - IpPacket.V4_BYTES;

  private static final int ERROR6_BYTES = 1280 - IpPacket.V6_BYTES;

  private final IpOutput out;
  private final Routes routes;
  private final NextHops hops;
  private final Clock clock;
  private long paidUntil;

  IcmpOutput(IpOutput out, Routes routes, NextHops hops, Clock clock) {
    this.out = out;
    this.routes = routes;
    this.hops = hops;
    this.clock = clock;
    this.paidUntil = clock.nanos();
  }

  void echoReply(IpPacket request) {
    int at = request.payload;
    int bytes = request.payloadBytes();
    if (bytes > out.payloadMax(request.source)) {
      out.counters.tooLong.add(1);
      return;
    }
    int type = request.source.v4() ? 0 : 129;
    int code = request.frame.u8(at + 1);
    send(request, type, code, request.frame.i32(at + 4), at + HEADER_BYTES, bytes);
  }

  /// Reports an error about a packet, unless that went to many hosts, or the rate is exceeded.
  void error(IpPacket about, int type, int code, int pointer) {
    if (about.ownMac && about.ownAddress && allow()) {
      int most = about.source.v4() ? ERROR_BYTES : ERROR6_BYTES;
      int bytes = Math.min(HEADER_BYTES + about.end - about.ip, most);
      send(about, type, code, pointer, about.ip, Math.min(bytes, out.payloadMax(about.source)));
    }
  }

  /// Counts one message against the rate of errors.
  boolean allow() {
    long now = clock.nanos();
    if (paidUntil - now >= BURST_NANOS) {
      return false;
    }
    paidUntil = Math.max(paidUntil, now) + ERROR_NANOS;
    return true;
  }

  /// @param data the offset in `cause` of what follows the header
  /// @param bytes of the whole message
  private void send(IpPacket cause, int type, int code, int word, int data, int bytes) {
    Ip to = cause.source;
    Ip from = cause.ownAddress ? cause.destination : routes.source(to);
    Frame frame = from == null || to.unspecified() ? null : out.take();
    if (from == null || frame == null) {
      return;
    }
    int protocol = to.v4() ? IpPacket.ICMP : IpPacket.ICMPV6;
    int at = IpOutput.payload(to);
    out.headers(frame, from, to, protocol, bytes, IpOutput.HOPS, 0);
    frame.put32(at, type << 24 | code << 16);
    frame.put32(at + 4, word);
    Memory.copy(cause.frame.head() + data, frame.head() + at + HEADER_BYTES, bytes - HEADER_BYTES);
    IpOutput.checksum(frame, at, protocol);
    hops.send(frame, to);
  }
}
