package braid.ssi.plan;

import java.util.List;
import java.util.Map;
import java.util.Set;

/// What a node is to do now. Its own NICs and its bonds are keyed by their names.
///
/// @param lending         for each own NIC, the rule of [PlanRule.Stage#LENDING] that applies
/// @param former          for each own NIC, what it is to publish as [NicFacts#former]
/// @param gatewayHolders  the own NICs behind which the gateway runs
/// @param peers           every NIC of the cluster that takes beacons
/// @param clusterStations the MAC addresses that are known to be behind NICs of the cluster
/// @param lookups         the MAC addresses that any NIC probes; the node is to find out which of
///     them are its own stations ([NicFacts#stations])
/// @param dueAt           when the plan changes even if no fact does; [Long#MAX_VALUE] for never
/// @param history         for the next plan only
public record NodePlan(
    Map<String, BondPlan> bonds,
    Map<String, PlanRule> lending,
    Map<String, List<String>> former,
    Set<String> gatewayHolders,
    List<BeaconPeer> peers,
    Set<Long> clusterStations,
    Set<Long> lookups,
    long dueAt,
    PlanHistory history) {
  /// The plan before the first.
  public static final NodePlan NONE =
      new NodePlan(
          Map.of(),
          Map.of(),
          Map.of(),
          Set.of(),
          List.of(),
          Set.of(),
          Set.of(),
          Long.MAX_VALUE,
          PlanHistory.EMPTY);

  public BondPlan bond(String name) {
    return bonds.getOrDefault(name, BondPlan.NONE);
  }
}
