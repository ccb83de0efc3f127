package braid.daemon.host;

import braid.daemon.config.NicSpec;
import braid.kernel.net.Link;
import braid.port.text.ShellWord;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Whether a NIC may use a physical interface, in a bridge, for itself or beside the host,
/// without cutting off this host or taking it from another program. Pure.
final class UplinkCheck {
  private static final Set<String> PRIVATE = Set.of("macvlan", "macvtap", "ipvlan", "ipvtap");

  /// The reason against it.
  ///
  /// @param problem continues "the uplink of nic 'a0' is eth0, "
  /// @param remedy  what to do instead
  record Objection(String problem, String remedy) {}

  private final HostView host;
  private final NicSpec nic;
  private final Link uplink;

  private UplinkCheck(HostView host, NicSpec nic, Link uplink) {
    this.host = host;
    this.nic = nic;
    this.uplink = uplink;
  }

  /// Checks an existing uplink.
  ///
  /// @param host without the leftovers of dead nodes
  /// @param ours it is an uplink of this node already, so its bridge is ours
  /// @return empty when it may
  static Optional<Objection> check(HostView host, NicSpec nic, Link uplink, boolean ours) {
    return new UplinkCheck(host, nic, uplink).check(ours);
  }

  private Optional<Objection> check(boolean ours) {
    if (uplink.name().equals("lo") || uplink.kind().equals("bridge")) {
      return Optional.of(
          new Objection(
              "which is "
                  + (uplink.kind().equals("bridge") ? "a bridge" : "the loopback interface"),
              "Name an Ethernet interface; a bridge is named by "
                  + (bridged() ? "'bridge'" : "'bridge' beside 'tap'")));
    }
    if (!uplink.ethernet()) {
      return Optional.of(
          new Objection(
              "which is not an Ethernet interface",
              "Name one that 'ip link' shows with 'link/ether'"));
    }
    Optional<Link> master = host.link(uplink.master());
    if (master.isPresent() && !ours) {
      return master.get().name().equals(nic.bridge())
          ? Optional.empty() // it is there already: nothing changes for the host
          : Optional.of(taken(master.get()));
    }
    if (nic.kind() == NicSpec.Kind.PACKET) {
      return Optional.empty();
    }
    Optional<Objection> user = exclusive() ? cutOff(ours) : Optional.empty();
    if (user.isPresent()) {
      return user;
    }
    Optional<Link> upper =
        host.links().stream()
            .filter(link -> link.lower() == uplink.index() && PRIVATE.contains(link.kind()))
            .filter(link -> !ours || HostMark.of(link).isEmpty())
            .findFirst();
    if (upper.isPresent()) {
      List<HostMark> marks = HostMark.of(upper.get());
      if (!marks.isEmpty()) {
        return Optional.of(
            new Objection(
                "which node " + marks.getFirst().node() + " has for itself, by a macvtap",
                "Name another interface, or share this one with that node ('packet: "
                    + uplink.name()
                    + "' on both)"));
      }
      return Optional.of(
          new Objection(
              "on which the "
                  + upper.get().kind()
                  + " "
                  + upper.get().name()
                  + " stands: Linux lets it into no bridge, and below no other macvtap",
              "Remove that ('ip link del "
                  + ShellWord.of(upper.get().name())
                  + "'), or name another interface"));
    }
    return nic.move() ? movable() : reached();
  }

  /// Whether the kernel's stack gets no frame of the interface any more.
  private boolean exclusive() {
    return switch (nic.kind()) {
      case XDP, VFIO -> true;
      case TAP, PACKET, MACVTAP, VHOST_USER -> false;
    };
  }

  /// What would get no frames any more once an AF_XDP socket or VFIO has them; a bridge or a
  /// macvtap leaves it some.
  private Optional<Objection> cutOff(boolean ours) {
    List<HostMark> marks = HostMark.of(uplink);
    if (!ours && !marks.isEmpty()) {
      return Optional.of(
          new Objection(
              "which node "
                  + marks.getFirst().node()
                  + " uses, and "
                  + (nic.kind() == NicSpec.Kind.XDP ? "AF_XDP" : "VFIO")
                  + " shares with nobody",
              "Name another interface, or share this one with that node ('packet: "
                  + uplink.name()
                  + "' on both)"));
    }
    return host.links().stream()
        .filter(link -> link.lower() == uplink.index() && link.kind().equals("vlan"))
        .findFirst()
        .map(vlan ->
            new Objection(
                "on which the VLAN interface "
                    + vlan.name()
                    + " stands"
                    + where()
                    + " it would be cut off",
                "Remove that ('ip link del "
                    + ShellWord.of(vlan.name())
                    + "'), or share this interface with the host ('packet: "
                    + uplink.name()
                    + "')"));
  }

  private Objection taken(Link master) {
    List<HostMark> marks = HostMark.of(master);
    if (!marks.isEmpty()) {
      return new Objection(
          "which node " + marks.getFirst().node() + " has in its bridge " + master.name(),
          join(master) + " to share it, or name another interface");
    }
    if (master.kind().equals("bridge")) {
      return new Objection(
          "which is in the bridge " + master.name() + " already",
          join(master) + " to use that one, or name another interface");
    }
    return new Objection(
        "which belongs to " + master.name() + " (" + master.kind() + ")",
        "Name " + master.name() + " itself as the uplink, or another interface");
  }

  private boolean bridged() {
    return nic.kind() == NicSpec.Kind.TAP;
  }

  private String where() {
    return switch (nic.kind()) {
      case TAP -> ": in a bridge";
      case PACKET, MACVTAP -> ": below a macvtap";
      case XDP -> ": with AF_XDP";
      case VFIO, VHOST_USER -> ": without its driver";
    };
  }

  private String join(Link bridge) {
    return "Write "
        + (bridged() ? "" : "tap: brd-" + nic.name() + ", ")
        + "bridge: "
        + bridge.name();
  }

  private Optional<Objection> reached() {
    String how = host.reached(uplink);
    if (how.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        new Objection(
            "which has this host's " + how + where() + " the host would be cut off",
            (bridged()
                    ? "Let the node move them to "
                        + nic.bridge()
                        + " and back at its end ('addresses: move'), name"
                    : "Name")
                + " an interface without an address, or share this one with the host ('packet: "
                + uplink.name()
                + "')"));
  }

  /// Moved addresses must differ from the bridge's own, so that they can be moved back.
  private Optional<Objection> movable() {
    return host.link(String.valueOf(nic.bridge()))
        .filter(bridge -> uplink.master() != bridge.index())
        .filter(bridge -> !host.reached(bridge).isEmpty())
        .filter(_ -> !host.reached(uplink).isEmpty())
        .map(bridge ->
            new Objection(
                "whose addresses are to move to "
                    + bridge.name()
                    + ", which has this host's "
                    + host.reached(bridge)
                    + " already",
                "Name a bridge that does not exist, or one without addresses"));
  }
}
