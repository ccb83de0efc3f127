package braid.daemon.host.path;

import braid.daemon.host.Uplinks;
import braid.kernel.net.IpAddress;
import braid.kernel.net.Link;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// What an interface of this host is for, as far as its bridge, addresses and routes show it. Pure.
///
/// @param bridge    the bridge whose uplink it is; empty if there is none
/// @param addresses of this host on the interface or on that bridge
public record InterfaceRole(Role role, String bridge, List<IpAddress> addresses) {
  /// The host's ends of containers' veth pairs, where these are routed and not bridged.
  private static final Pattern CONTAINER = Pattern.compile("(veth|cali|lxc).*");

  /// The purposes that can be told apart.
  public enum Role {
    /// It, or its bridge, has a default route.
    LAN,
    /// It has an address, and the default route is elsewhere: probably a link between the hosts.
    CLUSTER,
    /// Nothing shows where its cable leads.
    UNKNOWN,
    /// It leads to a guest, or is a part of another interface, such as a kernel bond.
    INTERNAL
  }

  /// Copies the list.
  public InterfaceRole {
    addresses = List.copyOf(addresses);
  }

  /// The role of the interface with this name; [Role#INTERNAL] if it does not exist any more.
  public static InterfaceRole of(HostNetwork host, String name) {
    return host.links().stream()
        .filter(link -> link.name().equals(name) && !internal(host, link))
        .findFirst()
        .map(link -> of(host, link))
        .orElse(new InterfaceRole(Role.INTERNAL, "", List.of()));
  }

  private static InterfaceRole of(HostNetwork host, Link link) {
    Optional<Link> bridge = host.link(link.master());
    Link top = bridge.orElse(link);
    List<IpAddress> addresses =
        host.addresses().stream()
            .filter(address -> address.link() == top.index() && address.reachable())
            .toList();
    boolean routed =
        host.defaultLinks().stream()
            .flatMap(index -> host.link(index).stream())
            .anyMatch(out -> out.equals(top) || Uplinks.through(out, top, host.links()));
    Role role;
    if (routed) {
      role = Role.LAN;
    } else {
      role = addresses.isEmpty() || host.defaultLinks().isEmpty() ? Role.UNKNOWN : Role.CLUSTER;
    }
    return new InterfaceRole(role, bridge.map(Link::name).orElse(""), addresses);
  }

  private static boolean internal(HostNetwork host, Link link) {
    Optional<Link> master = host.link(link.master());
    if (master.isPresent()) {
      return !master.get().kind().equals("bridge") || !host.uplinks(master.get()).contains(link);
    }
    return link.kind().equals("veth")
        && CONTAINER.matcher(link.name()).matches()
        && !host.defaultLinks().contains(link.index());
  }
}
