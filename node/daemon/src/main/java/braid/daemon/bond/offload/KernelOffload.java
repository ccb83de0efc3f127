package braid.daemon.bond.offload;

import braid.daemon.bond.BondUnit;
import braid.daemon.guest.GuestUnit;
import braid.daemon.nic.uplink.NicInterfaces;
import braid.daemon.nic.uplink.NicUnit;
import braid.daemon.runtime.NodeThreads;
import braid.daemon.runtime.TimedLoop;
import braid.kernel.filter.Redirect;
import braid.kernel.filter.Redirect.End;
import braid.kernel.filter.Redirect.Survey;
import braid.kernel.net.Netlink;
import braid.port.Clock;
import braid.ssi.station.StationTable;
import braid.ssi.vswitch.Switch;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Keeps the kernel's redirects in step with the node's own forwarding, for all `tap` guests.
///
/// **Thread**: the control thread, except where a method names another. It has a thread of its own
/// while a guest has a route, so that a failover waits for no reload. Both hold this object's
/// monitor only while they change or read the redirects.
public final class KernelOffload {
  /// Between two readings of the kernel's counters. It is shorter than the second after which a
  /// bond counts as idle.
  private static final long PERIOD_NANOS = Duration.ofMillis(500).toNanos();

  /// Limits the work that a flood of new addresses can cause.
  private static final long GAP_NANOS = Duration.ofMillis(20).toNanos();

  /// A `tap` guest with its bond or its NIC.
  public record Candidate(GuestUnit guest, @Nullable BondUnit bond, @Nullable NicUnit nic) {}

  private final NodeThreads threads;
  private final HostChanges changes;
  private final SocketFilters sockets = new SocketFilters();
  private final Map<GuestUnit, GuestRedirects> guests = new LinkedHashMap<>();
  private final Map<End, String> qdiscObstacles = new HashMap<>();
  private final AtomicBoolean qdiscsChanged = new AtomicBoolean();
  private final AtomicBoolean urgent = new AtomicBoolean();
  private final Runnable stationsChanged = this::wakeSoon;
  private final Runnable captureStarts = this::refresh;

  private Map<String, Uplink> devices = Map.of();
  private Map<GuestUnit, String> withoutRoute = Map.of();
  private volatile Map<GuestUnit, OffloadState> states = Map.of();
  private volatile @Nullable TimedLoop loop;
  private @Nullable Netlink netlink;
  private long turnedAt = Clock.SYSTEM.nanos();

  /// One without guests, which has no thread and no socket.
  ///
  /// @param marks marks the interfaces that get redirects, for the clean-up after a kill
  public KernelOffload(NodeThreads threads, NicInterfaces marks) {
    this.threads = threads;
    this.changes = new HostChanges(marks);
  }

  /// Sets the devices of a front-end that the kernel drives, by their names in its bond.
  ///
  /// @return whether they have changed, so that [#follow] is due
  public boolean devices(Map<String, Uplink> next) {
    boolean changed = !devices.equals(next);
    devices = Map.copyOf(next);
    return changed;
  }

  /// Follows the guests' settings and the host's interfaces; after each change of them. The
  /// redirects of all other guests are removed before it returns.
  public void follow(Collection<Candidate> candidates) {
    if (candidates.isEmpty() && loop == null && withoutRoute.isEmpty()) {
      changes.sweep();
      return;
    }
    RouteFinder finder = new RouteFinder(threads.host().current(), changes, devices);
    candidates.forEach(one -> finder.add(one.guest, one.bond, one.nic));
    if (install(finder)) {
      turn();
    }
    changes.sweep();
    TimedLoop running = loop;
    if (running == null && !finder.routes().isEmpty()) {
      running = new TimedLoop("braid-offload", this::turn);
      loop = running;
      running.start();
    } else if (running != null && finder.routes().isEmpty()) {
      loop = null;
      running.stop();
    }
  }

  /// @return whether a route has changed
  private synchronized boolean install(RouteFinder finder) {
    List<GuestUnit> routed = finder.routes().stream().map(Route::guest).toList();
    List<GuestRedirects> leaving =
        guests.values().stream().filter(one -> !routed.contains(one.route().guest())).toList();
    if (!leaving.isEmpty()) {
      Function<End, Survey> surveys = surveys();
      leaving.forEach(guest -> guest.count(surveys));
      leaving.forEach(guest -> guest.refuse("it is removed"));
      apply(Clock.SYSTEM.nanos());
      guests.keySet().retainAll(routed);
    }
    boolean changed = false;
    for (Route route : finder.routes()) {
      GuestRedirects before = guests.get(route.guest());
      changed |= before == null || !before.route().equals(route);
      guests
          .computeIfAbsent(route.guest(), _ -> new GuestRedirects(threads, netlink(), route))
          .route(route);
    }
    if (guests.isEmpty() && netlink != null) {
      netlink.close();
      netlink = null;
      qdiscObstacles.clear();
      threads.host().deselect(this);
    }
    withoutRoute = finder.obstacles();
    publish();
    return changed;
  }

  private Netlink netlink() {
    if (netlink == null) {
      netlink = new Netlink();
      threads.host().onPortChange(this, this::qdiscsChanged);
    }
    return netlink;
  }

  private void qdiscsChanged() {
    qdiscsChanged.set(true);
    wakeSoon();
  }

  /// A bond may have another active member; any thread.
  public void wake() {
    urgent.set(true);
    wakeSoon();
  }

  private void wakeSoon() {
    TimedLoop running = loop;
    if (running != null) {
      running.wake();
    }
  }

  /// Brings the redirects and the counters up to date before it returns; any thread but a worker.
  public void refresh() {
    if (loop != null) {
      turn();
    }
  }

  private synchronized long turn(long now) {
    if (!urgent.getAndSet(false) && now - turnedAt < GAP_NANOS) {
      return turnedAt + GAP_NANOS;
    }
    turn();
    return now + PERIOD_NANOS;
  }

  private synchronized void turn() {
    if (guests.isEmpty()) {
      return;
    }
    List<GuestRedirects> all = List.copyOf(guests.values());
    List<Route> routes = all.stream().map(GuestRedirects::route).toList();
    Function<End, Survey> surveys = surveys();
    all.forEach(guest -> guest.count(surveys));
    List<Forwarding> found = threads.call(() -> read(routes));
    long now = Clock.SYSTEM.nanos();
    List<Integer> shares = StationShares.of(found.stream().map(Forwarding::demand).toList());
    for (int i = 0; i < all.size(); i++) {
      all.get(i).choose(found.get(i), surveys, shares.get(i), now);
    }
    apply(now);
    publish();
    turnedAt = now;
  }

  /// On the worker, which lists each switch's stations once.
  private List<Forwarding> read(List<Route> routes) {
    long now = threads.clock().nanos();
    Map<Switch, List<StationTable.Entry>> read = new HashMap<>();
    Function<Switch, List<StationTable.Entry>> tables =
        hub -> read.computeIfAbsent(hub, _ -> hub.stations().entries(now));
    return routes.stream()
        .map(route -> Forwarding.read(route, tables, stationsChanged, captureStarts))
        .toList();
  }

  /// Reads each end once.
  private Function<End, Survey> surveys() {
    Map<End, Survey> read = new HashMap<>();
    if (qdiscsChanged.getAndSet(false)) {
      qdiscObstacles.clear();
    }
    return end -> read.computeIfAbsent(end, this::survey);
  }

  private Survey survey(End end) {
    Survey found = Redirect.survey(netlink(), end);
    String qdisc = qdiscObstacles.computeIfAbsent(end, at -> Redirect.qdiscObstacle(netlink(), at));
    return qdisc.isEmpty() ? found : new Survey(qdisc, found.redirects());
  }

  /// A refusal of the kernel takes a guest back to the node's path, which needs a second round.
  private void apply(long now) {
    for (int round = 0; round < 2; round++) {
      long offloaded = offloaded();
      guests.values().forEach(GuestRedirects::putOutbound);
      sockets.narrow(guests.values());
      guests.values().forEach(GuestRedirects::putInbound);
      sockets.widen(guests.values(), now);
      if (offloaded == offloaded()) {
        return;
      }
    }
  }

  private long offloaded() {
    return guests.values().stream().filter(guest -> guest.uplink() != null).count();
  }

  private void publish() {
    Map<GuestUnit, OffloadState> next = new HashMap<>();
    withoutRoute.forEach((guest, why) -> next.put(guest, OffloadState.refused(why)));
    guests.forEach((guest, redirects) -> next.put(guest, redirects.state()));
    states = next;
  }

  /// Why frames of a guest pass the node; empty while both directions are offloaded. Any thread.
  public String obstacle(GuestUnit guest) {
    return state(guest).obstacle();
  }

  /// What the kernel forwards for a guest. Any thread.
  public OffloadState state(GuestUnit guest) {
    return guest.spec().vhost()
        ? OffloadState.refused("it is a vhost-user guest")
        : states.getOrDefault(guest, OffloadState.refused("the node is starting or ending"));
  }
}
