package braid.daemon.frontend;

import braid.control.NodeView;
import braid.control.health.Condition;
import braid.control.health.Kind;
import braid.control.health.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// What is wrong with a front-end, beyond what its bond reports. Pure.
final class FrontEndConditions {
  private FrontEndConditions() {}

  /// @param failures why a NIC cannot be used, by its key
  static List<Condition> of(NodeView.FrontEnd view, Map<String, String> failures) {
    List<Condition> found = new ArrayList<>();
    failures.forEach(
        (key, why) -> found.add(Condition.of(Kind.NIC_MISSING, key, Level.WARNING, why)));
    if (view.devices().isEmpty() && failures.isEmpty()) {
      found.add(
          Condition.of(
              Kind.NIC_MISSING,
              "front-end",
              Level.FAULT,
              view.interfaceName() + " has no device: no node answers on any virtio NIC",
              "Start the node on the host, or attach the device that 'braid guest-config' prints"));
    }
    for (NodeView.ClusterNic nic : view.nics()) {
      // The bond itself reports a device that stands for one NIC.
      boolean member = view.devices().stream().anyMatch(it -> it.name().equals(nic.name()));
      boolean down = nic.state().equals("down");
      if (down && !member) {
        found.add(
            Condition.of(
                Kind.MEMBER_DOWN,
                view.bond() + " " + nic.name(),
                Level.WARNING,
                "NIC "
                    + nic.name()
                    + " is down"
                    + (nic.reason().isEmpty() ? "" : ": " + nic.reason()),
                "'braid status' on the host says more"));
      } else if (!down && nic.mtu() > 0 && nic.mtu() < view.mtu()) {
        found.add(
            Condition.of(
                Kind.MEMBER_LIMITED,
                view.bond() + " " + nic.name(),
                Level.WARNING,
                "NIC %s carries an MTU of %d, but %s has %d"
                    .formatted(nic.name(), nic.mtu(), view.interfaceName(), view.mtu()),
                "Lower the interface's MTU, or raise this guest's 'mtu' on the host"));
      }
    }
    return List.copyOf(found);
  }
}
