package braid.cli.operator;

import braid.cli.operator.Table.Mood;
import braid.control.NodeView;
import braid.control.health.Condition;
import braid.control.health.Level;
import braid.port.text.PlainText;
import java.util.List;

/// `braid status` in a guest: the front-end's interface, the cluster's NICs behind it, and the
/// guest's own devices. [Table] keeps all names plain text.
final class FrontEndScreen {
  private static final int WIDTH = 70;

  private FrontEndScreen() {}

  /// Whether this node has a front-end.
  static boolean fits(NodeView.Status node) {
    return !node.frontEnd().interfaceName().isEmpty();
  }

  /// The screen, for a node that [#fits].
  static String status(NodeView.Status node) {
    NodeView.FrontEnd frontEnd = node.frontEnd();
    StringBuilder out = new StringBuilder(head(node).toString()).append('\n');
    if (!frontEnd.nics().isEmpty()) {
      out.append(nics(frontEnd.nics()));
    } else if (!frontEnd.devices().isEmpty()) {
      out.append("The host does not list its NICs. Set 'view: on' for this guest there.\n");
    } else if (!frontEnd.path().isEmpty()) {
      out.append("No list of NICs has arrived from the host.\n");
    }
    if (!frontEnd.devices().isEmpty()) {
      out.append('\n').append(devices(frontEnd.devices()));
    }
    frontEnd.devices().stream()
        .map(NodeView.Device::note)
        .filter(note -> !note.isEmpty())
        .distinct()
        .flatMap(note ->
            Table.wrapped(PlainText.of("The kernel's driver is used, because " + note + "."), 80)
                .stream())
        .forEach(line -> out.append(line).append('\n'));
    return out.toString();
  }

  private static Table head(NodeView.Status node) {
    NodeView.FrontEnd frontEnd = node.frontEnd();
    Table head = new Table("", "");
    for (NodeView.Bond bond : node.bonds()) {
      if (bond.name().equals(frontEnd.bond())) {
        boolean kernel = frontEnd.path().equals("kernel");
        String speed =
            bond.up() && bond.speedMbps() > 0 ? ", " + Units.speed(bond.speedMbps()) : "";
        // Without a device the guest's bond carries nothing, and the host's mode applies.
        String mode = kernel && frontEnd.devices().isEmpty() ? "" : ", " + bond.mode();
        head.row()
            .cell(frontEnd.interfaceName())
            .cell(
                "%s%s, MTU %d, %s%s"
                    .formatted(
                        kernel ? "transparent" : bond.up() ? "up" : "no carrier",
                        speed,
                        frontEnd.mtu(),
                        frontEnd.mac(),
                        mode),
                kernel || bond.up() ? Mood.PLAIN : Mood.BAD);
      }
    }
    long active = frontEnd.nics().stream().filter(nic -> nic.state().equals("active")).count();
    if (active > 1) {
      head.row().cell("uplink").cell("pooled over " + active + " NICs");
    }
    if (!frontEnd.path().isEmpty()) {
      String path =
          frontEnd.pathReason().isEmpty()
              ? "the front-end, because round trips through its devices succeed"
              : "the kernel's NIC, because " + frontEnd.pathReason();
      String label = "path";
      for (String line : Table.wrapped(path, WIDTH)) {
        head.row().cell(label).cell(line);
        label = "";
      }
    }
    if (node.conditions().isEmpty()) {
      head.row().cell("health").cell("ok", Mood.GOOD);
    }
    for (Condition condition : node.conditions()) {
      String mark = condition.level() == Level.FAULT ? "FAULT" : "WARNING";
      for (String line : Table.wrapped(condition.line(), WIDTH)) {
        head.row().cell(mark, Mood.BAD).cell(line);
        mark = "";
      }
    }
    return head;
  }

  private static Table nics(List<NodeView.ClusterNic> nics) {
    Table table = new Table("NIC", "STATE", "SPEED", "NOTE");
    for (NodeView.ClusterNic nic : nics) {
      table
          .row()
          .cell(nic.name())
          .cell(nic.state(), mood(nic.state()))
          .cell(Units.speed(nic.speedMbps()))
          .cell(nic.reason());
    }
    return table;
  }

  private static Table devices(List<NodeView.Device> devices) {
    Table table = new Table("DEVICE", "STATE", "DRIVER", "ADDRESS");
    for (NodeView.Device device : devices) {
      table
          .row()
          .cell(device.name())
          .cell(device.state(), mood(device.state()))
          .cell(device.driver())
          .cell(device.address());
    }
    return table;
  }

  private static Mood mood(String state) {
    return switch (state) {
      case "active" -> Mood.GOOD;
      case "down" -> Mood.BAD;
      default -> Mood.PLAIN;
    };
  }
}
