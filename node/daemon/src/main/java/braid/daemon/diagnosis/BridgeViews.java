package braid.daemon.diagnosis;

import braid.control.NodeView;
import braid.control.NodeView.BridgeState;
import braid.control.health.Condition;
import braid.control.health.Kind;
import braid.control.health.Level;
import braid.daemon.bridge.BridgeUnit;
import braid.daemon.bridge.VlanBridges;
import braid.ssi.bond.ActiveChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Protected bridges as operators see them. **Thread**: the worker.
final class BridgeViews {
  /// The most interfaces of one bridge that get a condition of their own.
  private static final int INTERFACES_NAMED = 32;

  private BridgeViews() {}

  static NodeView.Bridge of(BridgeUnit unit) {
    boolean over = unit.failedOver();
    boolean ready = unit.obstacle().isEmpty() && unit.bond().plan().standby();
    return new NodeView.Bridge(
        unit.spec().name(),
        over ? BridgeState.FAILED_OVER : ready ? BridgeState.PROTECTED : BridgeState.UNPROTECTED,
        unit.uplink(),
        unit.spec().standby(),
        over ? unit.bond().bond().activeMember() : unit.uplink(),
        unit.failovers(),
        unit.spec().accepted());
  }

  /// A warning for each interface that uses the uplink and does not fail over; any thread.
  static List<Condition> interfaceConditions(BridgeUnit unit) {
    List<VlanBridges.Unprotected> all = unit.unprotectedInterfaces();
    List<Condition> found = new ArrayList<>();
    for (VlanBridges.Unprotected one : all.subList(0, Math.min(all.size(), INTERFACES_NAMED))) {
      found.add(interfaceCondition(unit, one.device(), one.message()));
    }
    if (all.size() > INTERFACES_NAMED) {
      String message =
          (all.size() - INTERFACES_NAMED)
              + " more interfaces on "
              + unit.uplink()
              + " do not fail over. See 'ip link'";
      found.add(interfaceCondition(unit, "*", message));
    }
    return found;
  }

  private static Condition interfaceCondition(BridgeUnit unit, String device, String message) {
    return Condition.of(
        Kind.INTERFACE_UNPROTECTED, unit.spec().name() + "/" + device, Level.WARNING, message);
  }

  static Optional<Condition> condition(BridgeUnit unit) {
    NodeView.Bridge bridge = of(unit);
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
                      + (bridge.uplink().isEmpty() ? "its uplink" : bridge.uplink()),
                  "See 'braid bond show "
                      + name
                      + "' and 'braid nics'. Another host must lend a NIC on this LAN, over a link"
                      + " that works and is not in 'exclude'"));
      case FAILED_OVER ->
          Optional.of(
              Condition.of(
                  Kind.BRIDGE_FAILED_OVER,
                  name,
                  Level.WARNING,
                  unit.spec()
                      + (bridge.via().equals(ActiveChange.NONE)
                          ? " has no NIC to forward through"
                          : " forwards through " + bridge.via())
                      + " instead of "
                      + bridge.uplink(),
                  "'braid events' has the cause; it returns when the uplink forwards"));
    };
  }
}
