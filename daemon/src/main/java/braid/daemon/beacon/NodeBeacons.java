package braid.daemon.beacon;

import braid.daemon.config.DefaultRoute;
import braid.daemon.host.Neighbours;
import braid.daemon.runtime.NodeThreads;
import braid.daemon.uplink.NicUnit;
import braid.directory.NicLan;
import braid.directory.NicMap;
import braid.directory.NicRecord;
import braid.directory.Ownership;
import braid.kernel.net.IpAddress;
import braid.kernel.net.Link;
import braid.kernel.net.Netlink;
import braid.port.Clock;
import braid.ssi.beacon.BeaconPeer;
import braid.ssi.vswitch.Switch;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/// The beacons of all NICs of this node.
///
/// **Thread**: the control thread; [#lan] any.
public final class NodeBeacons {
  /// How often the host's addresses and routes are read.
  private static final long ROUTES_NANOS = 2_000_000_000L;

  private final NodeThreads threads;
  private final String node;
  private final Neighbours links;
  private final Runnable changed;
  private final Map<NicUnit, NicBeacons> all = new ConcurrentHashMap<>();
  private long routesAt = Clock.SYSTEM.nanos();
  private volatile List<Integer> vlans = List.of();

  // For the worker.
  private volatile List<Switch> switches = List.of();
  private volatile long[] owned = {};

  /// Without NICs so far.
  ///
  /// @param node    this node's name
  /// @param links   the host's interfaces
  /// @param changed called on the control thread when a NIC's [#lan] has changed by itself
  public NodeBeacons(NodeThreads threads, String node, Neighbours links, Runnable changed) {
    this.threads = threads;
    this.node = node;
    this.links = links;
    this.changed = () -> threads.later(changed);
  }

  /// What is known of the LAN behind a NIC of this node.
  public NicLan lan(NicUnit nic) {
    NicBeacons beacons = all.get(nic);
    return beacons == null ? NicLan.UNKNOWN : beacons.lan(vlans);
  }

  /// Follows the node's NICs, the host and the directory.
  ///
  /// @param used the VLANs that this node's guests use
  public void follow(Collection<NicUnit> nics, NicMap map, Stream<Integer> used) {
    vlans = limited(used);
    switches = nics.stream().map(nic -> nic.outlet().hub()).toList();
    owned = map.owners().stream().mapToLong(Ownership::mac).toArray();
    boolean moved = false;
    for (NicUnit nic : nics) {
      NicBeacons beacons =
          all.computeIfAbsent(nic, _ -> new NicBeacons(threads, nic, this::guest, changed));
      moved |= beacons.wire(nic.incomplete() ? null : links.wire(nic.spec()).orElse(null));
    }
    if (moved || Clock.SYSTEM.nanos() - routesAt >= ROUTES_NANOS) {
      readRoutes();
    }
    List<BeaconPeer> peers = new ArrayList<>();
    nics.forEach(nic -> add(peers, lan(nic), nic.link().up()));
    List<NicRecord> remote = map.nics().stream().filter(nic -> !nic.node().equals(node)).toList();
    remote.forEach(nic -> add(peers, nic.lan(), nic.carrier() || nic.lan().withheld()));
    all.forEach((nic, beacons) -> beacons.configure(peers, tested(lan(nic).segment(), remote)));
  }

  private static void add(List<BeaconPeer> peers, NicLan lan, boolean up) {
    NicLan.Address at = lan.beacon();
    if (at != null) {
      peers.add(new BeaconPeer(at.mac(), at.key(), up, lan.segment()));
    }
  }

  /// The VLANs of this node's guests, then those of the other nodes on the segment.
  private List<Integer> tested(int segment, List<NicRecord> remote) {
    Stream<Integer> others =
        remote.stream()
            .filter(nic -> segment != 0 && nic.lan().segment() == segment)
            .flatMap(nic -> nic.lan().vlans().stream());
    return limited(Stream.concat(vlans.stream(), others));
  }

  private static List<Integer> limited(Stream<Integer> ids) {
    return ids.distinct().limit(NicLan.VLANS_MAX).toList();
  }

  private void readRoutes() {
    routesAt = Clock.SYSTEM.nanos();
    Map<String, Integer> gateways = DefaultRoute.gateways();
    List<IpAddress> addresses;
    try (Netlink netlink = new Netlink()) {
      addresses = netlink.addresses();
    }
    for (NicBeacons beacons : all.values()) {
      Link wire = beacons.wire();
      if (wire != null) {
        beacons.route(HostRoute.of(wire, links.master(wire).orElse(wire), addresses, gateways));
      }
    }
  }

  /// On the worker.
  private boolean guest(long mac) {
    List<Switch> hubs = switches;
    for (int i = 0; i < hubs.size(); i++) {
      if (hubs.get(i).contains(mac)) {
        return true;
      }
    }
    return Arrays.binarySearch(owned, mac) >= 0;
  }

  /// A NIC is about to be closed.
  public void remove(NicUnit nic) {
    NicBeacons beacons = all.remove(nic);
    if (beacons != null) {
      beacons.close();
    }
  }
}
