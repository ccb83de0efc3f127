package braid.daemon.bypass;

import braid.daemon.runtime.NodeThreads;
import braid.kernel.LinuxException;
import braid.kernel.net.BridgeBypass;
import braid.kernel.net.BridgeBypass.Station;
import braid.kernel.net.BridgeDatabase;
import braid.kernel.net.BridgePorts;
import braid.kernel.net.Link;
import braid.kernel.net.LinkDetails;
import braid.kernel.net.Netlink;
import braid.port.Clock;
import braid.port.Threads;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/// Keeps the kernel's filters of one bypass in step with its [BypassPort] and with the bridge's
/// forwarding database. While that is impossible, frames go through the bridge.
///
/// **Thread**: it has one of its own, so that a new station never waits for a reload. Methods are
/// for the control thread.
final class BypassFilters implements AutoCloseable {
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
  private final Semaphore wake;
  private final Netlink netlink = new Netlink();
  private final BridgeBypass kernel;
  private final BridgeDatabase database;
  private final Thread thread;
  private volatile boolean running = true;
  private volatile String failure = "";

  // The thread's own.
  private boolean open;
  private List<Station> stations = List.of();
  private List<Set<Station>> direct = List.of();
  private long checkedAt;
  private long lookedUpAt = Clock.SYSTEM.nanos();
  private boolean vlanAware;
  private int nativeVlan;

  /// Starts the thread.
  ///
  /// @param wake released when the port has a new snapshot
  BypassFilters(NodeThreads threads, BypassPort port, Links links, Semaphore wake) {
    this.threads = threads;
    this.port = port;
    this.links = links;
    this.wake = wake;
    this.kernel = new BridgeBypass(netlink, links.tap, links.uplink);
    this.database = new BridgeDatabase(netlink, links.bridge.index());
    this.thread = Threads.restarting("bypass-" + links.bridge.name(), this::run);
    thread.start();
  }

  /// Why frames go through the bridge; empty when they do not.
  String failure() {
    return failure;
  }

  private void run() {
    try {
      while (running) {
        Duration pause = turn();
        long end = Clock.SYSTEM.nanos() + pause.toNanos();
        boolean woken = wake.tryAcquire(pause.toNanos(), TimeUnit.NANOSECONDS);
        while (woken && running && !failure.isEmpty()) {
          woken = wake.tryAcquire(end - Clock.SYSTEM.nanos(), TimeUnit.NANOSECONDS);
        }
        wake.drainPermits();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /// @return the time until the next turn
  private Duration turn() {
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
      if (due(checkedAt, PERIOD) && !repair()) {
        removeFilters();
        return Duration.ZERO;
      }
      if (!due(lookedUpAt, LOOKUP_GAP)) {
        return LOOKUP_GAP;
      }
      updateDirect(now);
      return PERIOD;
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
    checkedAt = Clock.SYSTEM.nanos();
    if (BridgeBypass.qdisc(netlink, links.uplink).equals("ingress")) {
      return false;
    }
    vlanAware = LinkDetails.of(netlink, links.bridge).vlanType() != 0;
    nativeVlan = vlanAware ? uplinkPvid() : 0;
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

  private int uplinkPvid() {
    return new BridgePorts(netlink)
        .vlans().getOrDefault(links.uplink.index(), List.of()).stream()
            .filter(BridgePorts.Vlans::pvid)
            .mapToInt(BridgePorts.Vlans::first)
            .findFirst()
            .orElse(0);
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
    running = false;
    wake.release();
    try (netlink) {
      thread.join();
      removeFilters();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
