package braid.ssi.pool;

import static braid.ssi.pool.PortLoad.MARGIN;

import braid.ssi.pool.PortLoad.Basis;
import braid.ssi.pool.PortLoad.Flag;
import braid.ssi.pool.PortLoad.Rates;
import java.util.EnumSet;
import java.util.Set;

/// Reduces the load of a port to what one guest may know: the [Flag]s, and no rate. It applies the
/// rules that a node's own bond applies to the rates.
///
/// **Thread**: one. Rates are bits per second.
public final class LoadFlags {
  private final Direction in = new Direction();
  private final Direction out = new Direction();

  /// Begins without a history.
  public LoadFlags() {}

  /// Returns the next report.
  ///
  /// @param load       as the guest's device sees it
  /// @param active     the device is the active member of the guest's bond
  /// @param assumedIn  the capacity of a port of unknown speed: the guest's rate on its best port
  /// @param assumedOut the same outwards
  public PortLoad next(PortLoad load, boolean active, long assumedIn, long assumedOut) {
    if (load.basis() != Basis.MEASURED) {
      in.forget();
      out.forget();
      return PortLoad.of(load.basis(), load.speedMbps());
    }
    long speed = load.speedMbps() * 1_000_000L;
    return new PortLoad(
        Basis.MEASURED,
        load.speedMbps(),
        in.next(load.in(), active, speed, assumedIn),
        out.next(load.out(), active, speed, assumedOut));
  }

  private static final class Direction {
    /// The lender's own traffic before the guest began to use the port, and in the last report
    /// from that time. The lower of two reports counts, because the guest gets them late and may
    /// begin just as the lender does.
    private long lenderBefore;

    private long lenderLast;

    void forget() {
      lenderBefore = 0;
      lenderLast = 0;
    }

    Rates next(Rates rates, boolean active, long speed, long assumed) {
      long capacity = speed > 0 ? (long) (PortLoad.USABLE * speed) : assumed;
      long guest = rates.total() - rates.others();
      Set<Flag> flags = EnumSet.noneOf(Flag.class);
      if (rates.busy(capacity)) {
        flags.add(Flag.BUSY);
      } else if (guest <= MARGIN * capacity) {
        lenderBefore = Math.min(lenderLast, rates.own());
        lenderLast = rates.own();
      }
      if (speed > 0 && rates.fill(speed) && rates.rivals(active) > MARGIN * speed) {
        flags.add(Flag.CROWDED);
      }
      if (rates.neededByLender(speed, guest, lenderBefore)) {
        flags.add(Flag.NEEDED);
      }
      return Rates.of(flags);
    }
  }
}
