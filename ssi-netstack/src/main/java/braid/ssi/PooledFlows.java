package braid.ssi;

import braid.port.Frame;
import braid.port.flow.FlowKey;
import braid.ssi.pool.Demand;
import braid.ssi.pool.MemberLane;

/// Counts each flow's bytes for the [Pooler], and sends it on the member that this has chosen: the
/// active one, unless the flow is busy and gains elsewhere.
final class PooledFlows implements Steering {
  private final FlowKey key = new FlowKey();
  private final Pooler pooler;

  PooledFlows(Pooler pooler) {
    this.pooler = pooler;
  }

  @Override
  public boolean reconfigure(BondConfig.Balance next) {
    return true;
  }

  @Override
  public Member pick(Frame frame, MembersInUse inUse, long now) {
    Demand flow = pooler.flow(key.of(frame));
    flow.count(frame.length());
    return memberOf(flow, inUse);
  }

  @Override
  public Pick ask(Frame frame, MembersInUse inUse, long now) {
    Member member = memberOf(pooler.flow(key.of(frame)), inUse);
    return new Pick(member, inUse.isActive(member) ? SendingRule.ACTIVE : SendingRule.FLOW_POOLED);
  }

  private static Member memberOf(Demand flow, MembersInUse inUse) {
    MemberLane lane = flow.lane();
    Member member = lane == null ? null : inUse.withSlot(lane.slot());
    return member == null ? inUse.active() : member;
  }
}
