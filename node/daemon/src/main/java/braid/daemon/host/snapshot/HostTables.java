package braid.daemon.host.snapshot;

import braid.daemon.config.DefaultRoute;
import braid.kernel.net.BridgeDatabase;
import braid.kernel.net.BridgePorts;
import braid.kernel.net.IpAddress;
import braid.kernel.net.Link;
import braid.kernel.net.LinkDetails;
import braid.kernel.net.Netlink;
import braid.kernel.net.NetlinkEvents;
import braid.kernel.net.PortSettings;
import java.net.Inet6Address;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// The mutable state from which snapshots are made. It applies the kernel's notifications.
///
/// Notifications about default routes and the VLANs of ports are incomplete, so they only mark
/// those small tables as stale, and [#snapshot] asks the kernel for them.
///
/// One thread at a time; errors are [braid.kernel.LinuxException].
final class HostTables implements NetlinkEvents.Listener {
  private static final Comparator<IpAddress> ADDRESS_ORDER =
      Comparator.comparing((IpAddress own) -> own.address() instanceof Inet6Address)
          .thenComparingInt(IpAddress::link);

  private final Netlink netlink;
  private final Collection<HostMonitor.PortSelector> selectors;
  private final StationCache stations;
  private final Map<Integer, Link> links = new TreeMap<>();
  private final Map<Integer, LinkDetails> details = new HashMap<>();
  private final Set<IpAddress> addresses = new LinkedHashSet<>();
  private final Map<String, Long> gatewayMacs = new HashMap<>();
  private Map<Integer, List<BridgePorts.Vlans>> vlans = Map.of();
  private List<String> routedInterfaces = List.of();
  private Map<String, Integer> gateways = Map.of();

  /// The ports that have joined a bridge since the selectors were last asked.
  private final Set<Integer> joined = new HashSet<>();

  private HostSnapshot snapshot = HostSnapshot.EMPTY;
  private boolean changed;
  private boolean vlansStale;
  private boolean routesStale;
  private boolean selectionStale;
  private long portChanges;

  /// @param netlink   stays the caller's
  /// @param selectors a live view; call [#selectorsChanged] after a change
  HostTables(
      Netlink netlink, Collection<HostMonitor.PortSelector> selectors, StationCache stations) {
    this.netlink = netlink;
    this.selectors = selectors;
    this.stations = stations;
  }

  /// Replaces everything with the kernel's present state. FDBs are only marked as unread.
  void readAll() {
    links.clear();
    details.clear();
    addresses.clear();
    stations.invalidate();
    NetlinkEvents.dump(netlink, this);
    joined.clear();
    portChanges++;
    changed = true;
    vlansStale = true;
    routesStale = true;
    selectionStale = true;
  }

  void selectorsChanged() {
    selectionStale = true;
  }

  @Override
  public void link(Link link, LinkDetails reported, boolean present) {
    int index = link.index();
    LinkDetails settings = reported.settings(reported.isolated());
    Link before = present ? links.put(index, link) : links.remove(index);
    LinkDetails settingsBefore = present ? details.put(index, settings) : details.remove(index);
    vlansStale |= link.kind().equals("bridge");
    portChanges += link.kind().equals("bridge") ? 1 : 0;
    if (present && link.equals(before) && settings.equals(settingsBefore)) {
      return;
    }
    if (!present) {
      addresses.removeIf(address -> address.link() == index);
      stations.removeGroups(index);
    } else if (link.master() != 0 && (before == null || before.master() != link.master())) {
      joined.add(index);
    }
    changed = true;
    selectionStale = true;
    routesStale |= before != null && routedInterfaces.contains(before.name());
  }

  @Override
  public void bridgePort(int index, PortSettings settings) {
    vlansStale = true;
    portChanges++;
    LinkDetails before = details.get(index);
    if (before != null && settings.isolated(before.isolated()) != before.isolated()) {
      details.put(index, before.settings(!before.isolated()));
      changed = true;
      selectionStale = true;
    }
  }

  @Override
  public void trafficControl() {
    portChanges++;
  }

  /// Grows whenever the state of some bridge port or some tc filter may have changed. Neither is in
  /// the snapshot.
  long portChanges() {
    return portChanges;
  }

  @Override
  public void address(IpAddress address, boolean present) {
    changed |= present ? addresses.add(address) : addresses.remove(address);
    routesStale |= !present && routedInterfaces.contains(name(address.link()));
  }

  @Override
  public void defaultRoute() {
    routesStale = true;
  }

  @Override
  public void neighbour(int link, int address, long mac) {
    String name = name(link);
    Integer gateway = gateways.get(name);
    if (gateway != null && gateway == address) {
      Long before = mac == 0 ? gatewayMacs.remove(name) : gatewayMacs.put(name, mac);
      changed |= mac != (before == null ? 0 : before);
    }
  }

  private String name(int index) {
    Link link = links.get(index);
    return link == null ? "" : link.name();
  }

  @Override
  public void station(int bridge, BridgeDatabase.FdbEntry entry, boolean present) {
    select();
    stations.station(bridge, entry, present);
  }

  @Override
  public void group(BridgeDatabase.MdbEntry entry, boolean present) {
    stations.group(entry, present);
  }

  /// The present state. Only the tables that have changed are copied.
  HostSnapshot snapshot() {
    if (vlansStale) {
      readVlans();
    }
    if (routesStale) {
      readRoutes();
    }
    select();
    copyTables();
    snapshot = snapshot.with(stations.entries());
    return snapshot;
  }

  private void readVlans() {
    boolean filtering = details.values().stream().anyMatch(link -> link.vlanType() != 0);
    Map<Integer, List<BridgePorts.Vlans>> next =
        filtering ? new BridgePorts(netlink).vlans() : new HashMap<>();
    next.replaceAll((_, ranges) -> List.copyOf(ranges));
    changed |= !next.equals(vlans);
    vlans = Map.copyOf(next);
    vlansStale = false;
  }

  private void readRoutes() {
    routedInterfaces = DefaultRoute.interfaceNames();
    gateways = Map.copyOf(DefaultRoute.gateways());
    gatewayMacs.clear();
    NetlinkEvents.dumpNeighbours(netlink, this);
    changed = true;
    routesStale = false;
  }

  private void select() {
    if (!selectionStale) {
      return;
    }
    Set<StationCache.BridgePort> selected = new LinkedHashSet<>();
    for (HostMonitor.PortSelector selector : selectors) {
      copyTables();
      for (int index : selector.ports(snapshot)) {
        Link port = links.get(index);
        if (port != null && port.master() != 0) {
          selected.add(new StationCache.BridgePort(port.master(), index));
        }
      }
    }
    stations.select(selected, joined);
    joined.clear();
    selectionStale = false;
  }

  private void copyTables() {
    if (changed) {
      snapshot =
          new HostSnapshot(
              snapshot.version() + 1,
              List.copyOf(links.values()),
              Map.copyOf(details),
              vlans,
              addresses.stream().sorted(ADDRESS_ORDER).toList(),
              new DefaultRoutes(routedInterfaces, gateways, Map.copyOf(gatewayMacs)),
              snapshot.stations());
      changed = false;
    }
  }
}
