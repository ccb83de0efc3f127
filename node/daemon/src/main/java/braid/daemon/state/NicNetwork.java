package braid.daemon.state;

import braid.daemon.config.NicSpec;
import braid.daemon.host.Uplinks;
import braid.daemon.host.snapshot.HostSnapshot;
import braid.kernel.net.Link;
import java.util.Objects;
import java.util.Optional;

/// Decides from the host's wiring whether an interface is on the network of a NIC. Pure.
///
/// @param nic with the interfaces that `auto` has found
record NicNetwork(NicSpec nic, HostSnapshot host) {
  private static final int IEEE_802_1Q = 0x8100;

  /// The host's interface at which the NIC's frames enter.
  String entry() {
    return Objects.requireNonNullElse(nic.bridge(), nic.interfaceName());
  }

  /// The `vlan` with which a guest of the NIC is on the same network as a port on `link`: 0 for
  /// none, and empty if the NIC is not known to reach that network.
  ///
  /// @param tag the VLAN of that port, or 0
  Optional<Integer> vlanFor(Link link, int tag) {
    if (link.name().equals(entry()) || link.altnames().contains(entry())) {
      return tag == 0 || host.details(link).vlanType() == 0
          ? Optional.of(tag)
          : throughFilter(link, tag);
    }
    if (link.kind().equals("bridge")) {
      return Uplinks.of(link, host.links(), false).stream()
          .flatMap(uplink -> vlanFor(uplink, tag).stream())
          .findFirst();
    }
    // A VLAN device on a port of the NIC's bridge does not qualify: it takes that VLAN's frames
    // before the bridge sees them.
    return tag == 0 && host.details(link).vlanProtocol() == IEEE_802_1Q
        ? host.link(link.lower()).flatMap(lower -> vlanFor(lower, host.details(link).vlanId()))
        : Optional.empty();
  }

  /// Whether a guest without `vlan` could reach VLANs that `link` keeps from an untagged port.
  boolean escapesVlanFilter(Link link) {
    if (host.details(link).vlanType() == 0) {
      return false;
    }
    return host.link(nic.interfaceName())
        .filter(_ -> link.name().equals(nic.bridge()))
        .map(tap -> host.vlans(tap).stream().anyMatch(range -> !range.pvid()))
        .orElse(true);
  }

  private Optional<Integer> throughFilter(Link bridge, int tag) {
    return host.link(nic.interfaceName())
        .filter(tap -> host.vlans(tap).stream().anyMatch(range -> range.contains(tag)))
        .map(tap -> host.pvid(bridge, tap) == tag ? 0 : tag);
  }
}
