package braid.ssi.plan;

import braid.ssi.bond.Bond;
import braid.ssi.bond.LanRank;

/// What the plan has decided for one member of a bond.
///
/// @param rule        of [PlanRule.Stage#RANK], which gave the standing
/// @param drained     no new traffic is to use it
/// @param confirmed   the LAN answers through its NIC
/// @param lossPercent the share of probes that are lost through its NIC
public record MemberPlan(
    LanRank standing,
    PlanRule rule,
    boolean drained,
    boolean confirmed,
    int lossPercent,
    PlanFinding finding) {
  /// For a member of which nothing is known.
  public static final MemberPlan NONE =
      new MemberPlan(LanRank.NORMAL, PlanRule.NO_OBJECTION, false, false, 0, PlanFinding.NONE);

  /// Whether a bond need not be told of the difference.
  public boolean ranksLike(MemberPlan other) {
    return standing == other.standing && drained == other.drained;
  }

  /// Tells a bond what differs from `before`; the bond's thread.
  ///
  /// @return false if nothing differs, or the bond has no such member
  public boolean applyTo(Bond bond, String member, MemberPlan before) {
    if (ranksLike(before) || !bond.lanRank(member, standing)) {
      return false;
    }
    if (drained != before.drained) {
      if (drained) {
        bond.drain(member);
      } else {
        bond.undrain(member);
      }
      bond.flush();
    }
    return true;
  }
}
