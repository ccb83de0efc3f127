package braid.daemon.nic.beacon;

import braid.daemon.host.Neighbours;
import braid.daemon.host.snapshot.HostSnapshot;
import braid.daemon.nic.uplink.NicUnit;
import braid.daemon.runtime.NodeThreads;
import braid.directory.NicLan;
import braid.directory.NicMap;
import braid.directory.NicRecord;
import braid.directory.Ownership;
import braid.kernel.net.Link;
import braid.port.Clock;
import braid.ssi.beacon.BeaconSettings;
import braid.ssi.plan.NicFacts;
import braid.ssi.plan.NodePlan;
import braid.ssi.vswitch.Switch;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// The beacons of all NICs of this node.
///
/// **Thread**: the control thread; [#facts], [#vlans] and [#tell] any.
public final class NodeBeacons {
  /// How often the host's addresses, routes and stations are compared with the last ones.
  private static final long ROUTES_NANOS = 2_000_000_000L;

  private final NodeThreads threads;
  private final String node;
  private final Neighbours links;
  private final Consumer<NicUnit> changed;
  private final Map<NicUnit, NicBeacons> all = new ConcurrentHashMap<>();
  private Set<Long> lookedUp = Set.of();
  private long routesAt = Clock.SYSTEM.nanos();
  private volatile List<Integer> vlans = List.of();

  // For the worker.
  private volatile List<Switch> switches = List.of();
  private volatile long[] owned = {};

  /// Without NICs so far.
  ///
  /// @param node    this node's name
  /// @param links   the host's interfaces
  /// @param changed called on the worker when a NIC's [#facts] have changed by themselves
  public NodeBeacons(
      NodeThreads threads, String node, Neighbours links, Consumer<NicUnit> changed) {
    this.threads = threads;
    this.node = node;
    this.links = links;
    this.changed = changed;
  }

  /// Finds the MAC addresses of the node's own guests.
  public interface Guests {
    /// Whether a guest with this address has a bond with this NIC; the worker.
    boolean has(NicUnit nic, long mac);
  }

  /// What is known of a NIC of this node.
  public NicFacts facts(NicUnit nic) {
    NicBeacons beacons = all.get(nic);
    return (beacons == null ? beaconsOf(nic) : beacons).facts(node);
  }

  private NicBeacons beaconsOf(NicUnit nic) {
    return new NicBeacons(threads, nic, this::guest, () -> changed.accept(nic));
  }

  /// The VLANs that this node's guests use.
  public List<Integer> vlans() {
    return vlans;
  }

  /// Follows the node's NICs, the host and the directory. [#tell] and [#open] are to follow.
  ///
  /// @param used    the VLANs that this node's guests use
  /// @param lookups see [NodePlan#lookups]
  public void follow(
      Collection<NicUnit> nics,
      NicMap map,
      Stream<Integer> used,
      Guests guests,
      Set<Long> lookups) {
    vlans = limited(used);
    switches = nics.stream().map(nic -> nic.switchUsers().hub()).toList();
    owned = map.owners().stream().mapToLong(Ownership::mac).toArray();
    List<NicRecord> remote = map.nics().stream().filter(nic -> !nic.node().equals(node)).toList();
    boolean moved = !lookedUp.containsAll(lookups);
    for (NicUnit nic : nics) {
      NicBeacons beacons = all.computeIfAbsent(nic, this::beaconsOf);
      moved |= beacons.wire(nic.incomplete() ? null : links.wire(nic.spec()).orElse(null));
      beacons.followGateway();
      beacons.vlans(tested(beacons.report().segment(), remote));
    }
    if (moved || Clock.SYSTEM.nanos() - routesAt >= ROUTES_NANOS) {
      routesAt = Clock.SYSTEM.nanos();
      lookedUp = lookups;
      HostSnapshot host = threads.host().current();
      readRoutes(host);
      readStations(host, guests);
    }
  }

  /// Passes a plan on to the monitors.
  public void tell(NodePlan plan) {
    all.forEach((nic, beacons) ->
        beacons.tell(
            new BeaconSettings.Cluster(
                plan.peers(),
                plan.clusterStations(),
                plan.gatewayHolders().contains(nic.spec().name()))));
  }

  /// Starts the monitors that have a peer, and tells the others what has changed on the host.
  ///
  /// @return whether that has changed the [#facts] of a NIC
  public boolean open() {
    boolean refused = false;
    for (NicBeacons beacons : all.values()) {
      refused |= beacons.open();
    }
    return refused;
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

  private void readRoutes(HostSnapshot now) {
    for (NicBeacons beacons : all.values()) {
      Link wire = beacons.wire();
      if (wire != null) {
        Link holder = links.master(wire).orElse(wire);
        boolean asHolder = holder.mac() == wire.mac() || beacons.standbyMac() != 0;
        BeaconSettings.Host host =
            HostRoute.of(holder, asHolder, now.addresses(), now.routes().gateways());
        if (host.address() != 0 && beacons.lacksWitness()) {
          host =
              HostContacts.add(
                  host, holder, macs -> LocalStations.find(now, wire, beacons.standbyMac(), macs));
        }
        boolean unknown = host.gateway() != 0 && !beacons.report().gatewayAnswers();
        beacons.host(unknown ? HostRoute.withGatewayMac(host, holder, now.routes()) : host);
      }
    }
  }

  private void readStations(HostSnapshot host, Guests guests) {
    Set<Long> macs = lookedUp;
    all.forEach((nic, beacons) -> {
      Link wire = beacons.wire();
      Set<Long> found = new TreeSet<>();
      if (wire != null && !macs.isEmpty()) {
        found.addAll(LocalStations.find(host, wire, beacons.standbyMac(), macs));
        threads.run(() -> macs.stream().filter(mac -> guests.has(nic, mac)).forEach(found::add));
      }
      beacons.stations(List.copyOf(found));
    });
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
