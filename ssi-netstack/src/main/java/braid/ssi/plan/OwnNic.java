package braid.ssi.plan;

/// A NIC of the node that plans.
///
/// @param drained   the operator has moved the traffic off it
/// @param borrowing its frames go through a protected bridge that uses another NIC
/// @param flooding  its bridge does not learn addresses at the uplink
/// @param connected it leads to a network, which a TAP may not
public record OwnNic(
    NicFacts nic, boolean drained, boolean borrowing, boolean flooding, boolean connected) {
  /// The rule of [PlanRule.Stage#LENDING] that applies. Lending the uplink of a bridge that borrows
  /// could close a loop.
  PlanRule lending() {
    if (drained) {
      return PlanRule.DRAINED;
    }
    if (borrowing) {
      return PlanRule.BORROWING;
    }
    if (flooding) {
      return PlanRule.FLOODING;
    }
    return connected ? PlanRule.LENT : PlanRule.UNCONNECTED;
  }
}
