package braid.ssi.beacon;

import static braid.ssi.beacon.Schedule.MS;
import static braid.ssi.beacon.Schedule.NEVER;
import static braid.ssi.beacon.Schedule.SECOND;

import braid.port.Frame;
import braid.ssi.plan.BeaconPeer;
import braid.ssi.plan.Loss;
import braid.ssi.plan.PlanRule;
import braid.ssi.plan.Planner;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// The other NICs of the cluster as one NIC sees them, and when to probe which.
///
/// At most [#WITNESSES] that replied are probed in turn, at the monitor's pace. The others are
/// tried one at a time, the less often the more there are, so that unanswered probes, which
/// switches flood, stay below 16 a second in the whole cluster.
final class PeerTable {
  static final int WITNESSES = 4;

  /// The time between two probes to any witness while the NIC carries traffic.
  static final long BUSY_NANOS = 10 * MS;

  private static final long LOST_NANOS = 250 * MS;
  private static final long SEEK_NANOS = 50 * MS;

  /// After a change, so many are tried in quick succession.
  private static final int BURST = 16;

  private static final long BURST_NANOS = 20 * MS;

  /// Sends a probe.
  interface Prober {
    /// Sends a plain probe, or a check.
    ///
    /// @param size see [Beacon#size]
    /// @param vlan see [Beacon#vlan]
    /// @return its [BeaconSender#ticket]
    long probe(Peer peer, int size, int vlan);
  }

  /// One other NIC.
  static final class Peer {
    final Witness witness;
    final LossMeter loss = new LossMeter(15, 3);
    final Callers.Calls calls = new Callers.Calls();
    BeaconPeer record;

    /// Of its interface, 0 until it has replied.
    int mtu;

    /// Its last beacon said that its port is full.
    boolean full;

    /// The time in its last probe.
    long probedAt = Long.MIN_VALUE;

    Peer(BeaconPeer record, Congestion congestion) {
      this.witness = new Witness(false, congestion);
      this.record = record;
    }
  }

  private final Prober prober;
  private final RandomGenerator random;
  private final Congestion congestion;
  private final List<Peer> witnesses = new ArrayList<>(WITNESSES);

  /// Sorted by address, which NICs on one bridge or on VLANs of one interface share.
  private Peer[] all = {};

  private long[] macs = {};
  private @Nullable Peer caller;
  private int next;
  private long roundAt = NEVER;
  private int cursor;
  private int burst;
  private long searchedAt = NEVER;
  private boolean allOverdue;
  private boolean changeReported;
  private boolean lossReported;

  /// The segment and the gateway for which [#gatewayPeers] was found; -1 if it is out of date.
  private int gatewaySegment = -1;

  private long gatewayMac;
  private boolean gatewayPeers;

  PeerTable(Prober prober, RandomGenerator random, Congestion congestion) {
    this.congestion = congestion;
    this.prober = prober;
    this.random = random;
  }

  /// Replaces the list. A witness that is gone or has lost its carrier is one no longer.
  void set(List<BeaconPeer> records) {
    Map<UUID, Peer> before = new HashMap<>();
    Arrays.stream(all).forEach(peer -> before.put(peer.record.key(), peer));
    List<Peer> peers = new ArrayList<>();
    boolean news = false;
    for (BeaconPeer record : records) {
      Peer old = before.remove(record.key());
      Peer peer = old == null ? new Peer(record, congestion) : old;
      news |= record.up() && (old == null || !old.record.up());
      news |= record.confirmed() && !peer.record.confirmed();
      // In a large cluster, all NICs at once would overwhelm the gateway.
      if (Planner.scale(records.size()) == 1 || witnesses.contains(peer)) {
        changeReported |= peer.record.confirmed() && !record.confirmed();
        changeReported |= peer.record.gateway() != record.gateway();
        lossReported |= record.losing() && !peer.record.losing();
      }
      if (peer.record.up() && !record.up()) {
        witnesses.remove(peer);
      }
      peer.record = record;
      peers.add(peer);
    }
    before.values().forEach(witnesses::remove);
    peers.sort(Comparator.comparingLong(peer -> peer.record.mac()));
    if (peers.size() != all.length) {
      cursor = random.nextInt(peers.size() + 1);
    }
    all = peers.toArray(Peer[]::new);
    gatewaySegment = -1;
    macs = peers.stream().mapToLong(peer -> peer.record.mac()).toArray();
    if (news && witnesses.size() < WITNESSES) {
      search();
    }
  }

  /// Tries the others in quick succession.
  void search() {
    burst = Math.min(BURST, 2 * all.length);
  }

  /// The cluster has no other NIC that takes beacons.
  boolean none() {
    return all.length == 0;
  }

  /// By how much the intervals of what all NICs send to all, or to one host, are stretched.
  int scale() {
    return Planner.scale(all.length);
  }

  /// Whether a peer has lost the LAN, or has lost or found the gateway, since the last call.
  boolean takeChange() {
    boolean reported = changeReported;
    changeReported = false;
    return reported;
  }

  /// Whether a peer has begun to report loss since the last call.
  boolean takeLoss() {
    boolean reported = lossReported;
    lossReported = false;
    return reported;
  }

  /// Whether a witness reaches the gateway that still answers, and has done so after `since`.
  boolean witnessReachesGateway(long since) {
    for (int i = 0; i < witnesses.size(); i++) {
      Peer peer = witnesses.get(i);
      if (peer.record.gateway() && !peer.witness.lost() && peer.witness.confirmedAt() > since) {
        return true;
      }
    }
    return false;
  }

  /// Whether some NIC reaches the gateway. It must be in this segment, or have a gateway with this
  /// IPv4 and MAC address.
  boolean anyReachesGateway(int segment, int address, long mac) {
    if (gatewaySegment != segment || gatewayMac != mac) {
      gatewaySegment = segment;
      gatewayMac = mac;
      gatewayPeers = false;
      for (Peer peer : all) {
        BeaconPeer other = peer.record;
        boolean same = mac != 0 && other.gatewayMac() == mac && other.gatewayAddress() == address;
        gatewayPeers |= other.gateway() && ((segment != 0 && other.segment() == segment) || same);
      }
    }
    return gatewayPeers;
  }

  /// The loss at the witness that has the least; null if none has been measured.
  @Nullable LossMeter leastLoss() {
    LossMeter least = null;
    for (int i = 0; i < witnesses.size(); i++) {
      LossMeter loss = witnesses.get(i).loss;
      if (loss.level() == Loss.NONE) {
        return loss;
      }
      if (loss.level() == Loss.UNKNOWN) {
        continue;
      }
      int order = least == null ? -1 : loss.level().compareTo(least.level());
      if (least == null || order < 0 || (order == 0 && loss.percent() < least.percent())) {
        least = loss;
      }
    }
    return least;
  }

  /// Whether some witness has lost nothing, but is too new to be called clean.
  boolean anyUnmeasured() {
    for (int i = 0; i < witnesses.size(); i++) {
      if (witnesses.get(i).loss.level() == Loss.UNKNOWN) {
        return true;
      }
    }
    return false;
  }

  boolean has(long mac) {
    return Arrays.binarySearch(macs, mac) >= 0;
  }

  /// Reads `frame` into `beacon`.
  ///
  /// @return the peer that signed it for the NIC with `key`, null when none did
  @Nullable Peer sender(Frame frame, long source, UUID key, Beacon beacon) {
    int at = Arrays.binarySearch(macs, source);
    while (at > 0 && macs[at - 1] == source) {
      at--;
    }
    for (; at >= 0 && at < all.length && macs[at] == source; at++) {
      if (beacon.read(frame, all[at].record.key(), key)) {
        return all[at];
      }
    }
    return null;
  }

  /// The witnesses; the caller may remove some.
  List<Peer> witnesses() {
    return witnesses;
  }

  /// A peer has replied, and becomes a witness if there is room.
  ///
  /// @param force it takes the place of the oldest otherwise
  void enlist(Peer peer, boolean force, long now) {
    if (!witnesses.contains(peer)) {
      if ((force || allOverdue) && witnesses.size() == WITNESSES) {
        witnesses.removeFirst();
      }
      if (witnesses.size() < WITNESSES) {
        witnesses.add(peer);
        peer.loss.restart(now);
      }
    }
  }

  /// A peer has sent a probe; it is the next to be tried if it is of interest.
  void called(Peer peer, boolean otherSegment) {
    // A lost witness whose port is full may only have dropped the few probes that it still gets.
    boolean wanted = witnesses.contains(peer) ? peer.full && peer.witness.lost() : wantsWitness();
    if (otherSegment || wanted) {
      caller = peer;
    }
  }

  /// Sends the probes that are due.
  ///
  /// @param pace        between two probes to any witness
  /// @param suspectedAt witnesses that have not replied since are probed at once
  void probe(Schedule turn, long pace, long suspectedAt) {
    int count = witnesses.size();
    for (int i = 0; i < count; i++) {
      Witness witness = witnesses.get(i).witness;
      if (witness.open()
          ? turn.due(witness.retryAt(LOST_NANOS, count * BUSY_NANOS))
          : witness.confirmedAt() < suspectedAt && turn.due(NEVER)) {
        ask(witnesses.get(i), turn.now());
      }
    }
    if (count > 0 && turn.due(roundAt + pace)) {
      roundAt = turn.now();
      next = (next + 1) % count;
      if (!witnesses.get(next).witness.open()) {
        ask(witnesses.get(next), roundAt);
      }
    }
  }

  /// Tries a NIC that is no witness, if that is due.
  ///
  /// @param seeking a peer that reaches the gateway is wanted
  /// @param rule    what is known of the port
  void search(Schedule turn, int segment, boolean seeking, PlanRule rule) {
    followWitnesses();
    long slow =
        switch (rule) {
          case GATEWAY_SIDE_LOST, AWAITING_REPLY -> LOST_NANOS;
          default -> seeking ? SEEK_NANOS : SECOND;
        };
    long pause = burst > 0 || caller != null ? BURST_NANOS : slow * scale();
    if (turn.due(searchedAt + pause)) {
      searchedAt = turn.now();
      Peer peer = caller == null ? candidate(segment, seeking) : caller;
      burst = peer == null ? 0 : caller == null ? Math.max(0, burst - 1) : burst;
      caller = null;
      if (peer != null) {
        prober.probe(peer, 0, 0);
      }
    }
  }

  /// All witnesses may have failed together, with their switch, while another NIC still answers.
  private void followWitnesses() {
    boolean overdue = witnesses.size() == WITNESSES;
    for (int i = 0; i < witnesses.size(); i++) {
      overdue &= witnesses.get(i).witness.overdueSince() != NEVER;
    }
    if (overdue && !allOverdue) {
      search();
    }
    allOverdue = overdue;
  }

  private boolean wantsWitness() {
    return witnesses.size() < WITNESSES || allOverdue;
  }

  private void ask(Peer peer, long now) {
    peer.witness.asked(now, prober.probe(peer, 0, 0));
  }

  /// The next that could become a witness, or join two segments.
  private @Nullable Peer candidate(int segment, boolean seeking) {
    for (int i = 0; i < all.length; i++) {
      cursor = (cursor + 1) % all.length;
      Peer peer = all[cursor];
      boolean wanted =
          seeking ? peer.record.gateway() : wantsWitness() || peer.record.segment() != segment;
      if (wanted && peer.record.up() && !witnesses.contains(peer)) {
        return peer;
      }
    }
    return null;
  }
}
