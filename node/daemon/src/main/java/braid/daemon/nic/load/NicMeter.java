package braid.daemon.nic.load;

import braid.daemon.config.NicSpec;
import braid.daemon.nic.uplink.NicUnit;
import braid.port.Clock;
import braid.ssi.pool.PortLoad;
import braid.ssi.pool.PortLoad.Basis;
import braid.ssi.pool.PortLoad.Rates;
import org.jspecify.annotations.Nullable;

/// Computes the load of one of this node's NICs, as one of its users sees it, from two readings.
///
/// **Thread**: the control thread. Times are nanoseconds.
final class NicMeter {

  /// Readings that follow each other faster would give noise.
  private static final long PERIOD_MIN_NANOS = 100_000_000;

  /// Some drivers update their counters only every second or two. If they stand still while the
  /// node passes so many bytes, the node's own counters are used for a minute.
  private static final long UNSEEN_BYTES = 262_144;

  private static final long DISTRUST_NANOS = 60_000_000_000L;

  /// The counters at one time.
  ///
  /// @param wire     the kernel's, for the physical interface
  /// @param node     all that has passed this node's port for the NIC
  /// @param borrowed the part of `node` that pooling bonds of other nodes have borrowed
  /// @param user     the part of `node` that is the asking user's
  /// @param borrows  that user's bytes are among `borrowed`
  record Reading(
      long at, int speedMbps, Bytes wire, Bytes node, Bytes borrowed, Bytes user, boolean borrows) {
    /// Reads the counters of a NIC now.
    static Reading of(NicUnit nic, Bytes user, boolean borrows) {
      NicSpec spec = nic.spec();
      String link = spec.watched();
      boolean kernel = nic.type().hasInterface() && !nic.waiting();
      boolean wired = kernel && !link.equals(spec.made());
      boolean trusted = spec.speedMbps() > 0 || (wired && LinkFacts.SYSTEM.physical(link));
      return new Reading(
          Clock.SYSTEM.nanos(),
          trusted ? nic.link().speedMbps() : 0,
          wired ? Bytes.of(LinkFacts.SYSTEM, link) : new Bytes(-1, -1),
          Bytes.of(nic.ports().counted().counters()),
          Bytes.of(nic.usage().borrowed()),
          user,
          borrows);
    }
  }

  private @Nullable Reading last;
  private PortLoad load = PortLoad.of(Basis.PENDING, 0);
  private long distrustUntil = Long.MIN_VALUE;

  /// Returns the load since the last reading; without a recent one it is [Basis#PENDING].
  PortLoad next(Reading now) {
    Reading before = last;
    if (before == null || now.at - before.at > PortLoad.VALID_NANOS) {
      last = now;
      load = PortLoad.of(Basis.PENDING, now.speedMbps);
    } else if (now.at - before.at >= PERIOD_MIN_NANOS) {
      last = now;
      load = between(before, now);
    }
    return load;
  }

  private PortLoad between(Reading before, Reading now) {
    Bytes wire = now.wire.since(before.wire);
    Bytes node = now.node.since(before.node);
    if (wire.equals(Bytes.NONE) && node.in() + node.out() >= UNSEEN_BYTES) {
      distrustUntil = now.at + DISTRUST_NANOS;
    }
    Bytes total = before.wire.known() && now.wire.known() && now.at >= distrustUntil ? wire : node;
    Bytes others = total.since(now.user.since(before.user));
    Bytes own = (now.borrows ? total : others).since(now.borrowed.since(before.borrowed));
    long nanos = now.at - before.at;
    return new PortLoad(
        Basis.MEASURED,
        now.speedMbps,
        rates(total.in(), others.in(), own.in(), nanos),
        rates(total.out(), others.out(), own.out(), nanos));
  }

  private static Rates rates(long total, long others, long own, long nanos) {
    return new Rates(
        Bytes.rate(total, nanos),
        Bytes.rate(others, nanos),
        Bytes.rate(Math.min(own, others), nanos),
        Rates.UNLIMITED);
  }
}
