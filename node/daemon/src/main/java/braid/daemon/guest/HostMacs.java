package braid.daemon.guest;

import braid.daemon.host.snapshot.HostSnapshot;
import braid.kernel.net.Link;
import braid.ssi.guard.NodeAddresses;
import java.util.Collection;
import java.util.stream.LongStream;

/// Tells a [NodeAddresses] the MAC addresses of this host and of its IPv4 default gateways.
///
/// **Thread**: the control thread.
public final class HostMacs {
  private HostMacs() {}

  /// Updates the registry. Other programs' TAPs are left out: `braid guest` on this host makes one
  /// with the guest's address.
  ///
  /// @param nics    names of the interfaces of the node's NICs
  /// @param members the addresses that the node's bonds probe from
  public static void reserve(
      NodeAddresses registry, HostSnapshot host, Collection<String> nics, LongStream members) {
    LongStream interfaces =
        host.links().stream()
            .filter(link -> !link.kind().equals("tun") || nics.contains(link.name()))
            .mapToLong(Link::mac);
    registry.reserve(
        LongStream.concat(interfaces, members),
        host.routes().gatewayMacs().values().stream().mapToLong(Long::longValue));
  }
}
