package braid.ssi.bond;

import braid.port.Frame;

/// Sends everything on the active member.
final class OneMember implements Steering {
  @Override
  public Member pick(Frame frame, MembersInUse inUse, long now) {
    return inUse.active();
  }

  @Override
  public Pick ask(Frame frame, MembersInUse inUse, long now) {
    return new Pick(inUse.active(), SendingRule.ACTIVE);
  }
}
