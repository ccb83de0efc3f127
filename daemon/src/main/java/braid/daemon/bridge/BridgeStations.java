package braid.daemon.bridge;

import braid.kernel.LinuxException;
import braid.kernel.net.BridgeDatabase;
import braid.kernel.net.BridgePorts;
import braid.kernel.net.Link;
import braid.kernel.net.LinkDetails;
import braid.kernel.net.Netlink;
import braid.port.Ethernet;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reads who is behind a bridge: the host, the stations of its FDB and the groups of its MDB. Users
/// of a node's NICs are left out, because their own bonds announce them.
///
/// One thread; errors are [LinuxException].
final class BridgeStations {

  /// One frame that tells the LAN where a station or a group's listener is.
  ///
  /// @param tag   EtherType and VLAN of its tag, 0 for none
  /// @param group null for a station
  record Notice(long mac, int tag, BridgeDatabase.@Nullable MdbEntry group) {}

  private final Netlink netlink;
  private final RecentStations recent;
  private List<Notice> host = List.of();
  private List<BridgePorts.Vlans> vlans = List.of();
  private int vlanType;

  BridgeStations(Netlink netlink, RecentStations recent) {
    this.recent = recent;
    this.netlink = netlink;
  }

  /// The host's own addresses, as of the last [#read].
  List<Notice> host() {
    return host;
  }

  /// Everything to announce: the host, the stations of the ports with the fewest, then groups.
  ///
  /// @param repair [RecentStations] that the FDB has lost are put back
  List<Notice> read(BridgeLinks at, boolean repair, long now) {
    List<Link> links = netlink.links();
    Set<Integer> ports = at.stationPorts(links);
    readHost(at, links);
    BridgeDatabase database = new BridgeDatabase(netlink, at.bridge().index());
    List<BridgeDatabase.FdbEntry> entries = new ArrayList<>(database.stations(ports));
    List<BridgeDatabase.FdbEntry> lost = recent.update(entries, now);
    if (repair) {
      entries.addAll(repaired(database, lost, ports));
    }
    Set<Notice> all = new LinkedHashSet<>(host);
    fewestFirst(entries.stream(), BridgeDatabase.FdbEntry::port)
        .forEach(entry -> add(all, entry.mac(), entry.vlan(), null));
    Stream<BridgeDatabase.MdbEntry> groups =
        database.groups().stream()
            .filter(entry -> ports.contains(entry.port()) || entry.port() == at.bridge().index());
    for (BridgeDatabase.MdbEntry entry : fewestFirst(groups, BridgeDatabase.MdbEntry::port)) {
      add(
          all,
          at.bridge().mac(),
          entry.vlan(),
          new BridgeDatabase.MdbEntry(entry.group(), entry.source(), entry.vlan(), 0));
    }
    return List.copyOf(all);
  }

  /// So that a guest with many cannot delay the others.
  private static <T> List<T> fewestFirst(Stream<T> entries, Function<T, Integer> port) {
    return entries.collect(Collectors.groupingBy(port)).values().stream()
        .sorted(Comparator.comparingInt(List::size))
        .flatMap(List::stream)
        .toList();
  }

  private static List<BridgeDatabase.FdbEntry> repaired(
      BridgeDatabase database, List<BridgeDatabase.FdbEntry> lost, Set<Integer> ports) {
    List<BridgeDatabase.FdbEntry> back = new ArrayList<>();
    for (BridgeDatabase.FdbEntry before : lost) {
      if (ports.contains(before.port())) {
        try {
          database.learn(before);
          back.add(before);
        } catch (LinuxException _) {
          // Its port is down or has left the VLAN, so the station is gone.
        }
      }
    }
    return back;
  }

  private void readHost(BridgeLinks at, List<Link> links) {
    Link bridge = at.bridge();
    vlanType = LinkDetails.of(netlink, bridge).vlanType();
    Map<Integer, List<BridgePorts.Vlans>> all =
        vlanType == 0 ? Map.of() : new BridgePorts(netlink).vlans();
    vlans = all.getOrDefault(at.uplink().index(), vlans);
    int pvid =
        all.getOrDefault(bridge.index(), List.of()).stream()
            .filter(BridgePorts.Vlans::pvid)
            .mapToInt(BridgePorts.Vlans::first)
            .findFirst()
            .orElse(0);
    Set<Notice> own = new LinkedHashSet<>();
    addWithUppers(own, bridge, pvid, links);
    links.stream()
        .filter(link -> link.lower() == bridge.index() && link.kind().equals("vlan"))
        .forEach(link -> addWithUppers(own, link, LinkDetails.of(netlink, link).vlanId(), links));
    host = List.copyOf(own);
  }

  private void addWithUppers(Set<Notice> into, Link link, int vlan, List<Link> links) {
    add(into, link.mac(), vlan, null);
    links.stream()
        .filter(
            upper -> upper.lower() == link.index() && upper.kind().startsWith("macv") && upper.up())
        .forEach(upper -> add(into, upper.mac(), vlan, null));
  }

  /// Adds a notice as the uplink would send it; none in a VLAN that the uplink does not carry.
  private void add(Set<Notice> into, long mac, int vlan, BridgeDatabase.@Nullable MdbEntry group) {
    if (vlanType == 0) {
      into.add(new Notice(mac, vlan == 0 ? 0 : Ethernet.TYPE_VLAN << 16 | vlan, group));
      return;
    }
    vlans.stream()
        .filter(range -> range.contains(vlan))
        .forEach(
            range ->
                into.add(new Notice(mac, range.untagged() ? 0 : vlanType << 16 | vlan, group)));
  }
}
