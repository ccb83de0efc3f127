package braid.port.offload;

import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.Memory;
import braid.port.wire.VlanTag;

/// The outer headers of a GSO frame whose TCP or UDP lies inside a tunnel.
///
/// Linux merges such frames (GRO), and a packet socket calls the result plain TCP or UDP, so that
/// only `csum_start` shows the tunnel. A receiver that believes the header drops the frame.
///
/// The outer headers are IPv4 or IPv6, alone or with UDP or GRE; or PPPoE; or MPLS. What follows
/// them (VXLAN, GENEVE, an Ethernet header, labels) is the same in each segment and is not parsed:
/// the inner IP header is the one that ends at `csum_start` and has the length of the frame's rest.
///
/// **Thread**: one. Allocates only when made.
public final class Tunnel {
  private static final int IP_IN_IP = 4;
  private static final int IPV6_IN_IP = 41;
  private static final int GRE = 47;
  private static final int MPLS_IN_IP = 137;
  private static final int ETHERNET_IN_IP = 143;
  private static final int GRE_HAS_CHECKSUM = 0x80;
  private static final int GRE_HAS_SEQUENCE = 0x10;
  private static final int GRE_CHECKSUM = 4;
  private static final int PPPOE_LENGTH = 4;
  private static final int PPPOE_BYTES = 6;

  private final IpHeader outer = new IpHeader();
  private final IpHeader inner = new IpHeader();

  /// The outer EtherType, and the offset of what it names.
  private int type;

  private int at;

  /// The outer UDP or GRE header has a checksum.
  private boolean checksummed;

  /// Nothing is found so far.
  public Tunnel() {}

  /// Whether `frame` is such a frame, which [Segmenter] can cut.
  ///
  /// @param frame has its headers in its head
  public boolean carries(Frame frame) {
    return frame.gsoType() != 0 && find(frame, frame);
  }

  /// Finds the headers; see [PartHeaders#find].
  boolean find(Frame seen, Frame whole) {
    int transport = whole.checksumStart();
    if (!whole.needsChecksum()
        || transport < Ethernet.HEADER_BYTES + IpHeader.V4_BYTES
        || transport + PartHeaders.UDP_BYTES > Math.min(seen.headLength(), PartHeaders.BYTES_MAX)) {
      return false;
    }
    int protocol = whole.gsoType() == Segmenter.GSO_UDP_L4 ? PartHeaders.UDP : PartHeaders.TCP;
    for (int i = outerEnd(seen, transport); i + IpHeader.V4_BYTES <= transport; i += 2) {
      if (inner.findAt(seen, i)
          && inner.protocol() == protocol
          && inner.end() == transport
          && inner.reaches(seen, whole.length())) {
        return true;
      }
    }
    return false;
  }

  /// Where the inner headers may begin; `transport` when there is no tunnel that can be cut.
  private int outerEnd(Frame seen, int transport) {
    type = VlanTag.type(seen);
    at = VlanTag.payload(seen);
    if (type == Ethernet.TYPE_MPLS || type == Ethernet.TYPE_PPPOE_SESSION) {
      return type == Ethernet.TYPE_MPLS ? at : at + PPPOE_BYTES;
    }
    if (!outer.find(seen) || outer.end() >= transport) {
      return transport;
    }
    int end = outer.end();
    checksummed = false;
    return switch (outer.protocol()) {
      case PartHeaders.UDP -> {
        checksummed = seen.u16(end + PartHeaders.UDP_CHECKSUM) != 0;
        yield end + PartHeaders.UDP_BYTES;
      }
      case GRE -> {
        checksummed = (seen.u8(end) & GRE_HAS_CHECKSUM) != 0;
        yield (seen.u8(end) & GRE_HAS_SEQUENCE) != 0 ? transport : end + (checksummed ? 8 : 4);
      }
      case IP_IN_IP, IPV6_IN_IP, MPLS_IN_IP, ETHERNET_IN_IP -> end;
      default -> transport;
    };
  }

  /// The IP header before the transport header.
  IpHeader inner() {
    return inner;
  }

  /// Makes the outer headers those of a segment whose inner headers are correct already.
  ///
  /// @param to    native address of the segment
  /// @param bytes its length
  void correct(long to, int index, int bytes) {
    if (type == Ethernet.TYPE_PPPOE_SESSION) {
      IpHeader.put16(to + at + PPPOE_LENGTH, bytes - at - PPPOE_BYTES);
    } else if (type != Ethernet.TYPE_MPLS) {
      correctIp(to, index, bytes - outer.end());
    }
  }

  private void correctIp(long to, int index, int length) {
    outer.segment(to, index, length);
    long header = to + outer.end();
    boolean udp = outer.protocol() == PartHeaders.UDP;
    if (udp) {
      IpHeader.put16(header + PartHeaders.UDP_LENGTH, length);
    }
    if (checksummed) {
      long field = header + (udp ? PartHeaders.UDP_CHECKSUM : GRE_CHECKSUM);
      long pseudo = udp ? outer.pseudo(to, length, PartHeaders.UDP) : 0;
      Memory.putShort(field, (short) 0);
      Memory.putShort(field, Checksum.finish(pseudo + Checksum.sum(header, length)));
    }
  }
}
