package braid.daemon.diagnosis.drops;

import braid.daemon.host.snapshot.HostSnapshot;
import braid.directory.NicMap;
import braid.kernel.LinuxException;
import braid.kernel.link.ArpCache;
import braid.kernel.net.IpAddress;
import braid.kernel.net.Netlink;
import braid.port.text.Failures;
import braid.ssi.guard.AddressConflict;
import braid.ssi.guard.RefusedAddress;
import java.net.Inet4Address;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Finds who else uses a refused address: by the node's switches, the directory, and the host's
/// bridges and ARP cache. An instance serves one diagnosis, on one thread other than the worker.
final class AddressOwners {
  /// Five minutes in the kernel's ticks of 10 ms.
  private static final long ARP_AGE_TICKS = 30_000;

  /// The cache is read once for each interface.
  private static final int INTERFACES_MAX = 16;

  private static final String LAN = "a station that was recently seen on the LAN";

  private final NicMap map;
  private final HostSnapshot host;
  private @Nullable Set<Long> neighbours;

  AddressOwners(NicMap map, HostSnapshot host) {
    this.map = map;
    this.host = host;
  }

  /// The other user in words; empty when none is known.
  Optional<String> of(RefusedAddress address) {
    long mac = address.mac();
    AddressConflict local = address.owner();
    if (local != null && local != AddressConflict.LAN) {
      return Optional.of(local.owner());
    }
    return map.owners().stream()
        .filter(owner -> owner.mac() == mac)
        .map(owner -> "a guest of node " + owner.node())
        .findAny()
        .or(() ->
            map.nics().stream()
                .filter(nic -> nic.mac() == mac)
                .map(nic -> "NIC " + nic.name())
                .findAny())
        .or(() -> local != null ? Optional.of(LAN) : knownToTheHost(address));
  }

  private Optional<String> knownToTheHost(RefusedAddress address) {
    if (host.stations().fdb().stream().anyMatch(entry -> entry.mac() == address.mac())) {
      return Optional.of("a station on a bridge of this host");
    }
    try {
      return !address.leftTheLan() && neighbours().contains(address.mac())
          ? Optional.of(LAN)
          : Optional.empty();
    } catch (LinuxException e) {
      return Optional.of("perhaps a neighbour of this host: " + Failures.words(e));
    }
  }

  private Set<Long> neighbours() {
    if (neighbours == null) {
      try (Netlink netlink = new Netlink()) {
        neighbours =
            host.addresses().stream()
                .filter(own ->
                    own.address() instanceof Inet4Address && !own.address().isLoopbackAddress())
                .map(IpAddress::link)
                .distinct()
                .limit(INTERFACES_MAX)
                .flatMap(link -> ArpCache.entries(netlink, link).stream())
                .filter(entry -> entry.ageTicks() < ARP_AGE_TICKS)
                .map(ArpCache.ArpEntry::mac)
                .collect(Collectors.toSet());
      }
    }
    return neighbours;
  }
}
