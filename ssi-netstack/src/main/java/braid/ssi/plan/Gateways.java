package braid.ssi.plan;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Where the gateways of the cluster's LANs are.
///
/// @param macs            the addresses that any NIC knows as its gateway's
/// @param clusterStations the addresses that are behind NICs of the cluster
record Gateways(Set<Long> macs, Set<Long> clusterStations) {
  static Gateways of(List<NicFacts> all, Set<Long> clusterStations) {
    Set<Long> macs = new HashSet<>();
    all.forEach(nic -> macs.add(nic.port().gatewayMac()));
    return new Gateways(macs, clusterStations);
  }

  /// Whether a gateway is this NIC's host, or a guest there.
  boolean runsBehind(NicFacts nic) {
    for (Long station : nic.stations()) {
      if (macs.contains(station)) {
        return true;
      }
    }
    return false;
  }

  /// Whether frames that leave through this NIC's host get to the gateway.
  boolean reachedBy(NicFacts nic) {
    return nic.port().gatewayAnswers() || runsBehind(nic);
  }

  /// Whether this NIC's gateway is a station of the cluster, whose ARP replies do not count.
  boolean inCluster(NicFacts nic) {
    return runsBehind(nic) || clusterStations.contains(nic.port().gatewayMac());
  }
}
