package braid.ssi.pool;

import braid.port.PortCounters;
import braid.ssi.pool.PortLoad.Basis;
import braid.ssi.pool.PortLoad.Rates;
import java.util.ArrayList;
import java.util.List;

/// The load of a port that the devices of several guests reach through one member. To each device
/// the others are other traffic.
///
/// However often the guests ask, the port is measured at most ten times a second.
///
/// **Thread**: the worker's. Times are nanoseconds, and rates bits per second.
public final class SharedLoad {
  private static final long PERIOD_MIN_NANOS = 100_000_000;

  /// The lender is told that the member's traffic can go elsewhere only if all but this fraction
  /// can, so no guest can give away another's precedence.
  private static final int FIXED_FRACTION = 8;

  private final List<User> users = new ArrayList<>();
  private LoadSource source = () -> PortLoad.UNREPORTED;
  private long measuredAt = Long.MIN_VALUE / 2;

  /// Begins without users, and without a source.
  public SharedLoad() {}

  /// Sets the source of the member's load.
  public void source(LoadSource member) {
    source = member;
  }

  /// Adds a device, until [User#leave].
  ///
  /// @param counters those of its port at the member's switch
  public User join(PortCounters counters) {
    User user = new User(counters);
    users.add(user);
    return user;
  }

  private void measure(long now) {
    long fixed = 0;
    long borrowed = 0;
    for (User user : users) {
      user.measure(now - measuredAt);
      borrowed += user.borrows(now) ? user.in + user.out : 0;
      fixed += user.borrows(now) ? 0 : user.in + user.out;
    }
    measuredAt = now;
    source.measure(fixed > borrowed / FIXED_FRACTION);
  }

  /// One device.
  public final class User {
    private final PortCounters counters;
    private long bytesIn;
    private long bytesOut;
    private long in;
    private long out;
    private long borrowsUntil = Long.MIN_VALUE;

    private User(PortCounters counters) {
      this.counters = counters;
      this.bytesIn = counters.rxBytes.get();
      this.bytesOut = counters.txBytes.get();
    }

    private void measure(long nanos) {
      long received = counters.rxBytes.get();
      long sent = counters.txBytes.get();
      in = (long) ((received - bytesIn) * 8e9 / nanos);
      out = (long) ((sent - bytesOut) * 8e9 / nanos);
      bytesIn = received;
      bytesOut = sent;
    }

    private boolean borrows(long now) {
      return now < borrowsUntil;
    }

    /// Returns its last measured rate from the LAN.
    public long in() {
      return in;
    }

    /// Returns its last measured rate to the LAN.
    public long out() {
      return out;
    }

    /// Returns the latest load as this device sees it, and begins a measurement.
    ///
    /// @param active it is the active member of its guest's bond
    public PortLoad load(boolean active, long now) {
      borrowsUntil = active ? Long.MIN_VALUE : now + PortLoad.VALID_NANOS;
      if (now - measuredAt >= PERIOD_MIN_NANOS) {
        SharedLoad.this.measure(now);
      }
      PortLoad port = source.load();
      if (port.basis() != Basis.MEASURED) {
        return port;
      }
      Rates inward = port.in();
      Rates outward = port.out();
      for (User other : users) {
        if (other != this) {
          inward = inward.withOther(other.in, other.borrows(now));
          outward = outward.withOther(other.out, other.borrows(now));
        }
      }
      return new PortLoad(Basis.MEASURED, port.speedMbps(), inward, outward);
    }

    /// Removes it.
    public void leave() {
      users.remove(this);
    }
  }
}
