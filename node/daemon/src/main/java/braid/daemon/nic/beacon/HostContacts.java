package braid.daemon.nic.beacon;

import braid.kernel.LinuxException;
import braid.kernel.link.ArpCache;
import braid.kernel.link.ArpCache.ArpEntry;
import braid.kernel.net.Link;
import braid.kernel.net.Netlink;
import braid.ssi.beacon.BeaconSettings.Host;
import braid.ssi.wire.Macs;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/// Finds [Host#contacts] in the kernel's ARP cache. The host's snapshot cannot have them, because
/// the kernel does not report when traffic confirms an entry.
///
/// **Thread**: any but the worker.
final class HostContacts {
  /// The most entries that are looked up among the host's own guests.
  private static final int LOOKUPS_MAX = 64;

  private static final int CONTACTS_MAX = 3;

  private HostContacts() {}

  /// The host with its present contacts.
  ///
  /// @param holder the interface that has the host's address
  /// @param local selects the MAC addresses of the host's own guests
  static Host add(Host host, Link holder, UnaryOperator<Set<Long>> local) {
    List<ArpEntry> entries;
    try (Netlink netlink = new Netlink()) {
      entries =
          ArpCache.entries(netlink, holder.index()).stream()
              .filter(entry -> host.inSubnet(entry.address()) && entry.address() != host.gateway())
              .filter(entry -> Macs.station(entry.mac()))
              .limit(LOOKUPS_MAX)
              .toList();
    } catch (LinuxException _) {
      return host; // the NIC still asks its known witnesses, and the next round tries again
    }
    Set<Long> guests = local.apply(entries.stream().map(ArpEntry::mac).collect(Collectors.toSet()));
    List<Integer> contacts =
        entries.stream()
            .filter(entry -> !guests.contains(entry.mac()))
            .map(ArpEntry::address)
            .limit(CONTACTS_MAX)
            .toList();
    return new Host(
        host.mac(), host.address(), host.prefix(), host.gateway(), host.gatewayMac(), contacts);
  }
}
