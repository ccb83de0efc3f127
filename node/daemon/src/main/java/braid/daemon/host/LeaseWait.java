package braid.daemon.host;

import braid.kernel.net.Link;
import braid.port.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Keeps the first choice of `packet: auto` from going to whichever port gets its DHCP lease first.
/// The wait is limited, because a port may never get an address.
final class LeaseWait {
  /// Spanning tree can block a port for 30 s, and the DHCP client has backed off by then.
  private static final long LEASE_NANOS = Duration.ofSeconds(45).toNanos();

  /// Enough for a port to negotiate its link.
  private static final long CARRIER_NANOS = Duration.ofSeconds(10).toNanos();

  /// A DHCP client adds the route after the address.
  private static final long ROUTE_NANOS = Duration.ofSeconds(2).toNanos();

  private final Clock clock;
  private final long beganAt;
  private Optional<String> awaited = Optional.empty();
  private long awaitedAt;

  /// Begins now, when the first default route is there.
  LeaseWait(Clock clock) {
    this.clock = clock;
    this.beganAt = clock.nanos();
  }

  /// The name of the port that is still waited for.
  ///
  /// @param unaddressed the other ports that are up and have no IPv4 address
  Optional<String> awaited(List<Link> unaddressed) {
    long now = clock.nanos();
    for (Link port : unaddressed) {
      if (now - beganAt < (port.carrier() ? LEASE_NANOS : CARRIER_NANOS)) {
        awaited = Optional.of(port.name());
        awaitedAt = now;
        break;
      }
    }
    return awaited.filter(_ -> now - awaitedAt < ROUTE_NANOS);
  }
}
