package braid.daemon.bridge;

import braid.daemon.config.BridgeSpec;
import braid.daemon.host.Uplinks;
import braid.daemon.host.snapshot.HostSnapshot;
import braid.kernel.net.IpAddress;
import braid.kernel.net.Link;
import braid.kernel.net.LinkDetails;
import braid.port.Ethernet;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Sorts the VLAN devices on the uplink of a protected bridge. Their frames never enter that
/// bridge, so each one either is the uplink of a [VlanBridge] or does not fail over. It also
/// names whatever else uses the uplink without the bridge.
///
/// A bridge that has a standby port of its own is in neither list. It makes no system call, and is
/// immutable once constructed.
public final class VlanBridges {
  /// The most VLAN bridges of one protected bridge.
  static final int MAX = 256;

  /// The kinds whose [Link#lower] is a peer, perhaps in another network namespace.
  private static final Set<String> PAIRS = Set.of("veth", "netkit");

  /// An interface that does not fail over.
  ///
  /// @param cause follows "because"; a second sentence is the remedy
  public record Unprotected(String device, String cause) {
    /// The sentences for the operator.
    public String message() {
      return "interface " + device + " does not fail over, because " + cause;
    }
  }

  private final List<VlanBridge> bridges = new ArrayList<>();
  private final List<Unprotected> unprotected = new ArrayList<>();
  private final Link uplink;
  private final HostSnapshot host;

  /// Looks at one snapshot of the host.
  public VlanBridges(Link uplink, HostSnapshot host) {
    this.uplink = uplink;
    this.host = host;
    for (Link device : devicesOn(uplink, host.links())) {
      Optional<Link> bridge = bridgeOf(device);
      if (bridge.filter(this::protectedItself).isEmpty()) {
        int vlan = host.details(device).vlanId();
        obstacle(device)
            .ifPresentOrElse(
                why -> unprotected.add(new Unprotected(device.name(), why)),
                () -> bridges.add(new VlanBridge(vlan, bridge.orElseThrow(), device, null)));
      }
    }
    addOtherUsers();
  }

  private void addOtherUsers() {
    String bridge = host.link(uplink.master()).map(Link::name).orElse("the bridge");
    host.addresses().stream()
        .filter(address -> address.link() == uplink.index())
        .filter(IpAddress::reachable)
        .findFirst()
        .map(address -> "it has the address %s itself. Move that to %s".formatted(address, bridge))
        .ifPresent(why -> unprotected.add(new Unprotected(uplink.name(), why)));
    for (Link device : host.links()) {
      if (device.lower() == 0
          || device.index() == uplink.index()
          || PAIRS.contains(device.kind())) {
        continue;
      }
      boolean onUplink = device.lower() == uplink.index();
      host.link(device.lower())
          .filter(
              lower -> onUplink ? !device.kind().equals("vlan") : lower.master() == uplink.index())
          .map(lower -> "it is bound to %s. Bind it to %s".formatted(lower.name(), bridge))
          .ifPresent(why -> unprotected.add(new Unprotected(device.name(), why)));
    }
  }

  /// The VLAN devices directly on an interface.
  static List<Link> devicesOn(Link lower, List<Link> all) {
    return all.stream()
        .filter(link -> link.kind().equals("vlan") && link.lower() == lower.index())
        .toList();
  }

  /// The bridges that can fail over, without their standby ports.
  List<VlanBridge> bridges() {
    return List.copyOf(bridges);
  }

  /// What `braid protect` does about each interface, as its dry run lists it.
  public List<String> steps() {
    List<String> steps = new ArrayList<>();
    for (VlanBridge one : bridges) {
      steps.add(
          "protect %s too, whose uplink is %s".formatted(one.bridge().name(), one.uplink().name()));
    }
    unprotected.forEach(one -> steps.add("warn that " + one.message()));
    return steps;
  }

  /// The other VLAN devices, and all else that uses the uplink without its bridge.
  public List<Unprotected> unprotected() {
    return List.copyOf(unprotected);
  }

  private Optional<Link> bridgeOf(Link port) {
    return host.link(port.master()).filter(link -> link.kind().equals("bridge"));
  }

  private boolean protectedItself(Link bridge) {
    return host.links().stream()
        .anyMatch(port -> port.master() == bridge.index() && BridgeSpec.isStandby(port.name()));
  }

  private Optional<String> obstacle(Link device) {
    Link bridge = bridgeOf(device).orElse(null);
    if (bridge == null) {
      return Optional.of(
          "it is not a port of a Linux bridge. Put it into a bridge, and move its addresses there");
    }
    List<Link> stacked = devicesOn(device, host.links());
    LinkDetails settings = host.details(bridge);
    String name = bridge.name();
    if (host.details(device).vlanProtocol() != Ethernet.TYPE_VLAN
        || host.details(device).vlanId() == 0) {
      return Optional.of("it has no 802.1Q tag. " + BridgeSpec.howToProtect(name));
    } else if (!stacked.isEmpty()) {
      return Optional.of(
          stacked.getFirst().name() + " is stacked on it. Make that a VLAN device of " + name);
    } else if (settings.spanningTree()) {
      return Optional.of(name + " runs spanning tree. Turn that off");
    } else if (Uplinks.of(bridge, host.links(), false).size() > 1) {
      return Optional.of(name + " has several uplinks. Remove the others");
    } else if (settings.vlanType() != 0) {
      return Optional.of(name + " is VLAN-aware. " + BridgeSpec.howToProtect(name));
    } else if (bridges.size() == MAX) {
      return Optional.of(
          "%s has more than %d VLAN devices in bridges. Use one VLAN-aware bridge"
              .formatted(uplink.name(), MAX));
    }
    return Optional.empty();
  }
}
