package braid.daemon.nic.beacon;

import braid.daemon.host.snapshot.DefaultRoutes;
import braid.kernel.net.IpAddress;
import braid.kernel.net.Link;
import braid.ssi.beacon.BeaconSettings.Host;
import java.net.Inet4Address;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;

/// Finds this host's IPv4 settings on a NIC's LAN.
final class HostRoute {
  private HostRoute() {}

  /// The settings, without the gateway's MAC address.
  ///
  /// @param holder   the interface that has the host's addresses: the NIC's, or its master
  /// @param asHolder the holder's frames leave by this NIC, so its probes may use the holder's
  ///     addresses. From another MAC, the host's IP address would change the LAN's ARP caches
  /// @param gateways by the name of their interface
  static Host of(
      Link holder, boolean asHolder, List<IpAddress> addresses, Map<String, Integer> gateways) {
    int gateway = gateways.getOrDefault(holder.name(), 0);
    long mac = asHolder ? holder.mac() : 0;
    return addresses.stream()
        .filter(own -> asHolder && own.link() == holder.index())
        .filter(own -> own.address() instanceof Inet4Address)
        .map(own -> new Host(mac, number(own), own.prefix(), gateway, 0, List.of()))
        // Of equals the first is the primary address. A later one may be a virtual IP that moves.
        .reduce((first, next) -> next.inSubnet(gateway) && !first.inSubnet(gateway) ? next : first)
        .orElse(new Host(mac, 0, 0, gateway, 0, List.of()));
  }

  private static int number(IpAddress own) {
    return ByteBuffer.wrap(own.address().getAddress()).getInt();
  }

  /// Adds the gateway's MAC address from the kernel's ARP cache. A gateway that is a guest of this
  /// host never answers the NIC's own probes, because those leave past the bridge.
  static Host withGatewayMac(Host host, Link holder, DefaultRoutes routes) {
    long mac = routes.gatewayMacs().getOrDefault(holder.name(), 0L);
    return new Host(
        host.mac(), host.address(), host.prefix(), host.gateway(), mac, host.contacts());
  }
}
