package braid.ssi.pool;

/// What is known of the port behind a member of a bond.
///
/// @param speedMbps the port's line rate if that can be trusted, otherwise 0
/// @param in        the traffic from the LAN
/// @param out       the traffic to the LAN
public record PortLoad(Basis basis, int speedMbps, Rates in, Rates out) {
  /// The load of a port about which nobody reports.
  public static final PortLoad UNREPORTED = of(Basis.UNREPORTED, 0);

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
  public record Rates(long total, long others, long own, long pathRoom) {
    /// A rate above that of any link, which can still be added to others.
    public static final long UNLIMITED = Long.MAX_VALUE / 4;

    /// No traffic is known.
    public static final Rates NONE = new Rates(0, 0, 0, UNLIMITED);

    /// Returns the same traffic behind another path.
    public Rates withPathRoom(long room) {
      return new Rates(total, others, own, room);
    }
  }

  /// Returns a load without figures for the traffic.
  public static PortLoad of(Basis basis, int speedMbps) {
    return new PortLoad(basis, speedMbps, Rates.NONE, Rates.NONE);
  }
}
