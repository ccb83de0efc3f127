package braid.daemon.bridge;

import braid.kernel.net.BridgePorts;
import braid.kernel.net.PortSettings;
import java.util.HashMap;
import java.util.Map;

/// Gives the standby ports of a bridge and of its VLAN bridges the settings of their uplinks, so
/// that a failover lets no frame pass that the uplink would have stopped. An uplink that is gone
/// counts as it was last seen.
///
/// **Thread**: one.
final class StandbySettings {
  private final BridgePorts ports;

  /// The uplinks' settings, by the index of the bridge.
  private Map<Integer, PortSettings> known = Map.of();

  StandbySettings(BridgePorts ports) {
    this.ports = ports;
  }

  /// Reads the uplinks' settings, and returns whether they have changed.
  boolean read(BridgeLinks at) {
    Map<Integer, PortSettings> next = new HashMap<>();
    for (BridgeLinks one : at.all()) {
      next.put(one.bridge().index(), of(one));
      BridgeLinks.change(
          one.uplink(),
          port -> {
            PortSettings found = ports.settings(port);
            if (!found.equals(PortSettings.UNKNOWN)) {
              next.put(one.bridge().index(), found);
            }
          });
    }
    boolean changed = !next.equals(known);
    known = next;
    return changed;
  }

  private PortSettings of(BridgeLinks one) {
    return known.getOrDefault(one.bridge().index(), PortSettings.UNKNOWN);
  }

  /// Sets the standby ports.
  ///
  /// @param active they carry the traffic; otherwise the bridges flood nothing to them
  void apply(BridgeLinks at, boolean active) {
    for (BridgeLinks one : at.all()) {
      BridgeLinks.change(one.standby(), port -> ports.set(port, of(one).standIn(active)));
    }
  }
}
