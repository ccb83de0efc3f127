package braid.ssi.beacon;

import static braid.ssi.beacon.Schedule.MS;
import static braid.ssi.beacon.Schedule.NEVER;
import static braid.ssi.beacon.Schedule.SECOND;

import braid.ssi.beacon.PeerTable.Peer;
import braid.ssi.plan.PlanRule;
import braid.ssi.plan.PortRules;
import braid.ssi.plan.Reach;
import java.util.List;

/// Keeps the state of a NIC's witnesses for [PortRules], and dismisses a lost witness once another
/// shows that the fault is at its end.
///
/// **Thread**: the worker. Nothing is allocated.
final class WitnessState implements PortRules.Witnesses {
  /// Longer than spanning tree blocks a port: 50 s with the timers of IEEE 802.1D.
  private static final long BLOCKED_NANOS = 60 * SECOND;

  /// A NIC whose own port has failed has said so after this time.
  private static final long CUT_OFF_NANOS = 1_200 * MS;

  /// The same while this port is full, and may drop most replies of the gateway's side.
  private static final long FULL_CUT_OFF_NANOS = 3 * CUT_OFF_NANOS;

  /// A NIC stays cut off for this time after the others have lost the gateway too, which a lossy
  /// port does now and then.
  private static final long GATEWAY_GONE_NANOS = 10 * SECOND;

  /// The other witnesses normally answer much sooner for a lost peer.
  private static final long CHECKING_NANOS = 100 * MS;

  private final PeerTable table;
  private final List<Peer> peers;
  private final HostWitnesses hosts;
  private final Segment segment;
  private final Congestion congestion;

  private PlanRule rule = PlanRule.NO_WITNESS;
  private boolean carrier = true;
  private boolean holdsGateway;
  private long blockedUntil = NEVER;

  /// When the last answered probe was sent, to any witness.
  private long confirmedAt = NEVER;

  /// Only a probe sent after this time confirms the NIC.
  private long failedAt = NEVER;

  /// Every witness is to answer a probe sent after this time.
  private long recheckAt = NEVER;

  /// Since when the NIC looks for a peer that reaches the gateway, or NEVER.
  private long seekingSince = NEVER;

  /// When another NIC was last known to reach the gateway.
  private long reachedElsewhereAt = NEVER;

  // As of the last decision.
  private long now;
  private int lostPeers;
  private boolean peersQuiet;
  private boolean hostsLost;
  private boolean checking;
  private boolean lacksGateway;
  private boolean cutOff;

  WitnessState(PeerTable table, HostWitnesses hosts, Segment segment, Congestion congestion) {
    this.table = table;
    this.peers = table.witnesses();
    this.hosts = hosts;
    this.segment = segment;
    this.congestion = congestion;
  }

  PlanRule rule() {
    return rule;
  }

  Reach reach() {
    return rule.reach();
  }

  long confirmedAt() {
    return confirmedAt;
  }

  /// Sets whether the gateway runs on this host.
  void holdsGateway(boolean holds) {
    holdsGateway = holds;
  }

  /// A probe of time `sentAt` was answered.
  void confirmed(long sentAt, long time) {
    boolean returns = reach() != Reach.CONFIRMED && sentAt > failedAt && confirmedAt < now;
    if (returns) {
      if (rule == PlanRule.HOSTS_LOST || rule == PlanRule.PEERS_LOST) {
        congestion.recovered(time - failedAt, time);
      }
      // The other witnesses were lost with the port, so that is no reason to dismiss them.
      forgetProbes();
      recheckAt = sentAt;
    }
    confirmedAt = Math.max(confirmedAt, sentAt);
  }

  /// Another NIC reports a change that may concern this one too.
  void recheck(long time) {
    recheckAt = time;
  }

  /// The carrier has come or gone.
  void carrier(boolean up, long time) {
    carrier = up;
    failedAt = time - 1;
    blockedUntil = time + BLOCKED_NANOS;
    recheckAt = time;
    forgetProbes();
  }

  private void forgetProbes() {
    hosts.reset();
    for (int i = 0; i < peers.size(); i++) {
      peers.get(i).witness.reset();
    }
  }

  /// Applies the rules to the present state of the witnesses.
  void decide(Schedule turn) {
    now = turn.now();
    hosts.dismiss(confirmedAt, now);
    lostPeers = 0;
    peersQuiet = true;
    checking = false;
    for (int i = peers.size() - 1; i >= 0; i--) {
      Witness peer = peers.get(i).witness;
      if (peer.lost() && confirmedAt >= peer.suspectedAt()) {
        peers.remove(i);
        recheckAt = Math.max(recheckAt, peer.suspectedAt());
        continue;
      }
      peersQuiet &= peer.quiet();
      lostPeers += peer.lost() ? 1 : 0;
      checking |=
          peer.lost()
              && reach() == Reach.CONFIRMED
              && turn.passed(peer.suspectedAt() + CHECKING_NANOS);
    }
    hostsLost = hosts.lost(turn);
    followGateway(turn);
    PlanRule next = PortRules.decide(rule, this);
    if (next.reach() == Reach.SILENT && reach() != Reach.SILENT) {
      failedAt = Math.max(failedAt, now - 1);
    }
    if (next.reach() == Reach.CONFIRMED) {
      blockedUntil = NEVER;
    }
    rule = next;
  }

  private void followGateway(Schedule turn) {
    // On an isolated port, only a gateway outside the cluster can be reached without a peer.
    if ((hasSegment() || hosts.gatewayInCluster())
        && table.anyReachesGateway(segment.id(), hosts.gatewayAddress(), hosts.gatewayMac())) {
      reachedElsewhereAt = now;
    }
    lacksGateway =
        !holdsGateway
            && !hosts.gatewayAnswers()
            && !table.witnessReachesGateway(failedAt)
            && now - reachedElsewhereAt <= (cutOff ? GATEWAY_GONE_NANOS : 0);
    boolean seeking = lacksGateway && reach() == Reach.CONFIRMED;
    seekingSince = !seeking ? NEVER : seekingSince == NEVER ? now : seekingSince;
    long patience = congestion.full(now) && !cutOff ? FULL_CUT_OFF_NANOS : CUT_OFF_NANOS;
    cutOff = seeking && turn.passed(seekingSince + patience * table.scale());
  }

  /// Whether all peers are lost, so that the verdict waits only for the LAN's hosts.
  boolean awaitsHosts() {
    return reach() == Reach.CONFIRMED && lostPeers > 0 && lostPeers == peers.size();
  }

  /// Whether a peer that reaches the gateway is wanted as a witness.
  boolean seeksGateway() {
    return seekingSince != NEVER;
  }

  /// The latest time since which a witness is in doubt; peers are to have answered after it.
  long suspectedAt() {
    long at = Math.max(recheckAt, hosts.suspectedAt());
    for (int i = 0; i < peers.size(); i++) {
      at = Math.max(at, peers.get(i).witness.suspectedAt());
    }
    return at;
  }

  /// The same for the first host. ARP is scarce, so it is not asked about a peer that is only
  /// overdue if another witness has answered.
  long hostSuspectedAt() {
    long at = recheckAt;
    for (int i = 0; i < peers.size(); i++) {
      Witness peer = peers.get(i).witness;
      at = confirmedAt < peer.suspectedAt() ? Math.max(at, peer.suspectedAt()) : at;
    }
    return at;
  }

  @Override
  public boolean carrier() {
    return carrier;
  }

  @Override
  public boolean hasSegment() {
    return segment.id() != 0;
  }

  @Override
  public int peers() {
    return peers.size();
  }

  @Override
  public int lostPeers() {
    return lostPeers;
  }

  @Override
  public boolean peersQuiet() {
    return peersQuiet;
  }

  @Override
  public boolean hasLanHost() {
    return hosts.vetted(now);
  }

  @Override
  public boolean hostsLost() {
    return hostsLost;
  }

  @Override
  public boolean neverAnswered() {
    return confirmedAt == NEVER && hosts.gatewayLost() && !holdsGateway;
  }

  @Override
  public boolean answeredSinceFailure() {
    return confirmedAt > failedAt;
  }

  @Override
  public boolean mayBeBlocked() {
    return now < blockedUntil;
  }

  @Override
  public boolean cutOff() {
    return cutOff;
  }

  @Override
  public boolean checking() {
    return checking || lacksGateway;
  }
}
