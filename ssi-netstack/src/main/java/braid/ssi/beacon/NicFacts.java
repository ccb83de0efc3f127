package braid.ssi.beacon;

/// One NIC of the cluster, as a [MemberRanking] needs it.
///
/// @param name    as a member: `a0`, or `b/b0` for another node's
/// @param up      it has carrier
/// @param beacons it takes part in them
/// @param network the operator's name for its LAN, empty for none
/// @param gateway IPv4 address of its host's default gateway behind it, 0 for none
/// @param report  of its monitor; an MTU of 0 is unknown
public record NicFacts(
    String name, boolean up, boolean beacons, String network, int gateway, BeaconReport report) {
  int segment() {
    return report.segment();
  }

  boolean confirmed() {
    return up && report.reach() == Reach.CONFIRMED;
  }

  /// It is down, or silent.
  boolean failed() {
    return !up || report.reach() == Reach.SILENT;
  }
}
