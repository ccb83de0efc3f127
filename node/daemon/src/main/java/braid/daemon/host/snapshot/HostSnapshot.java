package braid.daemon.host.snapshot;

import braid.kernel.net.BridgePorts;
import braid.kernel.net.IpAddress;
import braid.kernel.net.Link;
import braid.kernel.net.LinkDetails;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The host's network at one moment. It is immutable, and any thread may use it.
///
/// @param version   grows whenever anything but `stations` has changed
/// @param links     all interfaces, ordered by index
/// @param details   by interface index; their packet counts are 0
/// @param vlans     the VLANs of bridges and their ports by interface index; empty unless some
///                  bridge filters VLANs
/// @param addresses all IP addresses: those of IPv4 first, and then by interface
public record HostSnapshot(
    long version,
    List<Link> links,
    Map<Integer, LinkDetails> details,
    Map<Integer, List<BridgePorts.Vlans>> vlans,
    List<IpAddress> addresses,
    DefaultRoutes routes,
    BridgeEntries stations) {
  private static final LinkDetails NO_DETAILS = new LinkDetails(false, 0, 0, 0, 0);

  /// A host without any interface.
  public static final HostSnapshot EMPTY =
      new HostSnapshot(
          0, List.of(), Map.of(), Map.of(), List.of(), DefaultRoutes.NONE, BridgeEntries.NONE);

  /// The interface with this index.
  public Optional<Link> link(int index) {
    return links.stream().filter(link -> link.index() == index).findFirst();
  }

  /// The interface with this primary name.
  public Optional<Link> link(String name) {
    return links.stream().filter(link -> link.name().equals(name)).findFirst();
  }

  /// The details of an interface; all are zero if it is gone.
  public LinkDetails details(Link link) {
    return details.getOrDefault(link.index(), NO_DETAILS);
  }

  /// The VLANs of a bridge or a bridge port, in ascending order.
  public List<BridgePorts.Vlans> vlans(Link link) {
    return vlans.getOrDefault(link.index(), List.of());
  }

  /// The VLAN of the untagged frames that enter `bridge` by `port`, which may be the bridge itself;
  /// 0 if there is none, or if the bridge does not filter VLANs.
  public int pvid(Link bridge, Link port) {
    return vlans(port).stream()
        .filter(range -> range.pvid() && details(bridge).vlanType() != 0)
        .mapToInt(BridgePorts.Vlans::first)
        .findFirst()
        .orElse(0);
  }

  HostSnapshot with(BridgeEntries next) {
    return new HostSnapshot(version, links, details, vlans, addresses, routes, next);
  }
}
