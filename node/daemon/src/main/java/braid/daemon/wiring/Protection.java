package braid.daemon.wiring;

import braid.daemon.bond.BondUnit;
import braid.daemon.bridge.BridgeUnit;
import braid.daemon.cluster.Cluster;
import braid.daemon.config.BridgeSpec;
import braid.daemon.config.ConfigException;
import braid.daemon.config.NicSpec;
import braid.daemon.config.NodeConfig;
import braid.daemon.host.Uplinks;
import braid.daemon.host.path.HostNetwork;
import braid.daemon.host.snapshot.HostSnapshot;
import braid.daemon.nic.uplink.NicUnit;
import braid.daemon.runtime.NodeThreads;
import braid.kernel.net.Link;
import braid.kernel.net.Netlink;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// The protected bridges of the running wiring, and their relation to its NICs and bonds.
///
/// **Thread**: the control thread; [#all], [#get] and [#linkEvent] any.
public final class Protection {
  private final NodeThreads threads;
  private final Wiring wiring;
  private final Cluster cluster;
  private final Map<String, BridgeUnit> units = new ConcurrentSkipListMap<>();
  private final AtomicBoolean due = new AtomicBoolean();
  private @Nullable NodeConfig config;
  private volatile Runnable listener = () -> {};

  Protection(NodeThreads threads, Wiring wiring, Cluster cluster) {
    this.threads = threads;
    this.wiring = wiring;
    this.cluster = cluster;
  }

  /// In the order of their names.
  public Collection<BridgeUnit> all() {
    return units.values();
  }

  /// The bridge of that name, which is also its bond's, or null.
  public @Nullable BridgeUnit get(String name) {
    return units.get(name);
  }

  /// Sets what is called after bridges may have been added. It must not wait.
  public void onChange(Runnable changed) {
    listener = changed;
  }

  /// Adds and changes bridges; [#remove] comes before.
  ///
  /// @return why new ones cannot be protected, a line each
  List<String> apply(NodeConfig next) {
    config = next;
    List<BridgeUnit> added = new ArrayList<>();
    for (BridgeSpec spec : next.bridges()) {
      BridgeUnit unit = units.get(spec.name());
      if (unit == null) {
        unit =
            new BridgeUnit(
                threads,
                cluster.node(),
                spec,
                next.stateFile(),
                wiring.planning()::wake,
                wiring.planning()::followSoon);
        units.put(spec.name(), unit);
        added.add(unit);
      }
      unit.change(spec);
    }
    follow();
    listener.run();
    return added.stream().map(BridgeUnit::setupObstacle).filter(why -> !why.isEmpty()).toList();
  }

  void remove(String name) {
    BridgeUnit unit = units.get(name);
    if (unit != null) {
      close(unit);
      try (Netlink netlink = new Netlink()) {
        unit.forget(netlink);
      }
      wiring.planning().wake();
    }
  }

  private void close(BridgeUnit unit) {
    unit.close();
    units.remove(unit.spec().name());
    unit.bond().close();
    wiring.nics().stream()
        .filter(nic -> unit.equals(nic.bridge()))
        .forEach(nic -> nic.bridge(null));
    wiring.closeNic(unit.spec().nic().name());
  }

  void close() {
    units.values().forEach(this::close);
  }

  void linkEvent(Link link, boolean present) {
    for (BridgeUnit unit : units.values()) {
      if (unit.concerns(link, present) && due.compareAndSet(false, true)) {
        threads.later(this::follow);
      }
    }
  }

  /// Follows the host and the NICs at once.
  void follow() {
    due.set(false);
    if (!units.isEmpty()) {
      try (Netlink netlink = new Netlink()) {
        follow(netlink, threads.host().current().links());
      }
    }
  }

  /// Whether [#follow] should be repeated even if the host does not change.
  boolean unfinished() {
    return units.values().stream()
        .anyMatch(
            unit -> !unit.setupObstacle().isEmpty() || unit.borrowing() || unit.bypassChanged());
  }

  /// Once a second: reads the counters of the uplinks.
  void measure() {
    if (!units.isEmpty()) {
      try (Netlink netlink = new Netlink()) {
        units.values().forEach(unit -> unit.measure(netlink));
      }
    }
  }

  private void follow(Netlink netlink, List<Link> links) {
    units
        .values()
        .forEach(
            unit -> unit.follow(netlink, links, () -> watcher(unit.spec()), wiring::inherited));
    wiring
        .nics()
        .forEach(nic ->
            nic.bridge(
                units.values().stream()
                    .filter(unit -> through(nic.spec(), unit.spec().name(), links))
                    .findFirst()
                    .orElse(null)));
    if (!wiring.inheriting()) {
      start();
    }
  }

  /// No other node acts on the bridges any more.
  void start() {
    units.values().forEach(BridgeUnit::start);
  }

  private static boolean through(NicSpec nic, String bridge, List<Link> links) {
    return bridge.equals(nic.bridge())
        || links.stream()
            .filter(link -> link.name().equals(bridge))
            .anyMatch(master ->
                links.stream()
                    .anyMatch(link ->
                        link.name().equals(nic.interfaceName())
                            && Uplinks.through(link, master, links)));
  }

  /// A configured NIC on the bridge's uplink, or else one that is made for it.
  private NicUnit watcher(BridgeSpec bridge) {
    NicSpec made = bridge.nic();
    Optional<NicUnit> configured = configured(bridge);
    if (configured.isPresent()) {
      wiring.closeNic(made.name());
      return configured.get();
    }
    NicUnit nic = wiring.openNic(made, Objects.requireNonNull(config));
    if (nic.waiting()) {
      throw new ConfigException(bridge.toString(), nic.obstacle());
    }
    return nic;
  }

  /// The NIC of the configuration that is on a bridge's uplink.
  public Optional<NicUnit> configured(BridgeSpec bridge) {
    return wiring.nics().stream()
        .filter(nic -> !nic.waiting() && !madeFor(nic.spec().name()))
        .filter(nic ->
            bridge.name().equals(nic.spec().bridge())
                && (nic.spec().auto() || nic.spec().uplink() != null))
        .min(Comparator.comparing(nic -> nic.spec().name()));
  }

  /// Whether some NIC, here or on another node, can be reached without a bridge's uplink.
  public boolean hasSecondPath(String bridge, Link uplink) {
    HostSnapshot now = threads.host().current();
    HostNetwork host = HostNetwork.of(now.links(), now.addresses(), now.routes().interfaces());
    String cable = host.physical(uplink.name());
    return cluster.linksToPeers().stream().anyMatch(link -> !link.equals(cable))
        || wiring.nics().stream()
            .anyMatch(nic ->
                nic.bridge() == null
                    && !nic.waiting()
                    && !through(nic.spec(), bridge, host.links()));
  }

  /// Whether a bond may send through a NIC of this node. A bridge never does through a protected
  /// one, and a NIC that was made for a bridge must not decide the LAN of the guests' bonds.
  boolean allows(BondUnit bond, NicUnit nic) {
    return units.containsKey(bond.spec().name())
        ? nic.bridge() == null
        : !madeFor(nic.spec().name());
  }

  /// The NIC of that name is not in the configuration, but belongs to a bridge.
  public boolean madeFor(String nic) {
    return units.values().stream().anyMatch(unit -> unit.spec().nic().name().equals(nic));
  }
}
