package braid.daemon.diagnosis;

import braid.control.NodeView;
import braid.control.NodeView.BridgeState;
import braid.control.health.Condition;
import braid.control.health.Kind;
import braid.control.health.Level;
import braid.daemon.bond.LocalMember;
import braid.daemon.bond.RemoteMember;
import braid.daemon.bridge.BridgeUnit;
import braid.daemon.path.HostNetwork;
import braid.daemon.path.NodePaths;
import braid.ssi.Fitness;
import java.util.Optional;

/// Protected bridges as operators see them. **Thread**: the worker.
final class BridgeViews {
  private BridgeViews() {}

  static NodeView.Bridge of(BridgeUnit unit, HostNetwork host) {
    boolean over = unit.failedOver();
    boolean ready = unit.obstacle().isEmpty() && hasStandby(unit, host);
    return new NodeView.Bridge(
        unit.spec().name(),
        over ? BridgeState.FAILED_OVER : ready ? BridgeState.PROTECTED : BridgeState.UNPROTECTED,
        unit.uplink(),
        unit.spec().standby(),
        over ? unit.bond().bond().activeMember() : unit.uplink(),
        unit.failovers());
  }

  /// A member on the bridge's LAN is healthy, and is reached without the uplink.
  private static boolean hasStandby(BridgeUnit unit, HostNetwork host) {
    String uplink = host.physical(unit.uplink());
    return unit.bond().bond().members().stream()
        .filter(member -> member.fitness() == Fitness.UP || member.fitness() == Fitness.HOLDING)
        .map(member -> unit.bond().member(member.name()))
        .anyMatch(
            member ->
                member instanceof LocalMember
                    || (member instanceof RemoteMember remote
                        && remote.paths().stream()
                            .anyMatch(
                                path ->
                                    path.works()
                                        && !NodePaths.view("", path).link().equals(uplink))));
  }

  static Optional<Condition> condition(BridgeUnit unit, HostNetwork host) {
    NodeView.Bridge bridge = of(unit, host);
    String name = bridge.name();
    if (!unit.obstacle().isEmpty()) {
      return Optional.of(
          Condition.of(Kind.BRIDGE_UNPROTECTED, name, Level.WARNING, unit.obstacle()));
    }
    return switch (bridge.state()) {
      case PROTECTED -> Optional.empty();
      case UNPROTECTED ->
          Optional.of(
              Condition.of(
                  Kind.BRIDGE_UNPROTECTED,
                  name,
                  Level.WARNING,
                  unit.spec()
                      + " has no healthy NIC on its LAN that it reaches without "
                      + bridge.uplink(),
                  "See 'braid bond show "
                      + name
                      + "' and 'braid nics'; protect the bridge on the other hosts too"));
      case FAILED_OVER ->
          Optional.of(
              Condition.of(
                  Kind.BRIDGE_FAILED_OVER,
                  name,
                  Level.WARNING,
                  unit.spec()
                      + " forwards through "
                      + bridge.via()
                      + " instead of "
                      + bridge.uplink(),
                  "'braid events' has the cause; it returns when the uplink forwards"));
    };
  }
}
