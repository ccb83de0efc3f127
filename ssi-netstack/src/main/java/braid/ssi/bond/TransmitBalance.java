package braid.ssi.bond;

import braid.port.Ethernet;
import braid.port.Frame;

/// balance-tlb: unicast IP leaves on the least loaded member, chosen for each flow; all other
/// frames, among them those that show the network where the hosts are, on the active one.
///
/// A frame that leaves elsewhere carries that member's MAC as its source, so that the switch goes
/// on sending everything for the hosts to the active member. Peers do not notice: they learn IP
/// neighbours from ARP, which is not changed, and from neighbour discovery, whose option holds the
/// host's MAC.
final class TransmitBalance implements Steering {
  private final Flowlets flowlets;

  TransmitBalance(BondConfig.Balance config) {
    flowlets = new Flowlets(config, false);
  }

  @Override
  public boolean reconfigure(BondConfig.Balance next) {
    return flowlets.reconfigure(next);
  }

  @Override
  public void left(Member member) {
    flowlets.left(member);
  }

  @Override
  public Member pick(Frame frame, MembersInUse inUse, long now) {
    if (!Ethernet.unicastIp(frame)) {
      return inUse.active();
    }
    Member member = flowlets.pick(frame, inUse, now);
    sign(frame, member, inUse);
    return member;
  }

  private static void sign(Frame frame, Member member, MembersInUse inUse) {
    if (!inUse.isActive(member)) {
      frame.putMac(Ethernet.SOURCE, member.config().mac());
    }
  }

  @Override
  public Pick ask(Frame frame, MembersInUse inUse, long now) {
    if (!Ethernet.unicastIp(frame)) {
      return new Pick(inUse.active(), SendingRule.ACTIVE);
    }
    Pick pick = flowlets.ask(frame, inUse, now);
    sign(frame, pick.member(), inUse);
    return pick;
  }
}
