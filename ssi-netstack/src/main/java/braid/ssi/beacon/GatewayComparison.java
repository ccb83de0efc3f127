package braid.ssi.beacon;

import static braid.ssi.beacon.Schedule.SECOND;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// Finds silent ports among NICs that have lost their only witness. The monitor of such a NIC
/// cannot tell at which end the fault is; a NIC with the same gateway can, by staying confirmed.
///
/// No I/O; time is an argument, in nanoseconds. One thread.
public final class GatewayComparison {
  /// After so many of their probe intervals, all NICs have noticed that a gateway has come or gone.
  private static final int INTERVALS = 3;

  private Map<String, Long> silentFrom = Map.of();
  private long updatedAt;

  /// Follows the cluster; to be called when it has changed, and about once a second.
  ///
  /// @param all the NICs whose records are current
  public void update(Collection<NicFacts> all, long now) {
    Set<Integer> answering =
        all.stream()
            .filter(nic -> nic.confirmed() && nic.gateway() != 0)
            .map(NicFacts::gateway)
            .collect(Collectors.toSet());
    long deadline = now + INTERVALS * SECOND * PeerTable.scale(all.size());
    Map<String, Long> next = new HashMap<>();
    for (NicFacts nic : all) {
      boolean unheard = nic.beacons() && nic.report().reach() != Reach.CONFIRMED;
      // A bridge's uplink counts as down once this finding has made the bridge leave it.
      if (unheard && answering.contains(nic.gateway()) && (nic.up() || silent(nic))) {
        next.put(nic.name(), silentFrom.getOrDefault(nic.name(), deadline));
      }
    }
    silentFrom = next;
    updatedAt = now;
  }

  private boolean silent(NicFacts nic) {
    return updatedAt >= silentFrom.getOrDefault(nic.name(), Long.MAX_VALUE);
  }

  /// `nic`, with [Reach#SILENT] if the last update has found that.
  public NicFacts apply(NicFacts nic) {
    if (!silent(nic)) {
      return nic;
    }
    var report =
        new BeaconReport(
            Reach.SILENT, nic.segment(), nic.report().mtu(), nic.report().missingVlans());
    return new NicFacts(nic.name(), nic.up(), nic.beacons(), nic.network(), nic.gateway(), report);
  }
}
