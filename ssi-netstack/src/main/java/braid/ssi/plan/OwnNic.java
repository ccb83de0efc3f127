package braid.ssi.plan;

/// A NIC of the node that plans.
///
/// @param drained   the operator has moved the traffic off it
/// @param borrowing its frames go through a protected bridge that uses another NIC
/// @param connected it leads to a network, which a TAP may not
public record OwnNic(NicFacts nic, boolean drained, boolean borrowing, boolean connected) {
  /// The rule of [Rule.Stage#LENDING] that applies. Lending the uplink of a bridge that borrows
  /// could close a loop.
  Rule lending() {
    if (drained) {
      return Rule.DRAINED;
    }
    if (borrowing) {
      return Rule.BORROWING;
    }
    return connected ? Rule.LENT : Rule.UNCONNECTED;
  }
}
