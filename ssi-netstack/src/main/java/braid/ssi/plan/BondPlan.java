package braid.ssi.plan;

import java.util.List;
import java.util.Map;
import java.util.Set;

/// What the plan has decided for one bond.
///
/// @param lans     for each candidate, the rule of [PlanRule.Stage#LAN] that applies
/// @param admitted the NICs that a pattern such as `*` may match
/// @param members  by name; a member that is no NIC of the cluster has no entry
/// @param bridge   the rule of [PlanRule.Stage#BRIDGE] that applies; it means nothing for other
///     bonds
/// @param standby  another NIC than a bridge's uplink would carry its traffic
/// @param findings about the bond as a whole
/// @param history  for the next plan only
public record BondPlan(
    Map<String, PlanRule> lans,
    Set<String> admitted,
    Map<String, MemberPlan> members,
    PlanRule bridge,
    boolean standby,
    List<PlanFinding> findings,
    PlanHistory history) {
  /// For a bond that no plan has covered yet.
  public static final BondPlan NONE =
      new BondPlan(
          Map.of(), Set.of(), Map.of(), PlanRule.NO_STANDBY, false, List.of(), PlanHistory.EMPTY);

  /// Whether a NIC is known, and no pattern may match it.
  public boolean refuses(String name) {
    return lans.containsKey(name) && !admitted.contains(name);
  }

  /// Whether it [#refuses] a NIC on evidence of another LAN.
  public boolean excludes(String name) {
    PlanRule rule = lans.get(name);
    return rule != null && refuses(name) && LanRules.relation(rule) == LanRules.Relation.OTHER;
  }

  public MemberPlan member(String name) {
    return members.getOrDefault(name, MemberPlan.NONE);
  }
}
