package braid.ssi.pool;

import java.util.Set;

/// What is known of the port behind a member of a bond.
///
/// @param speedMbps the port's line rate if that can be trusted, otherwise 0
/// @param in        the traffic from the LAN
/// @param out       the traffic to the LAN
public record PortLoad(Basis basis, int speedMbps, Rates in, Rates out) {
  /// The load of a port about which nobody reports.
  public static final PortLoad UNREPORTED = of(Basis.UNREPORTED, 0);

  /// A measurement is used for this many nanoseconds.
  public static final long VALID_NANOS = 1_500_000_000;

  /// The highest speed that is believed of a report: 10 Tbit/s.
  public static final int SPEED_MAX_MBPS = 10_000_000;

  /// The share of a trusted speed that frames can use.
  public static final double USABLE = 0.95;

  /// From this share of its capacity on, which is 80 % of a trusted speed, a port is full.
  public static final double FULL = 0.84;

  /// A rate below this share of another is within the error of measurement. A NIC counts the
  /// headers of all segments, for example, and the bond does not.
  public static final double MARGIN = 0.06;

  /// A port is borrowed only while others use at most this share of it.
  private static final double OTHERS_MAX = 0.3;

  /// What a guest is told in place of the rates of others.
  public enum Flag {
    /// See [Rates#busy].
    BUSY,
    /// The port is full at its trusted speed, and traffic that will not yield has a part in that.
    CROWDED,
    /// See [Rates#neededByLender].
    NEEDED
  }

  /// Where the figures come from, or why the member must not be borrowed.
  public enum Basis {
    /// Nobody measures the port, so only a trial shows whether it has room.
    UNREPORTED,
    /// A measurement is expected, and the member is not borrowed before it.
    PENDING,
    /// The port's node has just measured it.
    MEASURED,
    /// The path to the member leaves through a LAN port of this host.
    THROUGH_OWN_PORT
  }

  /// The traffic of one direction, in bits per second.
  ///
  /// @param total    all that passes the port
  /// @param others   the part of `total` that is not this bond's
  /// @param own      the part of `others` that cannot go elsewhere: all but other pooling bonds'
  /// @param pathRoom the unused capacity of the path to the port; [#UNLIMITED] if it is not known
  /// @param flags    what a node has concluded from rates that it does not report
  public record Rates(long total, long others, long own, long pathRoom, Set<Flag> flags) {
    /// A rate above that of any link, which can still be added to others.
    public static final long UNLIMITED = Long.MAX_VALUE / 4;

    /// No traffic is known.
    public static final Rates NONE = new Rates(0, 0, 0, UNLIMITED);

    /// Makes rates without flags.
    public Rates(long total, long others, long own, long pathRoom) {
      this(total, others, own, pathRoom, Set.of());
    }

    /// Returns flags without rates.
    public static Rates of(Set<Flag> flags) {
      return new Rates(0, 0, 0, UNLIMITED, flags);
    }

    /// Returns the same traffic behind another path.
    public Rates withPathRoom(long room) {
      return new Rates(total, others, own, room, flags);
    }

    /// Counts a further part of `total` as another bond's, which may have borrowed the port.
    Rates withOther(long rate, boolean borrows) {
      long all = Math.min(total, others + rate);
      return new Rates(total, all, Math.min(all, borrows ? own : own + rate), pathRoom, flags);
    }

    /// Returns the traffic that competes with a bond's. Other pooling bonds give its active port up.
    public long rivals(boolean active) {
      return active ? own : others;
    }

    /// Whether others use too much of a port of this capacity for a bond to borrow it.
    public boolean busy(long capacity) {
      return flags.contains(Flag.BUSY) || others > OTHERS_MAX * capacity;
    }

    /// Whether they fill a port of this speed; always if that is 0, for unknown.
    boolean fill(long speed) {
      return total >= FULL * USABLE * speed;
    }

    /// Whether the lender's own traffic has grown since the bond began to borrow, and finds the
    /// port full.
    ///
    /// @param speed     the port's trusted speed, or 0
    /// @param borrowed  the bond's rate there
    /// @param ownBefore `own` before it began
    public boolean neededByLender(long speed, long borrowed, long ownBefore) {
      long growth = (long) (MARGIN * (Math.max(speed, total) + borrowed));
      return flags.contains(Flag.NEEDED) || (own > ownBefore + growth && fill(speed));
    }
  }

  /// Returns a load without figures for the traffic.
  public static PortLoad of(Basis basis, int speedMbps) {
    return new PortLoad(basis, speedMbps, Rates.NONE, Rates.NONE);
  }
}
