package braid.ssi.beacon;

import static braid.ssi.beacon.Schedule.NEVER;
import static braid.ssi.beacon.Schedule.SECOND;

import braid.ssi.beacon.PeerTable.Peer;
import java.util.List;

/// Decides a NIC's [Reach] from its witnesses, and dismisses a lost witness once the others show
/// that the fault is at its end.
final class Judge {
  /// Longer than spanning tree blocks a port: 50 s with the timers of IEEE 802.1D.
  private static final long BLOCKED_NANOS = 60 * SECOND;

  private final List<Peer> peers;
  private final TieBreaker hosts;
  private Reach reach = Reach.UNCONFIRMED;

  /// When the last answered probe was sent, to any witness.
  private long confirmedAt = NEVER;

  /// Only a probe sent after this time confirms the NIC.
  private long doubtedAt = NEVER;

  /// Until when a port that came back is taken for blocked without further evidence.
  private long blockedUntil = Long.MAX_VALUE;

  /// @param peers the peers that are witnesses, at any time
  Judge(List<Peer> peers, TieBreaker hosts) {
    this.peers = peers;
    this.hosts = hosts;
  }

  Reach reach() {
    return reach;
  }

  /// A probe of time `sentAt` was answered.
  void confirmed(long sentAt) {
    confirmedAt = Math.max(confirmedAt, sentAt);
  }

  /// The carrier has come or gone.
  void carrier(long now) {
    reach = reach == Reach.UNCONFIRMED ? reach : Reach.SILENT;
    doubtedAt = now - 1;
    blockedUntil = now + BLOCKED_NANOS;
    hosts.reset();
    for (int i = 0; i < peers.size(); i++) {
      peers.get(i).witness.reset();
    }
  }

  /// Applies the table of [Reach]; only while there is carrier.
  ///
  /// @param segment the NIC has one
  void decide(boolean segment, long now) {
    Witness host = hosts.witness();
    int quiet = 0;
    int lost = 0;
    boolean allAnswered = host != null && !peers.isEmpty();
    for (int i = peers.size() - 1; i >= 0; i--) {
      Witness peer = peers.get(i).witness;
      if (peer.lost() && (host == null ? confirmedAt : host.confirmedAt()) >= peer.overdueSince()) {
        peers.remove(i);
        allAnswered = false;
        continue;
      }
      quiet += peer.quiet() ? 1 : 0;
      lost += peer.lost() ? 1 : 0;
      allAnswered &= host != null && !peer.quiet() && peer.confirmedAt() >= host.overdueSince();
    }
    boolean hostLost = host != null && host.lost();
    if (hostLost && (lost > 0 || quiet == peers.size())) {
      doubt(segment, now);
    } else if (host == null && lost > 0 && lost == peers.size()) {
      doubt(lost > 1, now);
    } else if (hosts.gatewayLost() && (confirmedAt == NEVER || (host == null && peers.isEmpty()))) {
      doubt(confirmedAt == NEVER, now);
    } else if (confirmedAt > doubtedAt) {
      reach = Reach.CONFIRMED;
      blockedUntil = Long.MAX_VALUE;
    } else if (now >= blockedUntil) {
      reach = Reach.UNCONFIRMED;
    }
    if (hostLost && allAnswered) {
      hosts.drop();
    }
  }

  /// @param sure the evidence points at this NIC
  private void doubt(boolean sure, long now) {
    if (sure) {
      doubtedAt = reach == Reach.SILENT ? doubtedAt : now;
      blockedUntil = Long.MAX_VALUE;
      reach = Reach.SILENT;
    } else if (reach == Reach.CONFIRMED || now >= blockedUntil) {
      reach = Reach.UNCONFIRMED;
    }
  }

  /// The latest time since which a witness is overdue; peers are to have answered after it.
  long suspectedAt() {
    Witness host = hosts.witness();
    long at = host == null ? NEVER : host.overdueSince();
    for (int i = 0; i < peers.size(); i++) {
      at = Math.max(at, peers.get(i).witness.overdueSince());
    }
    return at;
  }

  /// The same for the LAN host. ARP is scarce, so while another witness has answered, only a lost
  /// peer counts.
  long hostSuspectedAt() {
    long at = NEVER;
    for (int i = 0; i < peers.size(); i++) {
      Witness peer = peers.get(i).witness;
      if (peer.lost() || confirmedAt < peer.overdueSince()) {
        at = Math.max(at, peer.overdueSince());
      }
    }
    return at;
  }
}
