package braid.daemon.beacon;

import braid.kernel.net.IpAddress;
import braid.kernel.net.Link;
import java.net.Inet4Address;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/// This host's IPv4 settings on a NIC's LAN, in network order; 0 for what it does not have.
///
/// @param address of the host at the interface's own MAC
/// @param prefix  of that address, bits
/// @param gateway of a default route through the interface
record HostRoute(int address, int prefix, int gateway) {
  static final HostRoute NONE = new HostRoute(0, 0, 0);

  /// @param wire     the interface that beacons use
  /// @param holder   the one that has the host's addresses: `wire`, or its bridge
  /// @param gateways by the name of their interface
  static HostRoute of(
      Link wire, Link holder, List<IpAddress> addresses, Map<String, Integer> gateways) {
    int gateway = gateways.getOrDefault(holder.name(), 0);
    // From another MAC than the holder's, the host's address would change the LAN's ARP caches.
    return addresses.stream()
        .filter(own -> own.link() == holder.index() && holder.mac() == wire.mac())
        .filter(own -> own.address() instanceof Inet4Address)
        .map(own -> new HostRoute(number(own), own.prefix(), gateway))
        .max(Comparator.comparingInt(own -> Integer.numberOfLeadingZeros(own.address ^ gateway)))
        .orElse(new HostRoute(0, 0, gateway));
  }

  private static int number(IpAddress own) {
    return ByteBuffer.wrap(own.address().getAddress()).getInt();
  }
}
