package braid.ssi.beacon;

import static braid.ssi.beacon.Schedule.NEVER;
import static braid.ssi.beacon.Schedule.SECOND;

import braid.ssi.plan.BeaconPeer;
import braid.ssi.plan.Reach;
import java.util.random.RandomGenerator;

/// The number that NICs which exchange beacons agree on. A NIC keeps it while it is down or silent,
/// so a fault never looks like another LAN.
///
/// Of two NICs with different numbers the one of higher [#rank] prevails, and of equals the lower
/// number. A NIC that is not confirmed may have been moved, so its number never prevails; if
/// neither is, the one with the lower address draws a new number. The exception is a peer that had
/// the same number until it restarted: it gets that number again.
final class Segment {
  private static final int UNSURE = 0;
  private static final int ALONE = 1;
  private static final int AGREED = 2;
  private static final long AGREED_NANOS = 3 * SECOND;

  private final RandomGenerator random;
  private int id;
  private long agreedAt = NEVER;

  Segment(RandomGenerator random) {
    this.random = random;
  }

  /// 0 for none.
  int id() {
    return id;
  }

  void forget() {
    id = 0;
  }

  /// How well founded the number is, for a peer.
  int rank(Reach reach, BeaconPeer peer, long now) {
    if (id == 0) {
      return UNSURE;
    }
    if (reach != Reach.CONFIRMED) {
      return peer.formerSegment() == id ? ALONE : UNSURE;
    }
    return now - agreedAt < AGREED_NANOS ? AGREED : ALONE;
  }

  /// A peer has replied.
  ///
  /// @param lower our address is lower than the peer's
  /// @return false while the number is left to the peer
  boolean meet(Beacon reply, BeaconPeer peer, Reach reach, boolean lower, long now) {
    int rank = rank(reach, peer, now);
    boolean prevails = reply.rank > rank || (reply.rank == rank && reply.segment < id);
    if ((id != 0 && reply.segment == id) || (reply.rank != UNSURE && prevails)) {
      id = reply.segment;
      agreedAt = now;
    } else if (rank == UNSURE && lower) {
      id = random.nextInt(1, Integer.MAX_VALUE);
    } else if (rank == UNSURE) {
      return false;
    }
    return true;
  }
}
