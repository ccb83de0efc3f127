package braid.daemon.bridge;

import braid.daemon.host.snapshot.HostSnapshot;
import braid.kernel.net.BridgeDatabase;
import braid.kernel.net.BridgePorts;
import braid.port.Ethernet;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Works out from one snapshot of the host who is behind a bridge: the host, and the stations and
/// groups of all bridges in its [BridgeStack]. Users of a node's NICs are left out, because their
/// own bonds announce them.
///
/// It makes no system call, and is immutable.
final class BridgeStations {

  /// One frame that tells the LAN where a station or a group's listener is.
  ///
  /// @param tag   EtherType and VLAN of its tag, 0 for none
  /// @param group null for a station
  record Notice(long mac, int tag, BridgeDatabase.@Nullable MdbEntry group) {}

  private final HostSnapshot host;
  private final BridgeStack stack;
  private final long bridgeMac;
  private final int vlanType;
  private final List<BridgePorts.Vlans> uplinkVlans;

  BridgeStations(BridgeLinks at, HostSnapshot host) {
    this.host = host;
    this.stack = new BridgeStack(at, host);
    this.bridgeMac = at.bridge().mac();
    this.vlanType = host.details(at.bridge()).vlanType();
    // The standby port keeps the VLANs of an uplink that is gone.
    List<BridgePorts.Vlans> own = host.vlans(at.uplink());
    this.uplinkVlans = own.isEmpty() ? host.vlans(at.exit(true)) : own;
  }

  /// Whether the snapshot has the stations of all ports.
  boolean complete() {
    return host.stations().read().containsAll(stack.ports());
  }

  /// Whether `port` leads to stations that are announced.
  boolean hasPort(int port) {
    return stack.ports().contains(port);
  }

  /// Whether `port` is such a port, and the snapshot may lack some of its stations.
  boolean unread(int port) {
    return hasPort(port) && !host.stations().read().contains(port);
  }

  /// The FDB entries of those ports.
  List<BridgeDatabase.FdbEntry> entries() {
    return host.stations().fdb().stream().filter(entry -> hasPort(entry.port())).toList();
  }

  /// The host's own addresses.
  List<Notice> host() {
    return notices(stack.addresses());
  }

  /// The announcements of these addresses.
  List<Notice> notices(List<BridgeStack.HostAddress> addresses) {
    Set<Notice> own = new LinkedHashSet<>();
    addresses.forEach(address -> add(own, address.mac(), address.vlan(), null));
    return List.copyOf(own);
  }

  /// Everything to announce: the host, the stations of the ports with the fewest, then groups.
  ///
  /// @param stations entries whose ports satisfy [#hasPort]
  List<Notice> all(List<BridgeDatabase.FdbEntry> stations) {
    Set<Notice> all = new LinkedHashSet<>(host());
    for (BridgeDatabase.FdbEntry entry :
        fewestFirst(stations.stream(), BridgeDatabase.FdbEntry::port)) {
      add(all, entry.mac(), layer(entry.port()).vlan().applyAsInt(entry.vlan()), null);
    }
    Predicate<BridgeDatabase.MdbEntry> ours = entry -> stack.layers().containsKey(entry.port());
    for (BridgeDatabase.MdbEntry entry :
        fewestFirst(host.stations().mdb().stream().filter(ours), BridgeDatabase.MdbEntry::port)) {
      BridgeStack.Layer layer = layer(entry.port());
      add(
          all,
          bridgeMac,
          layer.vlan().applyAsInt(entry.vlan()),
          new BridgeDatabase.MdbEntry(entry.group(), entry.source(), 0, 0));
    }
    return List.copyOf(all);
  }

  private BridgeStack.Layer layer(int port) {
    return Objects.requireNonNull(stack.layers().get(port));
  }

  /// So that a guest with many cannot delay the others.
  private static <T> List<T> fewestFirst(Stream<T> entries, Function<T, Integer> port) {
    return entries.collect(Collectors.groupingBy(port)).values().stream()
        .sorted(Comparator.comparingInt(List::size))
        .flatMap(List::stream)
        .toList();
  }

  /// Adds a notice as the uplink would send it; none in a VLAN that the uplink does not carry.
  private void add(Set<Notice> into, long mac, int vlan, BridgeDatabase.@Nullable MdbEntry group) {
    if (vlan >= BridgeStack.ON_UPLINK) {
      into.add(new Notice(mac, Ethernet.TYPE_VLAN << 16 | (vlan - BridgeStack.ON_UPLINK), group));
      return;
    }
    int id = vlanType == 0 ? vlan : BridgeStack.egress(uplinkVlans, vlan);
    if (id != BridgeStack.FILTERED) {
      int type = vlanType == 0 ? Ethernet.TYPE_VLAN : vlanType;
      into.add(new Notice(mac, id == 0 ? 0 : type << 16 | id, group));
    }
  }
}
