package braid.ssi.monitor;

import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.wire.VlanTag;
import braid.ssi.wire.NeighbourDiscovery;

/// Asks one IPv6 host for its MAC.
final class NsProbe implements TargetProbe.Question {
  private static final int AT = Ethernet.HEADER_BYTES;
  private static final long SOLICITED_NODE_MAC = 0x3333_ff00_0000L;
  private static final long SOLICITED_NODE_LOW = 0x0000_0001_ff00_0000L;

  private final NsTarget target;

  NsProbe(NsTarget target) {
    this.target = target;
  }

  /// Modified EUI-64 (RFC 4291, appendix A).
  private static long interfaceIdentifier(long mac) {
    long upper = mac >>> 24 ^ 0x02_0000;
    return upper << 40 | 0xff_fe00_0000L | (mac & 0xff_ffff);
  }

  @Override
  public boolean answers(Frame frame, int type, long probeMac) {
    int flags = VlanTag.payload(frame) + NeighbourDiscovery.FLAGS;
    return fromHost(frame)
        && (frame.u8(flags) & NeighbourDiscovery.FLAG_SOLICITED) != 0
        && frame.mac(Ethernet.DESTINATION) == probeMac;
  }

  @Override
  public boolean fromHost(Frame frame) {
    int at = VlanTag.payload(frame);
    return VlanTag.typeInVlan(frame) == Ethernet.TYPE_IPV6
        && NeighbourDiscovery.type(frame, at) == NeighbourDiscovery.ADVERTISEMENT
        && frame.u8(at + NeighbourDiscovery.HOP_LIMIT) == 255
        && NeighbourDiscovery.isAt(
            frame, at + NeighbourDiscovery.TARGET, target.high(), target.low());
  }

  @Override
  public long host(Frame frame) {
    return frame.mac(Ethernet.SOURCE);
  }

  /// A probe to one station goes to the host's own address, as in neighbour unreachability
  /// detection (RFC 4861, 7.3).
  @Override
  public void write(Frame frame, long probeMac, long to) {
    long node = target.low() & 0xff_ffff;
    boolean all = to == 0;
    Ethernet.write(
        frame,
        AT + NeighbourDiscovery.BYTES,
        all ? SOLICITED_NODE_MAC | node : to,
        probeMac,
        Ethernet.TYPE_IPV6);
    NeighbourDiscovery.address(
        frame,
        AT + NeighbourDiscovery.SOURCE,
        NeighbourDiscovery.LINK_LOCAL_HIGH,
        interfaceIdentifier(probeMac));
    NeighbourDiscovery.address(
        frame,
        AT + NeighbourDiscovery.DESTINATION,
        all ? NeighbourDiscovery.MULTICAST_HIGH : target.high(),
        all ? SOLICITED_NODE_LOW | node : target.low());
    NeighbourDiscovery.address(frame, AT + NeighbourDiscovery.TARGET, target.high(), target.low());
    NeighbourDiscovery.finish(frame, AT, NeighbourDiscovery.SOLICITATION, 0, probeMac);
  }
}
