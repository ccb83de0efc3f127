package braid.daemon.nic.load;

import braid.daemon.host.Speeds;
import braid.daemon.runtime.CoalescedTask;
import braid.daemon.runtime.NodeThreads;
import braid.port.Clock;
import braid.ssi.pool.PortLoad;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The room on the path to a lender, as far as this host's end of it shows. It is known only if
/// that is a physical NIC; elsewhere the bond's trial finds the limit.
///
/// **Thread**: the worker; the control thread measures.
public final class PathLoad {
  /// The share of a link's speed that remains for frames inside TCP and TLS.
  private static final double USABLE = 0.9;

  private static final long PERIOD_MIN_NANOS = 100_000_000;
  private static final PortLoad OWN_PORT = PortLoad.of(PortLoad.Basis.THROUGH_OWN_PORT, 0);

  /// How a session leaves this host.
  ///
  /// @param link    the physical interface; empty if it is not known
  /// @param ownPort that interface is one of this node's LAN ports
  public record Exit(String link, boolean ownPort) {
    /// That of a session that uses no interface.
    public static final Exit NONE = new Exit("", false);
  }

  private record Reading(String link, long at, Bytes bytes) {}

  /// Unused capacity in bits per second.
  private record Room(String link, long at, long in, long out) {}

  private final Supplier<Exit> exit;
  private final CoalescedTask measurement;
  private volatile String link = "";
  private volatile @Nullable Room room;
  private @Nullable Reading last;

  /// Makes a meter for one session.
  ///
  /// @param exit is called on the worker
  public PathLoad(NodeThreads threads, Supplier<Exit> exit) {
    this.exit = exit;
    this.measurement = new CoalescedTask(threads, this::read);
  }

  /// Begins a measurement.
  void measure() {
    link = exit.get().link;
    if (!link.isEmpty()) {
      measurement.run();
    }
  }

  private void read() {
    String name = link;
    if (name.isEmpty() || !LinkFacts.SYSTEM.physical(name)) {
      return;
    }
    Reading now = new Reading(name, Clock.SYSTEM.nanos(), Bytes.of(LinkFacts.SYSTEM, name));
    Reading before = last;
    long nanos = before == null || !before.link.equals(name) ? Long.MAX_VALUE : now.at - before.at;
    if (nanos < PERIOD_MIN_NANOS) {
      return;
    }
    last = now;
    long capacity = (long) (Speeds.of(name) * 1e6 * USABLE);
    if (before != null && nanos <= PortLoad.VALID_NANOS && capacity > 0) {
      Bytes used = now.bytes.since(before.bytes);
      room =
          new Room(
              name,
              now.at,
              Math.max(0, capacity - Bytes.rate(used.in(), nanos)),
              Math.max(0, capacity - Bytes.rate(used.out(), nanos)));
    }
  }

  /// Returns the load of the lender's port with the limits of the path.
  PortLoad limit(PortLoad port) {
    Exit now = exit.get();
    if (now.ownPort) {
      return OWN_PORT;
    }
    Room known = room;
    if (known == null
        || !known.link.equals(now.link)
        || Clock.SYSTEM.nanos() - known.at > PortLoad.VALID_NANOS) {
      return port;
    }
    return new PortLoad(
        port.basis(),
        port.speedMbps(),
        port.in().withPathRoom(known.in),
        port.out().withPathRoom(known.out));
  }
}
