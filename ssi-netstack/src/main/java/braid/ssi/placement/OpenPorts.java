package braid.ssi.placement;

import static braid.ssi.placement.Placement.GAIN;
import static braid.ssi.placement.Placement.LINGER;
import static braid.ssi.placement.Placement.PATIENCE;
import static braid.ssi.pool.PortLoad.FULL;
import static braid.ssi.pool.PortLoad.MARGIN;

import braid.ssi.pool.PortLoad.Basis;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decides which ports a bond uses in one direction besides its active one.
///
/// | a port | when |
/// |---|---|
/// | opens | those in use are full or one of the [Retrials] is due, and it has room; NICs of this host come before lenders |
/// | stays | the bond carries more than the other ports could |
/// | closes | that is no longer so, its lender needs it, or it is barred |
///
/// Each opening is a trial, even if all speeds are known, because the processors or the path may be
/// the real limit.
final class OpenPorts {
  /// Below this rate a bond borrows nothing.
  static final long LOAD_MIN = 1_000_000;

  /// Traffic below this fraction of the other direction's is taken for acknowledgements.
  private static final int REVERSE_FRACTION = 8;

  /// A lender that needs its port after so long a use begins with the shortest wait again.
  private static final long PROVEN_NANOS = 30_000_000_000L;

  private final List<PooledPort> ports;
  private final Retrials retrials;
  private final Stalls stalls;
  private long load;
  private long now;

  OpenPorts(List<PooledPort> ports, Stalls stalls) {
    this.ports = ports;
    this.stalls = stalls;
    this.retrials = new Retrials(ports);
  }

  boolean any() {
    for (int i = 0; i < ports.size(); i++) {
      if (ports.get(i).open) {
        return true;
      }
    }
    return false;
  }

  /// Closes and opens ports at the end of a period, and returns whether one has opened.
  ///
  /// @param rate    the bond's whole rate
  /// @param reverse the same in the other direction
  boolean decide(PooledPort active, long rate, long reverse, long time) {
    load = rate;
    now = time;
    for (int i = 0; i < ports.size(); i++) {
      if (ports.get(i).open) {
        judge(ports.get(i), active);
      }
    }
    for (PooledPort port = leastUseful(active); port != null; port = leastUseful(active)) {
      closeUnneeded(port);
      retrials.postpone();
    }
    boolean loaded = load >= LOAD_MIN && (active.trusted() || load * REVERSE_FRACTION >= reverse);
    boolean full = allFull(active);
    boolean due = retrials.due(loaded, load, now) && !full && (any() || !active.trusted());
    long share = loaded && (full || due) ? lowestShare(active) : -1;
    return open(active, share, due, true) || open(active, share, due, false);
  }

  // Staying and closing

  /// Takes stock of an open port's last period, and closes it if that cannot wait.
  private void judge(PooledPort port, PooledPort active) {
    Opening since = port.opening;
    since.credit = needed(port, active) ? Math.min(LINGER, since.credit + 2) : since.credit - 1;
    since.gained += gains(port, active) ? 1 : 0;
    boolean stillUsed = port.busy || (port.rate > 0 && load >= FULL * since.loadBefore);
    since.loaded += stillUsed && (active.rate > margin(active) || since.activeEmptied) ? 1 : 0;
    boolean carries = port.rate > margin(active);
    since.reclaimed = carries && port.neededByLender() ? since.reclaimed + 1 : 0;
    since.expected =
        port.busy && !port.full() && port.rate < FULL * since.expected ? since.expected : 0;
    boolean behind =
        carries && !port.full() && active.full() && active.offer() > GAIN * port.share();
    since.lagging = port.busy && (behind || since.expected > 0) ? since.lagging + 1 : 0;
    port.slow &= port.backoff.waits(load, now);
    // It may have opened while the load was still small.
    port.assumed = Math.max(since.assumed, Math.min(active.mean, active.rate));
    port.usage =
        since.helped() ? Usage.BORROWED : port.rate > 0 ? Usage.ON_TRIAL : Usage.NOT_FASTER;
    if (port.barred()) {
      close(port);
    } else if (since.reclaimed >= PATIENCE) {
      if (now - since.at >= PROVEN_NANOS) {
        port.backoff.reset();
      }
      fail(port, Usage.BUSY);
    } else if (since.lagging > PATIENCE && !since.helped() && since.expected > 0) {
      fail(port, Usage.NO_GAIN);
    } else if (since.lagging > PATIENCE) {
      // Flows that would be faster on the full active port show that this one is full too. This
      // takes a period longer than a move to it, which would show that they only limit themselves.
      port.backoff.fail(Math.max(load, since.loadBefore), stalls.recent(), now);
      port.foundSlow();
      since.expected = 0;
    }
  }

  private static long margin(PooledPort active) {
    return (long) (MARGIN * active.proven(true));
  }

  private boolean gains(PooledPort port, PooledPort active) {
    long before = port.opening.loadBefore;
    return load > before + (port.opening.retrial ? (long) (MARGIN * before) : margin(active));
  }

  private boolean needed(PooledPort port, PooledPort active) {
    if (port.opening.retrial) {
      return gains(port, active);
    }
    long without = active.proven(true);
    for (int i = 0; i < ports.size(); i++) {
      PooledPort other = ports.get(i);
      without += other.open && other != port ? other.proven(active.trusted()) : 0;
    }
    return load > without + margin(active);
  }

  /// Of the ports without credit, the one to close first; null if there is none.
  private @Nullable PooledPort leastUseful(PooledPort active) {
    PooledPort least = null;
    for (int i = 0; i < ports.size(); i++) {
      PooledPort port = ports.get(i);
      if (port.open && port.opening.credit <= 0 && !needed(port, active)) {
        boolean first =
            least == null || (port.near == least.near ? port.rate < least.rate : least.near);
        least = first ? port : least;
      }
    }
    return least;
  }

  private void closeUnneeded(PooledPort port) {
    // Without reports, only ever longer waits keep bonds from displacing each other for ever.
    boolean displaced =
        port.basis == Basis.UNREPORTED && port.busy && load >= FULL * port.opening.loadBefore;
    // A retrial that was not needed says nothing against the port, and has a wait of its own.
    boolean futile = !port.opening.retrial && (port.opening.futile() || displaced);
    if (futile || port.slow) {
      fail(port, Usage.NO_GAIN);
    } else {
      close(port);
    }
  }

  private void fail(PooledPort port, Usage why) {
    port.backoff.fail(Math.max(load, port.opening.loadBefore), stalls.recent(), now);
    port.open = false;
    port.usage = why;
  }

  /// Closes a port without a verdict.
  static void close(PooledPort port) {
    if (port.open && port.opening.helped() && !port.slow) {
      port.backoff.reset();
    }
    port.usage = port.open ? Usage.NOT_NEEDED : port.usage;
    port.open = false;
  }

  // Opening

  private boolean allFull(PooledPort active) {
    boolean full = active.full();
    for (int i = 0; i < ports.size(); i++) {
      full &= !ports.get(i).open || ports.get(i).full();
    }
    return full;
  }

  /// Returns the lowest rate of the large flows on any port in use.
  private long lowestShare(PooledPort active) {
    long share = Long.MAX_VALUE;
    for (int i = 0; i < ports.size(); i++) {
      PooledPort port = ports.get(i);
      if (port == active || port.open) {
        share = Math.min(share, Math.min(port.largest, port.share()));
      }
    }
    return share;
  }

  /// Opens the near or the far ports that have been wanted for some periods.
  ///
  /// @param share from [#lowestShare]; -1 if no further port is wanted
  /// @param retry those in use do not seem full
  private boolean open(PooledPort active, long share, boolean retry, boolean near) {
    boolean opened = false;
    for (int i = 0; i < ports.size(); i++) {
      PooledPort port = ports.get(i);
      if (port.near != near || port == active || port.open) {
        continue;
      }
      // A lone flow has all of this rate already, so it never moves to a port of unknown speed.
      port.assumed = active.rate;
      port.slow = false;
      Usage obstacle = share < 0 || port.barred() ? Usage.NOT_NEEDED : obstacle(port, share);
      port.wanted = obstacle == null ? port.wanted + 1 : 0;
      port.usage = obstacle == null ? port.usage : obstacle;
      if (port.wanted >= PATIENCE && port.basis != Basis.PENDING) {
        port.opening.begin(port, load, now);
        if (retry) {
          retrials.begin(port, active, load, stalls.recent(), now);
        }
        port.open = true;
        port.wanted = 0;
        port.usage = Usage.ON_TRIAL;
        opened = true;
      }
    }
    return opened;
  }

  private @Nullable Usage obstacle(PooledPort port, long share) {
    if (port.reported.busy(port.capacity())) {
      return Usage.BUSY;
    }
    if (port.backoff.waits(load, now)) {
      return port.usage == Usage.BUSY ? Usage.BUSY : Usage.NO_GAIN;
    }
    return port.room() > GAIN * share ? null : Usage.NOT_FASTER;
  }
}
