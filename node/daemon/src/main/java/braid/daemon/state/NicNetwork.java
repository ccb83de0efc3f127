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
      return tag == 0 || !filters(link) ? Optional.of(tag) : throughFilter(link, tag);
    }
    if (link.kind().equals("bridge")) {
      return Uplinks.of(link, host.links(), false).stream()
          .flatMap(
              uplink -> tagAt(link, uplink, tag).flatMap(outer -> vlanFor(uplink, outer)).stream())
          .findFirst();
    }
    // A VLAN device on a port of the NIC's bridge does not qualify: it takes that VLAN's frames
    // before the bridge sees them.
    return tag == 0 && host.details(link).vlanProtocol() == IEEE_802_1Q
        ? host.link(link.lower()).flatMap(lower -> vlanFor(lower, host.details(link).vlanId()))
        : Optional.empty();
  }

  private boolean filters(Link link) {
    return host.details(link).vlanType() != 0;
  }

  /// The node's port gets the uplink's VLANs when its bridge is protected, so a guest stays on its
  /// network only if both ports have that one in the same form.
  private Optional<Integer> throughFilter(Link bridge, int vlan) {
    return host.link(nic.interfaceName())
        .flatMap(tap -> tagAt(bridge, tap, vlan))
        .filter(tag ->
            Uplinks.of(bridge, host.links(), false).stream()
                .allMatch(uplink -> tagAt(bridge, uplink, vlan).equals(Optional.of(tag))));
  }

  /// The tag that a VLAN of a bridge has beyond a port: 0 for none, and empty if the port lacks it.
  private Optional<Integer> tagAt(Link bridge, Link port, int vlan) {
    if (vlan == 0 || !filters(bridge)) {
      return Optional.of(vlan);
    }
    return host.vlans(port).stream()
        .filter(range -> range.contains(vlan))
        .findFirst()
        .map(_ -> host.pvid(bridge, port) == vlan ? 0 : vlan);
  }
}
