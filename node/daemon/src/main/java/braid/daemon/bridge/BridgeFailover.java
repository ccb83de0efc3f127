package braid.daemon.bridge;

import braid.daemon.host.snapshot.HostMonitor;
import braid.daemon.runtime.TimedLoop;
import braid.kernel.Fd;
import braid.kernel.LinuxException;
import braid.kernel.filter.FrameSink;
import braid.kernel.net.BridgeLease;
import braid.kernel.net.BridgePorts;
import braid.kernel.net.CarriedRules;
import braid.kernel.net.Netlink;
import braid.port.Clock;
import braid.ssi.announce.AnnounceConfig;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Makes the kernel and the LAN follow the election of a bridge's bond.
///
/// | the bond elects | steps |
/// |---|---|
/// | another NIC | arm the watchdog, stop lending, take the lease, flush, open the gate, announce |
/// | the uplink | close the gate, release the lease, flush, lend again, announce |
/// | no member | none |
///
/// It takes no lease, and keeps none, that its [RuleWatch] forbids.
///
/// Each renewal of the lease waits for the worker, so it also expires when only the worker hangs.
///
/// **Thread**: it has one of its own, so that no reconfiguration delays it. Methods are for the
/// control thread; those that only read, [#elected] and [#announce] for any.
final class BridgeFailover {
  private static final Duration TERM = Duration.ofSeconds(1);
  private static final long RENEW_NANOS = TERM.toNanos() / 4;

  private static final long IDLE_NANOS = 5_000_000_000L;

  /// After a takeover the bond has this time to connect to the other NICs again.
  private static final long CONNECT_NANOS = 3_000_000_000L;

  /// IEEE 802 Local Experimental EtherType 1.
  private static final int BEACON_TYPE = 0x88b5;

  /// What the bond has elected.
  enum Choice {
    UPLINK,
    STANDBY,

    NONE
  }

  private final BridgeLease lease;
  private final StandbyTap standby;
  private final Watchdog watchdog;
  private final RuleWatch rules;

  private final Runnable changed;
  private final Netlink netlink = new Netlink();
  private final BridgePorts ports = new BridgePorts(netlink);
  private final StandbySettings settings = new StandbySettings(ports);
  private final HostMonitor host;
  private final AnnounceLoop announcements;
  private final HungNicReset nicReset;

  /// Beacons are sent to the standby port's address, so the bridge passes them up to the host.
  private final FrameSink beacons = new FrameSink(BEACON_TYPE);

  private final AtomicBoolean moved = new AtomicBoolean();
  private final AtomicBoolean portsChanged = new AtomicBoolean(true);
  private final AtomicLong failovers = new AtomicLong();
  private final TimedLoop loop;

  private volatile Choice choice = Choice.UPLINK;
  private volatile @Nullable BridgeLinks wanted;
  private volatile int rate = AnnounceConfig.DEFAULT.rate();

  private volatile boolean resetsNic = true;

  private volatile boolean borrowing;
  private volatile boolean held;
  private volatile boolean watched = true;

  // The thread's own.
  private @Nullable BridgeLinks links;
  private @Nullable CarriedRules carried;
  private long renewAt;
  private long keepUntil = Long.MIN_VALUE;

  /// @param lease     closed with this, as `watchdog`, `rules` and `nicReset` are
  /// @param confirmed whether the uplink is known to forward
  /// @param changed   called when [#borrowing] has changed
  BridgeFailover(
      HostMonitor host,
      String bridge,
      BridgeLease lease,
      StandbyTap standby,
      Watchdog watchdog,
      RuleWatch rules,
      HungNicReset nicReset,
      BooleanSupplier confirmed,
      Runnable changed) {
    this.host = host;
    this.lease = lease;
    this.standby = standby;
    this.watchdog = watchdog;
    this.rules = rules;
    this.announcements = new AnnounceLoop(host, bridge, confirmed, watchdog.stations());
    this.nicReset = nicReset;
    this.changed = changed;
    this.loop = new TimedLoop("bridge-" + bridge, this::turn);
  }

  /// Begins, with the lease as another process may have left it.
  void start() {
    long now = Clock.SYSTEM.nanos();
    links = wanted;
    if (links != null) {
      lease.prepare(links.leasePorts(standby.mac()), TERM, CarriedRules.NONE);
    }
    held = links != null && lease.held();
    borrowing = held;
    if (held) {
      rules.failoverInherited();
      failovers.incrementAndGet();
      keepUntil = now + CONNECT_NANOS;
      standby.openUntil(now + TERM.toNanos());
    } else {
      lease.release();
    }
    renewAt = now;
    standby.hold(false);
    announce();
    host.onPortChange(
        this,
        () -> {
          portsChanged.set(true);
          loop.wake();
        });
    rules.onChange(loop::wake);
    announcements.start();
    loop.start();
  }

  /// Sets the interfaces; null while the bridge must be left alone.
  ///
  /// @param announceRate frames a second
  void configure(@Nullable BridgeLinks next, int announceRate) {
    rate = announceRate;
    if (!Objects.equals(next, wanted)) {
      wanted = next;
      loop.wake();
    }
  }

  /// Sets whether a hung NIC is reset during a failover.
  void resetsNic(boolean on) {
    resetsNic = on;
  }

  void elected(Choice next) {
    choice = next;
    announcements.elected(next == Choice.STANDBY);
    announce();
  }

  /// Switches may have learned the stations elsewhere.
  void announce() {
    moved.set(true);
    loop.wake();
  }

  /// True from before the lease is taken until after it is released.
  boolean borrowing() {
    return borrowing;
  }

  /// Frames go through the standby port.
  boolean failedOver() {
    return held;
  }

  /// See [GuestDevices#unreadable].
  List<Long> unreadableDevices() {
    return announcements.unreadable();
  }

  long failovers() {
    return failovers.get();
  }

  /// What keeps it from working, with the remedy; empty for nothing.
  String failure() {
    return watched ? loop.failure() : "its watchdog does not run. Install setsid and bash";
  }

  /// @return when the next one is due
  private long turn(long now) {
    BridgeLinks next = wanted;
    if (borrowing
        && (!held
            || next == null
            || rules.forbids()
            || links == null
            || !next.uplink().name().equals(links.uplink().name())
            || !renew(now))) {
      release();
    }
    if (next != null) {
      followInterfaces(next);
    }
    links = next == null ? links : next;
    BridgeLinks at = links;
    if (at == null) {
      watched = watchdog.feed(0);
      return now + IDLE_NANOS;
    }
    if (portsChanged.getAndSet(false) && settings.read(at)) {
      settings.apply(at, borrowing);
    }
    Choice elected = choice;
    if (elected == Choice.STANDBY) {
      keepUntil = Long.MIN_VALUE;
      if (!held && next != null && rules.allowsNow()) {
        followRules(at, false);
        acquire(at);
      }
    } else if (held && elected == Choice.UPLINK && now >= keepUntil) {
      release();
    }
    tell(at);
    nicReset.watch(held && resetsNic ? at : null, failovers.get());
    boolean armed = held || announcements.unsettled();
    watched = watchdog.feed(armed ? at.exit(true).index() : 0);
    return held ? renewAt : now + (armed ? RENEW_NANOS : IDLE_NANOS);
  }

  private void followInterfaces(BridgeLinks next) {
    boolean other = links == null || !next.sameInterfaces(links);
    followRules(next, other);
    if (other) {
      if (held) {
        next.leaveUplink(ports);
      }
      portsChanged.set(true);
      moved.set(true);
    }
  }

  /// An inherited lease keeps its rules, which may be another release's, until the host's are known.
  private void followRules(BridgeLinks at, boolean otherInterfaces) {
    CarriedRules next = rules.carried();
    if (next != null && (otherInterfaces || !next.equals(carried))) {
      carried = null;
      lease.prepare(at.leasePorts(standby.mac()), TERM, next);
      if (held) {
        lease.replace();
      }
      carried = next;
    }
  }

  private void tell(BridgeLinks at) {
    if (moved.getAndSet(false)) {
      announcements.announce(new AnnounceLoop.Route(at, held, rate, Clock.SYSTEM.nanos()));
      settings.apply(at, borrowing);
    }
  }

  private void acquire(BridgeLinks at) {
    watched = watchdog.feed(at.exit(true).index());
    long now = Clock.SYSTEM.nanos();
    borrowing = true;
    lease.acquire();
    settings.apply(at, true);
    at.leaveUplink(ports);
    standby.openUntil(now + TERM.toNanos());
    held = true;
    rules.failedOver(true);
    renewAt = now + RENEW_NANOS;
    failovers.incrementAndGet();
    moved.set(true);
    changed.run();
  }

  /// @return false when the lease has expired
  private boolean renew(long now) {
    if (now >= renewAt) {
      if (!lease.renewThrough(standby.tap())) {
        return false;
      }
      standby.openUntil(now + TERM.toNanos());
      renewAt = now + RENEW_NANOS;
    }
    return true;
  }

  private void release() {
    standby.openUntil(Long.MIN_VALUE);
    lease.release();
    if (links != null) {
      links.returnToUplink(ports);
    }
    held = false;
    borrowing = false;
    rules.failedOver(false);
    moved.set(true);
    changed.run();
  }

  Fd leaseFd() {
    return lease.fd();
  }

  /// Leaves the lease, as it is, to another process. Only [#close] may follow.
  void handOver() {
    stop();
    standby.hold(true);
    if (held) {
      lease.renew(TERM);
    }
    watched = watchdog.feed(0);
    links = null;
  }

  private void stop() {
    host.deselect(this);
    loop.stop();
    announcements.stop();
  }

  /// Returns to the uplink. The watchdog goes on announcing unless all that has surely arrived.
  void close() {
    stop();
    try (netlink;
        beacons;
        nicReset;
        announcements;
        rules;
        watchdog;
        lease) {
      BridgeLinks at = links;
      if (at != null && borrowing) {
        release();
        tell(at);
      }
      if (at == null || failovers.get() == 0 || announcements.finish()) {
        watched = watchdog.feed(0);
      }
    } catch (LinuxException _) {
      // The lease has gone with its socket, and the watchdog is still armed.
    }
  }
}
