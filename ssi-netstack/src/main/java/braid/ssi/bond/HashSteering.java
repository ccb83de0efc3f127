package braid.ssi.bond;

import braid.port.Frame;
import braid.port.flow.FlowHash;
import braid.port.flow.HashPolicy;

/// Selects the member by a hash of the headers ([FlowHash]).
final class HashSteering implements Steering {
  private final HashPolicy policy;
  private final FlowHash hash = new FlowHash();

  HashSteering(HashPolicy policy) {
    this.policy = policy;
  }

  @Override
  public Member pick(Frame frame, MembersInUse inUse, long now) {
    return inUse.get(FlowHash.member(hash.of(policy, frame), inUse.size()));
  }

  @Override
  public Pick ask(Frame frame, MembersInUse inUse, long now) {
    return new Pick(pick(frame, inUse, now), SendingRule.HASH);
  }
}
