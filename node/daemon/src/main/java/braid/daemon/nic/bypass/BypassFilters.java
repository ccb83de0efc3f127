package braid.daemon.nic.bypass;

import braid.daemon.host.snapshot.HostSnapshot;
import braid.daemon.runtime.NodeThreads;
import braid.daemon.runtime.TimedLoop;
import braid.kernel.LinuxException;
import braid.kernel.bpf.StationPrograms.Station;
import braid.kernel.filter.BridgeBypass;
import braid.kernel.net.BridgeDatabase;
import braid.kernel.net.BridgePorts;
import braid.kernel.net.Link;
import braid.kernel.net.LinkDetails;
import braid.kernel.net.Netlink;
import braid.port.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the kernel's filters of one bypass in step with its [BypassPort] and with the bridge's
/// forwarding database. These are tc filters where possible, and otherwise those of an
/// [UplinkSocket].
///
/// **Thread**: it has one of its own, so that a new station never waits for a reload. Methods are
/// for the control thread.
final class BypassFilters implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger("braid.node");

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
  private final AtomicBoolean suspect = new AtomicBoolean(true);

  private volatile String ruledOut;
  private volatile boolean filtered;
  private volatile String failure = "";
  private volatile boolean floods;

  // The thread's own.
  private @Nullable UplinkSocket socket;
  private String obstacle = "";
  private boolean receivesAll;
  private List<Station> stations = List.of();
  private List<Set<Station>> direct = List.of();
  private long retryAt = Clock.SYSTEM.nanos();
  private long lookedUpAt = Clock.SYSTEM.nanos();
  private boolean vlanAware;
  private int nativeVlan;

  /// One that waits for [#start].
  ///
  /// @param ruledOut see [#ruleOut]
  BypassFilters(NodeThreads threads, BypassPort port, Links links, String ruledOut) {
    this.ruledOut = ruledOut;
    this.threads = threads;
    this.port = port;
    this.links = links;
    this.kernel = new BridgeBypass(netlink, links.tap, links.uplink);
    this.database = new BridgeDatabase(netlink, links.bridge.index());
    this.loop = new TimedLoop("bypass-" + links.bridge.name(), this::turn);
  }

  void start() {
    threads.run(() -> port.limits(links.bridge.mac(), links.uplink.mtu()));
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

  /// Sets why the TAP must stay in its bridge; empty when it need not.
  void ruleOut(String why) {
    if (!why.equals(ruledOut)) {
      ruledOut = why;
      loop.wake();
    }
  }

  /// Whether the tc filters are in place; any thread.
  boolean filtered() {
    return filtered;
  }

  /// Why borrowed frames do not reach the bridge; empty when they do. Any thread.
  String failure() {
    return failure;
  }

  /// Whether the bridge learns no address at its uplink. No filter then keeps borrowed frames from
  /// it, and it floods them. Any thread.
  boolean floods() {
    return floods;
  }

  private long turn(long time) {
    try {
      return time + follow().toNanos();
    } catch (LinuxException e) {
      if (filtered) {
        obstruct(String.valueOf(e.getMessage()));
        return time + LOOKUP_GAP.toNanos();
      }
      failure = String.valueOf(e.getMessage());
      return time + PERIOD.toNanos();
    }
  }

  /// @return the time until the next turn
  private Duration follow() {
    boolean overflowed = threads.call(port::overflowed);
    boolean mayLookUp =
        threads.background().delay() == 0
            && Clock.SYSTEM.nanos() - lookedUpAt >= LOOKUP_GAP.toNanos();
    if (mayLookUp || (!filtered && socket == null)) {
      choose(overflowed ? "more than " + BridgeBypass.STATIONS_MAX + " stations use it" : ruledOut);
    }
    BypassPort.Snapshot now = threads.call(port::snapshot);
    if (!now.stations().equals(stations) || overflowed != receivesAll) {
      select(now.stations(), overflowed);
    }
    threads.worker().submit(() -> port.installed(now.version()));
    if (!mayLookUp) {
      return LOOKUP_GAP;
    }
    updateDirect(now);
    return stations.isEmpty() && filtered ? Duration.ofNanos(TimedLoop.UNTIL_WOKEN) : PERIOD;
  }

  /// Opens or repairs the tc filters, or else the socket.
  ///
  /// @param against what is known against the tc filters; empty for nothing
  private void choose(String against) {
    boolean changed = suspect.getAndSet(false);
    if (changed) {
      HostSnapshot host = threads.host().current();
      vlanAware = host.details(links.bridge).vlanType() != 0;
      nativeVlan = host.pvid(links.bridge, links.uplink);
      floods =
          new BridgePorts(netlink).settings(links.uplink.index()).forwardsWithoutLearning()
              || LinkDetails.isHub(netlink, links.bridge);
    }
    if (!against.isEmpty()) {
      obstruct(against);
    } else if (Clock.SYSTEM.nanos() - retryAt >= 0
        && (changed || !filtered || !obstacle.isEmpty() || kernel.hasTcx())) {
      tryFilters();
    }
    if (!obstacle.isEmpty()) {
      useSocket();
    }
  }

  /// The pause keeps a guest that comes and goes from changing the way each second.
  private void obstruct(String why) {
    if (!why.equals(obstacle)) {
      LOG.info(
          "{}: frames of other nodes use a packet socket on {}: {}",
          links.bridge.name(),
          links.uplink.name(),
          why);
    }
    obstacle = why;
    if (filtered) {
      retryAt = Clock.SYSTEM.nanos() + RETRY.toNanos();
    }
  }

  private void tryFilters() {
    String why;
    try {
      why = kernel.obstacle();
      if (why.isEmpty() && !(filtered && kernel.intact())) {
        openFilters();
      }
    } catch (LinuxException e) {
      why = String.valueOf(e.getMessage());
    }
    if (why.isEmpty()) {
      obstacle = "";
    } else {
      obstruct(why);
      retryAt = Clock.SYSTEM.nanos() + RETRY.toNanos();
    }
  }

  private void openFilters() {
    List<Station> known =
        database.stations(List.of(links.tap.index())).stream()
            .map(entry -> new Station(entry.mac(), entry.vlan() == nativeVlan ? 0 : entry.vlan()))
            .toList();
    threads.run(() -> port.add(known));
    List<Station> all = threads.call(port::snapshot).stations();
    filtered = true; // also after a failure, some may have to be removed
    kernel.open(all);
    threads.run(port::useFilters);
    closeSocket();
    stations = all;
    direct = List.of(Set.of(), Set.of());
    failure = "";
  }

  private void useSocket() {
    UplinkSocket before = socket;
    try {
      UplinkSocket open = before == null ? new UplinkSocket(threads, links.uplink) : before;
      socket = open;
      String problem = open.connectBridge();
      if (before == null || !problem.equals(failure)) {
        threads.run(() -> port.useSocket(open.port(), open.echoes()));
        select(threads.call(port::snapshot).stations(), receivesAll);
        direct = List.of();
      }
      failure = problem;
    } catch (LinuxException e) {
      threads.run(port::close);
      closeSocket();
      throw e;
    } finally {
      if (filtered) {
        removeFilters();
        move(threads.call(port::removeLocal), links.uplink, links.tap);
      }
    }
  }

  private void select(List<Station> next, boolean all) {
    UplinkSocket open = socket;
    if (open == null) {
      kernel.stations(next);
    } else {
      if (all) {
        open.receiveAll();
      } else {
        open.stations(next);
      }
      // An earlier process, or `filter-borrowed`, may have left them at the TAP.
      Set<Station> known = Set.copyOf(stations);
      move(next.stream().filter(it -> !known.contains(it)).toList(), links.tap, links.uplink);
    }
    stations = next;
    receivesAll = all;
  }

  /// An entry that ages out of the bridge's database is learned again from the next frame, which
  /// the bridge then sees.
  private void updateDirect(BypassPort.Snapshot now) {
    Set<Station> peers = atUplink(now.peers());
    List<Set<Station>> next = List.of(peers.isEmpty() ? Set.of() : atUplink(now.active()), peers);
    if (!next.equals(direct)) {
      if (socket == null) {
        kernel.direct(next.getFirst(), next.getLast());
      } else {
        socket.direct(next.getFirst(), next.getLast());
      }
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

  /// Corrects the bridge's entries of those stations that it has at the port `from`.
  private void move(List<Station> moved, Link from, Link to) {
    try {
      for (Station station : moved) {
        if (database.portOf(station.mac(), bridgeVlan(station)) == from.index()) {
          database.learn(
              new BridgeDatabase.FdbEntry(station.mac(), bridgeVlan(station), to.index()));
        }
      }
    } catch (LinuxException _) {
      // A port is down or has left the bridge, which then learns from the next frames.
    }
  }

  private void removeFilters() {
    try {
      kernel.close();
      filtered = false;
    } catch (LinuxException _) {
      // The next turn tries again, or the marks let a later clean-up do so.
    }
  }

  private void closeSocket() {
    if (socket != null) {
      socket.close();
      socket = null;
    }
  }

  /// Ends the thread, and returns the TAP to the bridge.
  @Override
  public void close() {
    threads.host().deselect(this);
    loop.stop();
    try (netlink) {
      threads.run(port::close);
      if (filtered) {
        removeFilters();
      }
      // The bridge, and through it a process that takes over, must find them at the TAP again.
      move(stations, links.uplink, links.tap);
      closeSocket();
    }
  }
}
