package braid.daemon.frontend;

import braid.control.NodeView;
import braid.control.health.Condition;
import braid.control.health.Kind;
import braid.control.health.Level;
import braid.guest.member.ClusterNics;
import braid.ssi.BondMode;
import braid.ssi.view.NicList;
import braid.ssi.view.NicList.Cause;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// What is wrong with a front-end, beyond what its bond reports. Pure.
final class FrontEndConditions {
  private static final Set<BondMode> ONE_DEVICE_PER_ADDRESS =
      Set.of(BondMode.ACTIVE_BACKUP, BondMode.BALANCE_TLB, BondMode.BALANCE_ALB);

  private FrontEndConditions() {}

  /// @param mode     of its bond
  /// @param failures why a NIC cannot be used, by its key
  static List<Condition> of(NodeView.FrontEnd view, BondMode mode, Map<String, String> failures) {
    List<Condition> found = new ArrayList<>();
    failures.forEach(
        (key, why) -> found.add(Condition.of(Kind.NIC_MISSING, key, Level.WARNING, why)));
    if (view.devices().isEmpty() && failures.isEmpty() && view.path().isEmpty()) {
      found.add(
          Condition.of(
              Kind.NIC_MISSING,
              "front-end",
              Level.FAULT,
              view.interfaceName() + " has no device: no node answers on any virtio NIC",
              "Start the node on the host, or attach a device of it; see 'braid guest-config --help'"));
    }
    List<NodeView.ClusterNic> active =
        view.nics().stream().filter(nic -> nic.state().equals("active")).toList();
    if (!active.isEmpty()
        && active.stream().allMatch(nic -> nic.reason().equals(Cause.SILENT.text()))) {
      found.add(
          Condition.of(
              Kind.LAN_UNREACHABLE,
              view.bond(),
              Level.FAULT,
              view.interfaceName() + " does not reach the LAN through any NIC",
              "'braid status' on the host says more"));
    }
    long dedicated = view.nics().stream().filter(nic -> isMember(view, nic)).count();
    if (dedicated > 1 && !ONE_DEVICE_PER_ADDRESS.contains(mode)) {
      found.add(
          Condition.of(
              Kind.CONFIG,
              view.bond(),
              Level.WARNING,
              "mode "
                  + mode.text()
                  + " may lose frames: the host lets an address use one device at a time",
              "Use active-backup, balance-alb or balance-tlb"));
    }
    for (NodeView.ClusterNic nic : view.nics()) {
      // The bond itself reports a device that stands for one NIC.
      boolean member = isMember(view, nic);
      boolean down = nic.state().equals("down");
      if (down && !member) {
        found.add(down(view.bond() + " " + nic.name(), nic.name(), nic.reason()));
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

  /// Gives each condition about a NIC that is down the node's reason, which the guest's bond does
  /// not know. It removes those about NICs that an operator has taken away.
  static void explain(List<Condition> found, String bond, ClusterNics nics) {
    for (ClusterNics.Row nic : nics.all()) {
      String subject = bond + " " + nic.name();
      if (nic.state() == NicList.State.DOWN
          && found.removeIf(
              it -> it.kind().equals(Kind.MEMBER_DOWN.text()) && it.subject().equals(subject))
          && !nic.retired()) {
        found.add(down(subject, nic.name(), nic.reason()));
      }
    }
  }

  private static Condition down(String subject, String nic, String reason) {
    return Condition.of(
        Kind.MEMBER_DOWN,
        subject,
        Level.WARNING,
        "NIC " + nic + " is down" + (reason.isEmpty() ? "" : ": " + reason),
        "'braid status' on the host says more");
  }

  /// For a transparent front-end that does not use its added devices.
  static Condition driverUnused(NodeView.FrontEnd view) {
    return Condition.of(
        Kind.DRIVER_UNUSED,
        view.interfaceName(),
        Level.WARNING,
        "Braid's driver is not used, because " + view.pathReason());
  }

  /// For a transparent front-end without added devices, whose only evidence of a node is its list.
  static Condition listMissing() {
    return Condition.of(
        Kind.NIC_MISSING,
        "front-end",
        Level.WARNING,
        "no node lists its NICs on any interface that has a carrier",
        "See 'braid status' on the host: this machine must be an attached guest whose 'view' is not off");
  }

  private static boolean isMember(NodeView.FrontEnd view, NodeView.ClusterNic nic) {
    return view.devices().stream().anyMatch(device -> device.name().equals(nic.name()));
  }
}
