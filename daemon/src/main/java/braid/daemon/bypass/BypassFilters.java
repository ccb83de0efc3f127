package braid.daemon.bypass;

import braid.daemon.runtime.NodeThreads;
import braid.daemon.runtime.TimedLoop;
import braid.daemon.snapshot.HostSnapshot;
import braid.kernel.LinuxException;
import braid.kernel.bpf.StationPrograms.Station;
import braid.kernel.filter.BridgeBypass;
import braid.kernel.net.BridgeDatabase;
import braid.kernel.net.Link;
import braid.kernel.net.Netlink;
import braid.port.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;

/// Keeps the kernel's filters of one bypass in step with its [BypassPort] and with the bridge's
/// forwarding database. While that is impossible, frames go through the bridge.
///
/// **Thread**: it has one of its own, so that a new station never waits for a reload. Methods are
/// for the control thread.
final class BypassFilters implements AutoCloseable {
  /// Between the turns that age the tables, while there are stations.
  private static final Duration PERIOD = Duration.ofSeconds(1);
  private static final Duration RETRY = Duration.ofSeconds(10);

  /// Limits the lookups in the forwarding database that a flood of new addresses can cause.
  private static final Duration LOOKUP_GAP = Duration.ofMillis(20);

  /// The interfaces of a bypass.
  record Links(Link bridge, Link tap, Link uplink) {
    boolean same(Links other) {
      return bridge.index() == other.bridge.index()
          && bridge.mac() == other.bridge.mac()
          && tap.index() == other.tap.index()
          && uplink.index() == other.uplink.index()
          && uplink.mtu() == other.uplink.mtu();
    }
  }

  private final NodeThreads threads;
  private final BypassPort port;
  private final Links links;
  private final Netlink netlink = new Netlink();
  private final BridgeBypass kernel;
  private final BridgeDatabase database;
  private final TimedLoop loop;

  /// Another program may have changed the bridge, its ports or their filters.
  private final AtomicBoolean suspect = new AtomicBoolean();

  private volatile String failure = "";

  // The thread's own.
  private boolean open;
  private List<Station> stations = List.of();
  private List<Set<Station>> direct = List.of();
  private long failedAt;
  private long lookedUpAt = Clock.SYSTEM.nanos();
  private boolean vlanAware;
  private int nativeVlan;

  /// One that waits for [#start].
  BypassFilters(NodeThreads threads, BypassPort port, Links links) {
    this.threads = threads;
    this.port = port;
    this.links = links;
    this.kernel = new BridgeBypass(netlink, links.tap, links.uplink);
    this.database = new BridgeDatabase(netlink, links.bridge.index());
    this.loop = new TimedLoop("bypass-" + links.bridge.name(), this::turn);
  }

  void start() {
    threads
        .host()
        .onPortChange(
            this,
            () -> {
              suspect.set(true);
              loop.wake();
            });
    loop.start();
  }

  /// The port has a new snapshot; any thread.
  void wake() {
    loop.wake();
  }

  /// Why frames go through the bridge; empty when they do not.
  String failure() {
    return failure;
  }

  private long turn(long time) {
    long retryAt = failedAt + RETRY.toNanos();
    return failure.isEmpty() || time - retryAt >= 0 ? time + follow().toNanos() : retryAt;
  }

  /// @return the time until the next turn
  private Duration follow() {
    try {
      if (threads.call(port::overflowed)) {
        return fallBack("more than " + BridgeBypass.STATIONS_MAX + " stations use it");
      }
      if (!open && !repair()) {
        return fallBack(links.uplink.name() + " has an 'ingress' qdisc. Use 'clsact' in its place");
      }
      failure = "";
      BypassPort.Snapshot now = threads.call(port::snapshot);
      if (!now.stations().equals(stations)) {
        kernel.stations(now.stations());
        stations = now.stations();
      }
      threads.worker().submit(() -> port.installed(now.version()));
      if (!due(lookedUpAt, LOOKUP_GAP)) {
        return LOOKUP_GAP;
      }
      if (suspect.get() && !repair()) {
        removeFilters();
        return Duration.ZERO;
      }
      updateDirect(now);
      return stations.isEmpty() ? Duration.ofNanos(TimedLoop.UNTIL_WOKEN) : PERIOD;
    } catch (LinuxException e) {
      return fallBack(
          e.getMessage() + ". The kernel needs the modules sch_ingress, cls_bpf and act_mirred");
    }
  }

  private static boolean due(long last, Duration period) {
    return Clock.SYSTEM.nanos() - last >= period.toNanos();
  }

  /// Adds the filters unless they are there.
  ///
  /// @return false when the uplink's qdisc cannot take them
  private boolean repair() {
    suspect.set(false);
    if (BridgeBypass.qdisc(netlink, links.uplink).equals("ingress")) {
      return false;
    }
    HostSnapshot host = threads.host().current();
    vlanAware = host.details(links.bridge).vlanType() != 0;
    nativeVlan = host.pvid(links.bridge, links.uplink);
    if (!open || !kernel.intact()) {
      List<Station> known =
          database.stations(List.of(links.tap.index())).stream()
              .map(entry -> new Station(entry.mac(), entry.vlan() == nativeVlan ? 0 : entry.vlan()))
              .toList();
      open = true;
      threads.run(() -> port.open(links.bridge.mac(), links.uplink.mtu(), known));
      stations = threads.call(port::snapshot).stations();
      direct = List.of(Set.of(), Set.of());
      kernel.open(stations);
    }
    return true;
  }

  /// An entry that ages out of the bridge's database is learned again from the next frame, which
  /// the bridge then sees.
  private void updateDirect(BypassPort.Snapshot now) {
    Set<Station> peers = atUplink(now.peers());
    List<Set<Station>> next = List.of(peers.isEmpty() ? Set.of() : atUplink(now.active()), peers);
    if (!next.equals(direct)) {
      kernel.direct(next.getFirst(), next.getLast());
      direct = next;
    }
    lookedUpAt = Clock.SYSTEM.nanos();
  }

  private Set<Station> atUplink(List<Station> candidates) {
    return candidates.stream()
        .filter(station -> kernel.atUplink(station.mac(), bridgeVlan(station)))
        .collect(Collectors.toSet());
  }

  private int bridgeVlan(Station station) {
    return vlanAware && station.vlan() != 0 ? station.vlan() : nativeVlan;
  }

  private Duration fallBack(String why) {
    failure = why;
    failedAt = Clock.SYSTEM.nanos();
    removeFilters();
    return RETRY;
  }

  private void removeFilters() {
    if (!open) {
      return;
    }
    try {
      kernel.close();
      open = false;
      // The bridge, and through it a process that takes over, must find them at the TAP again.
      for (Station station : atUplink(stations)) {
        database.learn(
            new BridgeDatabase.FdbEntry(station.mac(), bridgeVlan(station), links.tap.index()));
      }
    } catch (LinuxException _) {
      // A port has left the bridge, or the marks let a later clean-up try again.
    }
    threads.run(port::close);
  }

  /// Ends the thread, and returns the TAP to the bridge.
  @Override
  public void close() {
    threads.host().deselect(this);
    loop.stop();
    try (netlink) {
      removeFilters();
    }
  }
}
