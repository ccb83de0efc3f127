package braid.daemon.bridge;

import braid.daemon.host.snapshot.HostMonitor;
import braid.daemon.runtime.TimedLoop;
import braid.kernel.net.Link;
import braid.kernel.net.Netlink;
import braid.port.Clock;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Runs a bridge's [BridgeAnnouncer] until the LAN is known to send to the uplink. Announcing many
/// stations takes long, so it does not share the thread that renews the lease.
///
/// **Thread**: one of its own; methods are for one other at a time.
final class AnnounceLoop implements AutoCloseable {
  /// The uplink must be confirmed for so long until announcements on it count as arrived.
  private static final long SETTLE_NANOS = 4_000_000_000L;

  private static final long OBSERVE_NANOS = 1_000_000_000L;
  private static final long SURVEY_NANOS = 5_000_000_000L;

  /// The way to the LAN since a change.
  ///
  /// @param rate most frames a second
  record Route(BridgeLinks links, boolean borrowing, int rate, long sinceNanos) {}

  private final Netlink netlink = new Netlink();
  private final HostMonitor host;
  private final BridgeAnnouncer announcer;
  private final BooleanSupplier confirmed;
  private final TimedLoop loop;
  private volatile @Nullable Route wanted;
  private volatile @Nullable Route settled;
  private @Nullable Route begun;
  private long settlesAt;
  private long surveyAt = Clock.SYSTEM.nanos() + SURVEY_NANOS;
  private volatile boolean hasLender;
  private volatile long lenderLeftAt = Long.MIN_VALUE / 2;

  /// @param confirmed whether the uplink is known to forward
  /// @param recent    the file of the [RecentStations]
  AnnounceLoop(HostMonitor host, String bridge, BooleanSupplier confirmed, Path recent) {
    this.host = host;
    this.announcer = new BridgeAnnouncer(host, netlink, recent);
    this.confirmed = confirmed;
    this.loop = new TimedLoop("announce-" + bridge, this::turn);
  }

  void start() {
    loop.start();
  }

  /// Begins anew.
  void announce(Route route) {
    wanted = route;
    loop.wake();
  }

  /// The bond has elected another member, or none. The worker's thread.
  ///
  /// @param lender it is another NIC than the uplink
  void elected(boolean lender) {
    if (hasLender) {
      lenderLeftAt = Clock.SYSTEM.nanos();
    }
    hasLender = lender;
  }

  /// See [GuestDevices#unreadable]. Any thread.
  List<Long> unreadable() {
    return announcer.unreadable();
  }

  /// Switches may still send the stations' frames elsewhere than to the uplink.
  boolean unsettled() {
    return !Objects.equals(wanted, settled);
  }

  private long turn(long now) {
    Route route = wanted;
    if (route == null) {
      return now + BridgeAnnouncer.AGEING_NANOS;
    }
    announcer.observe(
        route.borrowing ? hasLender : confirmed.getAsBoolean(), echoes(route, now), now);
    long next = route.equals(settled) ? now + OBSERVE_NANOS : sendDue(route, now);
    if (now >= surveyAt) {
      surveyAt = now + SURVEY_NANOS;
      announcer.survey(route.links, now);
    }
    return next;
  }

  /// Only a former lender or an uplink with carrier can still put old frames on the LAN.
  private boolean echoes(Route route, long now) {
    return !route.borrowing
        || now - lenderLeftAt < BridgeAnnouncer.AGEING_NANOS
        || host.latest().link(route.links.uplink().index()).filter(Link::carrier).isPresent();
  }

  private long sendDue(Route route, long now) {
    if (!route.equals(begun)) {
      begun = route;
      settlesAt = now + SETTLE_NANOS;
      announcer.restart(now);
    } else if (!route.borrowing && !confirmed.getAsBoolean()) {
      settlesAt = now + SETTLE_NANOS;
    }
    boolean aged = now - route.sinceNanos > BridgeAnnouncer.AGEING_NANOS;
    if (!route.borrowing && (aged || (now >= settlesAt && !announcer.quick()))) {
      settled = route;
      return now;
    }
    long next =
        announcer.turn(
            route.links, route.links.exit(route.borrowing), now < settlesAt, route.rate, now);
    announcer.remember(route.links, now);
    return next;
  }

  void stop() {
    loop.stop();
  }

  /// After [#stop]: sends what is due at once.
  ///
  /// @return whether everything has been announced on an uplink that forwards
  boolean finish() {
    turn(Clock.SYSTEM.nanos());
    return !unsettled() || (announcer.announced() && confirmed.getAsBoolean());
  }

  @Override
  public void close() {
    announcer.close();
    netlink.close();
  }
}
