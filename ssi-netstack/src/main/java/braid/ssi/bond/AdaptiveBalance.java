package braid.ssi.bond;

import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.wire.VlanTag;

/// Sends in the modes with receive balancing. Unicast IP leaves on the member that another
/// [Steering] picks, under the host's alias there. What a host states about itself leaves on the
/// member that [ReceiveBalance] chose for its reader. All other frames use the active member, and
/// so does DHCP, whose source address switches compare with the client's.
final class AdaptiveBalance implements Steering {
  private static final int UDP = 17;
  private static final int IPV4_PROTOCOL = 9;
  private static final int IPV4_BYTES = 20;
  private static final int IPV6_NEXT = 6;
  private static final int IPV6_BYTES = 40;
  private static final int DHCP_SERVER = 67;
  private static final int DHCPV6_CLIENT = 546;

  private final Steering flows;
  private final ReceiveBalance receive;
  private final BondStations stations;

  AdaptiveBalance(Steering flows, ReceiveBalance receive, BondStations stations) {
    this.flows = flows;
    this.receive = receive;
    this.stations = stations;
  }

  @Override
  public boolean reconfigure(BondConfig.Balance next) {
    return flows.reconfigure(next);
  }

  @Override
  public void left(Member member) {
    flows.left(member);
  }

  @Override
  public Member pick(Frame frame, MembersInUse inUse, long now) {
    Member told = receive.state(frame, now);
    if (told != null) {
      return told;
    }
    if (!balanced(frame)) {
      return inUse.active();
    }
    Member member = flows.pick(frame, inUse, now);
    member.outward().count(frame.length());
    if (!inUse.isActive(member)) {
      receive.sign(frame, member);
      stations.refreshLater(now);
    }
    return member;
  }

  @Override
  public Pick ask(Frame frame, MembersInUse inUse, long now) {
    Member told = receive.ask(frame);
    if (told != null) {
      return new Pick(told, told == inUse.active() ? SendingRule.ACTIVE : SendingRule.CLIENT);
    }
    if (!balanced(frame)) {
      return new Pick(inUse.active(), SendingRule.ACTIVE);
    }
    Pick pick = flows.ask(frame, inUse, now);
    receive.sign(frame, pick.member());
    return pick;
  }

  private static boolean balanced(Frame frame) {
    return Ethernet.unicastIp(frame) && !dhcp(frame);
  }

  /// Whether an IP packet is for UDP port 67 or 68, or for 546 or 547 in IPv6.
  private static boolean dhcp(Frame frame) {
    int ip = VlanTag.payload(frame);
    if (frame.headLength() < ip + IPV4_BYTES) {
      return false;
    }
    boolean v4 = frame.u16(ip - 2) == Ethernet.TYPE_IPV4;
    int port = ip + (v4 ? 4 * (frame.u8(ip) & 0xf) : IPV6_BYTES) + 2;
    if (frame.u8(ip + (v4 ? IPV4_PROTOCOL : IPV6_NEXT)) != UDP || frame.headLength() < port + 2) {
      return false;
    }
    int offset = frame.u16(port) - (v4 ? DHCP_SERVER : DHCPV6_CLIENT);
    return offset == 0 || offset == 1;
  }
}
