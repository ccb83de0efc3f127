package braid.ssi.plan;

import braid.ssi.bond.LanRank;
import java.util.List;

/// A member with everything that the rules have found out about it.
///
/// @param lan          the rule of [PlanRule.Stage#LAN] that applies
/// @param silent       the evidence points at its port, whether or not there is a better member
/// @param small        it carries less than the guests' MTU
/// @param missingVlans those of the guests' VLANs that it lacks
/// @param rule         of [PlanRule.Stage#RANK]
record RankedMember(
    BondFacts.Member member,
    NicFacts nic,
    PlanRule lan,
    LanRules.Relation relation,
    boolean silent,
    boolean small,
    List<Integer> missingVlans,
    PlanRule rule) {
  String name() {
    return member.name();
  }

  RankedMember with(PlanRule next) {
    return new RankedMember(member, nic, lan, relation, silent, small, missingVlans, next);
  }

  LanRank standing() {
    return switch (rule) {
      case NO_OBJECTION -> LanRank.NORMAL;
      case CARRIES_LESS -> LanRank.LAST;
      case LOSSY, LOSSY_AGAIN -> LanRank.LOSSY;
      default -> LanRank.SILENT;
    };
  }

  /// Whether the bond could send through it to its LAN, if its port works.
  boolean usable() {
    boolean onLan = relation == LanRules.Relation.SAME || relation == LanRules.Relation.ASSUMED;
    return onLan && nic.available() && member.connected();
  }

  /// Whether it is good enough to leave a member for that still carries some traffic.
  boolean proven() {
    return usable()
        && nic.confirmed()
        && nic.port().rule() != PlanRule.GATEWAY_SIDE_LOST
        && !member.check().failed();
  }
}
