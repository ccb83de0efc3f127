package braid.ssi.bond;

import braid.port.Frame;
import braid.port.flow.FlowKey;
import braid.ssi.placement.FlowGroups;

/// Sends each flow on the member that pooling has chosen for it, and counts its bytes.
final class PooledFlows implements Steering {
  private final FlowKey key = new FlowKey();
  private final FlowGroups flows;

  PooledFlows(FlowGroups flows) {
    this.flows = flows;
  }

  @Override
  public boolean reconfigure(BondConfig.Balance next) {
    return true;
  }

  @Override
  public Member pick(Frame frame, MembersInUse inUse, long now) {
    long flow = key.of(frame);
    return inUse.memberOf(
        flows.send(flow, key.tcpFlags(), frame.length(), inUse.active().outward()));
  }

  @Override
  public Pick ask(Frame frame, MembersInUse inUse, long now) {
    Member member = inUse.memberOf(flows.ask(key.of(frame), inUse.active().outward()));
    return new Pick(member, inUse.isActive(member) ? SendingRule.ACTIVE : SendingRule.FLOW_POOLED);
  }
}
