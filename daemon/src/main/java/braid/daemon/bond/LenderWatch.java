package braid.daemon.bond;

/// Limits how long a bridge whose uplink forwards stays on a NIC that is not known to. A manual
/// choice, a hold time or `reselect` would keep it there, and off the LAN if that port is silent.
///
/// **Thread**: the control thread.
final class LenderWatch {
  /// Enough for a step of a drill, and for the first beacons of a new NIC.
  private static final long GRACE_NANOS = 900_000_000L;

  private String lender = "";
  private long since;

  /// Whether the bridge is to return now; to be asked at least once a second.
  ///
  /// @param name the active member if it is not confirmed and the uplink is, otherwise empty
  /// @param now  nanoseconds
  boolean expired(String name, long now) {
    if (!name.equals(lender)) {
      lender = name;
      since = now;
    }
    return !name.isEmpty() && now - since >= GRACE_NANOS;
  }
}
