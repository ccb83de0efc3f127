package braid.ssi.beacon;

import static braid.ssi.beacon.Schedule.MS;
import static braid.ssi.beacon.Schedule.NEVER;
import static braid.ssi.beacon.Schedule.SECOND;

import braid.port.Clock;
import braid.port.Counter;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.Port;
import braid.port.Pump;
import braid.port.time.StallMeter;
import braid.ssi.beacon.PeerTable.Peer;
import braid.ssi.monitor.ProbeBudget;
import braid.ssi.plan.Loss;
import braid.ssi.plan.PlanRule;
import braid.ssi.plan.PortEvidence;
import braid.ssi.plan.Reach;
import braid.ssi.silence.ReceiveState;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.random.RandomGenerator;

/// Sends and answers the beacons of one NIC, and reports what follows from them.
///
/// It has a port of its own on the NIC's interface, so a guest that takes no frames does not keep
/// replies from it (but for AF_XDP, which takes all frames of an interface). Only replies are
/// evidence: a probe of a peer, like data, proves reception only. While the cluster has no other
/// NIC it sends nothing.
///
/// **Thread**: the worker. Nothing is allocated, except in [#configure] and [#report].
public final class BeaconMonitor implements Pump {
  /// Own memory that each frame of the pool needs.
  public static final int FRAME_BYTES =
      Frame.HEADER_BYTES + Ethernet.HEADER_BYTES + Ethernet.TAG_BYTES + PathChecks.SIZE_MAX;

  /// How long after its last unicast frame a NIC counts as busy.
  private static final long BUSY_NANOS = 100 * MS;

  /// The delay of a reply shows the state of a queue for this time.
  private static final long WATCHED_NANOS = 100 * MS;

  /// An older reply is ignored. A probe and its reply may pass four full queues.
  private static final long STALE_NANOS = 1_500 * MS;

  /// The time between two probes to any peer.
  private static final long IDLE_PACE_NANOS = 250 * MS;

  /// While loss is measured, each peer is probed so often, and the first host at the idle pace.
  private static final long MEASURING_PACE_NANOS = 50 * MS;

  /// How long loss is measured after the first sign of it.
  private static final long MEASURING_NANOS = 6 * SECOND;

  /// A new share of lost probes is reported after this time, and a new level at once.
  private static final long PERCENT_NANOS = 5 * SECOND;

  private static final long HOST_NANOS = 5 * SECOND;

  /// The parts that a monitor works with.
  ///
  /// @param nic    the NIC, for its carrier, traffic and counters
  /// @param wire   receives the beacons and ARP replies of the NIC's interface
  /// @param host   sends on that interface, and counts its traffic
  /// @param pool   frames of [#FRAME_BYTES]
  /// @param budget of the ARP probes on this port
  /// @param key    the NIC's secret
  /// @param guests whether a MAC is that of a guest of the cluster
  /// @param borrowing whether the NIC's bridge uses another NIC. A frame from the host's MAC would
  ///     then draw the host's traffic back to this port
  public record Parts(
      BeaconFilter nic,
      Port wire,
      HostInterface host,
      FramePool pool,
      ProbeBudget budget,
      UUID key,
      LongPredicate guests,
      BooleanSupplier borrowing) {}

  private final Parts parts;
  private final Clock clock;
  private final Runnable changed;
  private final Counter received;
  private final Counter ignored;
  private final BeaconSender sender;
  private final PeerTable peers;
  private final HostWitnesses hosts;
  private final Congestion congestion;
  private final TrafficMeter traffic;
  private final WitnessState judge;
  private final Segment segment;
  private final PathChecks checks = new PathChecks(this::probe);
  private final Callers callers = new Callers(this::probe, this::reply);
  private final Schedule turn = new Schedule();
  private final StallMeter stalls;
  private final Beacon in = new Beacon();
  private final Beacon out = new Beacon();
  private final Frame[] batch = new Frame[16];
  private BeaconSettings settings;
  private ReceiveState reading = ReceiveState.EMPTY;
  private long[] stations = {};
  private boolean carrier = true;
  private boolean askedAsHost = true;
  private long measuringUntil = NEVER;
  private long resumedAt = NEVER;
  private long probedAt = NEVER;
  private long busyUntil = NEVER;
  private long unicasts;

  // As last reported.
  private PlanRule reportedRule = PlanRule.NO_WITNESS;
  private int reportedSegment;
  private int reportedChanges;
  private boolean reportedGateway;
  private Loss peerLoss = Loss.UNKNOWN;
  private Loss hostLoss = Loss.UNKNOWN;
  private int lossPercent;
  private long percentAt = NEVER;

  /// A monitor without evidence so far.
  ///
  /// @param changed called on the worker when [#report] has changed
  public BeaconMonitor(
      Parts parts, BeaconSettings settings, Clock clock, RandomGenerator random, Runnable changed) {
    this.parts = parts;
    this.settings = settings;
    this.clock = clock;
    this.changed = changed;
    Counter sent = parts.nic.counters().shared("beacon_tx");
    this.received = parts.nic.counters().shared("beacon_rx");
    this.ignored = parts.nic.counters().shared("beacon_ignored");
    this.sender = new BeaconSender(parts.host, parts.pool, parts.key, sent);
    this.traffic = new TrafficMeter(parts.host, sender);
    this.congestion = new Congestion(traffic, sender);
    this.peers = new PeerTable(this::probe, random, congestion);
    this.hosts = new HostWitnesses(this::askHost, parts.budget, this::inCluster, congestion);
    this.segment = new Segment(random);
    this.judge = new WitnessState(peers, hosts, segment, congestion);
    this.stalls = new StallMeter(clock.nanos());
    configure(settings);
  }

  /// Replaces the settings.
  public void configure(BeaconSettings next) {
    if (next.mtu() != settings.mtu()) {
      checks.repeat();
    }
    settings = next;
    // A switch does not return a frame to the address that it came from.
    peers.set(next.cluster().peers().stream().filter(peer -> peer.mac() != next.mac()).toList());
    stations = next.cluster().stations().stream().mapToLong(Long::longValue).sorted().toArray();
    long now = clock.nanos();
    hosts.configure(next.host(), now);
    judge.holdsGateway(next.cluster().holdsGateway());
    if (peers.takeChange()) {
      judge.recheck(now);
    }
    if (peers.takeLoss()) {
      measuringUntil = now + MEASURING_NANOS;
    }
    checks.vlans(next.vlans());
    turn.wake();
  }

  /// What is known now.
  public PortEvidence report() {
    return new PortEvidence(
        rule(),
        segment.id(),
        checks.mtu(settings.mtu()),
        checks.missingVlans(),
        hosts.gatewayAnswers(),
        hosts.gatewayMac(),
        hosts.neighbours(),
        peerLoss,
        hostLoss,
        lossPercent);
  }

  private PlanRule rule() {
    return peers.none() ? PlanRule.NO_WITNESS : judge.rule();
  }

  private boolean inCluster(long mac) {
    return mac == settings.mac()
        || peers.has(mac)
        || Arrays.binarySearch(stations, mac) >= 0
        || parts.guests.test(mac);
  }

  private boolean asHost() {
    return settings.host().mac() != 0 && !parts.borrowing.getAsBoolean();
  }

  private long askHost(int address, long mac) {
    BeaconSettings.Host host = settings.host();
    boolean asHost = asHost();
    if (asHost && !askedAsHost) {
      // A LAN host may have ignored those from a link-local address.
      hosts.excuseOpenRequests(clock.nanos());
    }
    askedAsHost = asHost;
    int from = asHost && host.inSubnet(address) ? host.address() : 0;
    sender.arp(address, mac, asHost ? host.mac() : settings.mac(), from);
    return sender.ticket();
  }

  @Override
  public int pump() {
    long now = clock.nanos();
    stalls.turn(now);
    if (stalls.beyond(2 * Witness.RETRY_NANOS) > 0) {
      resumedAt = now;
    }
    followNic(now);
    int got = parts.wire.receive(batch, batch.length);
    reading = reading.read(got, batch.length);
    if (reading == ReceiveState.BACKLOG || settings.load() == BeaconSettings.Load.SATURATED) {
      congestion.overloaded(now);
    }
    for (int i = 0; i < got; i++) {
      heard(batch[i]);
      batch[i].release();
    }
    if (traffic.complete()) {
      traffic.take(now);
      turn.wake();
    }
    if (now >= turn.next()) {
      turn.begin(now);
      if (carrier && !peers.none()) {
        judge(now);
        probe(now);
        callers.serve(turn);
        if (sender.ticket() == BeaconSender.DROPPED && traffic.sending()) {
          turn.passed(now + BeaconSender.RESEND_NANOS);
        }
      } else if (!carrier) {
        judge.decide(turn);
      }
      tell(now);
    }
    parts.wire.flush();
    return got;
  }

  private void followNic(long now) {
    if (parts.nic.link().up() != carrier) {
      carrier = !carrier;
      judge.carrier(carrier, now);
      peers.search();
      checks.repeat();
      turn.wake();
    }
    if (parts.nic.unicasts() != unicasts) {
      unicasts = parts.nic.unicasts();
      if (now >= busyUntil) {
        turn.wake();
      }
      busyUntil = now + BUSY_NANOS;
    }
  }

  private boolean busy(long now) {
    return settings.load() != BeaconSettings.Load.IDLE || now < busyUntil;
  }

  private void judge(long now) {
    List<Peer> witnesses = peers.witnesses();
    Witness host = hosts.firstWitness();
    long delay = witnesses.isEmpty() && host != null ? host.unexplainedDelay() : Long.MAX_VALUE;
    long missingSince = host == null ? Long.MAX_VALUE : host.missingSince();
    boolean onlyPeers = witnesses.size() > 1 && !hosts.vetted(now);
    boolean peersFull = true;
    boolean newLoss = hosts.loss().advance(now);
    for (int i = 0; i < witnesses.size(); i++) {
      delay = Math.min(delay, witnesses.get(i).witness.unexplainedDelay());
      missingSince = Math.min(missingSince, witnesses.get(i).witness.missingSince());
      onlyPeers &= witnesses.get(i).witness.open();
      peersFull &= witnesses.get(i).full;
      newLoss |= witnesses.get(i).loss.advance(now);
    }
    measuringUntil = newLoss ? now + MEASURING_NANOS : measuringUntil;

    congestion.follow(missingSince, !witnesses.isEmpty(), peersFull, now);
    busyUntil = traffic.bulk() ? now + BUSY_NANOS : busyUntil;
    // A queue beyond the port may have filled unseen while no probe was answered.
    boolean watched =
        host == null
            || congestion.full(now)
            || host.overdueSince() - judge.confirmedAt() < WATCHED_NANOS;
    long transit =
        congestion.patience(
            delay == Long.MAX_VALUE ? 0 : delay, busy(now), watched, losing(), onlyPeers, now);
    long earliest = resumedAt + Witness.RETRY_NANOS;
    boolean read = reading == ReceiveState.EMPTY && !parts.nic.blocked() && !traffic.awaited(now);
    for (int i = 0; i < witnesses.size(); i++) {
      witnesses.get(i).witness.judge(turn, earliest, read, transit);
    }
    hosts.judge(turn, earliest, read, transit);
    judge.decide(turn);
  }

  /// Whether probes are lost at every peer, or at the first host if there is no peer.
  private boolean losing() {
    return (peerLoss == Loss.UNKNOWN ? hostLoss : peerLoss).seen();
  }

  private void probe(long now) {
    List<Peer> witnesses = peers.witnesses();
    boolean confirmed = judge.reach() == Reach.CONFIRMED;
    boolean measuring = confirmed && (losing() || now < measuringUntil);
    long quiet = measuring ? MEASURING_PACE_NANOS / Math.max(1, witnesses.size()) : IDLE_PACE_NANOS;
    peers.probe(turn, busy(now) ? PeerTable.BUSY_NANOS : quiet, judge.suspectedAt());
    peers.search(turn, segment.id(), judge.seeksGateway(), judge.rule());

    boolean needed = judge.reach() == Reach.SILENT || (witnesses.isEmpty() && segment.id() != 0);
    long interval = HOST_NANOS * peers.scale();
    long pace =
        needed ? SECOND : witnesses.isEmpty() || !confirmed ? SECOND * peers.scale() : interval;
    if (measuring && (losing() || witnesses.isEmpty())) {
      pace = IDLE_PACE_NANOS * peers.scale();
    }
    if (witnesses.isEmpty() && !confirmed && traffic.flowing()) {
      pace = Witness.HOST_DROPPED_NANOS; // a full queue may drop most replies
    }
    long suspectedAt = Math.max(judge.hostSuspectedAt(), congestion.doubtedSince(now));
    hosts.probe(turn, pace, interval, suspectedAt, judge.confirmedAt(), judge.awaitsHosts());
    // A port that has lost its gateway may have been moved to another LAN, whose hosts must not
    // make it look healthy. Its host's contacts count only while no other NIC reaches that gateway.
    if (confirmed || !hosts.gatewayKnown()) {
      hosts.search(turn);
    }
    if (confirmed) {
      checks.probe(turn, witnesses, settings.mtu());
    } else if (!peers.anyReachesGateway(segment.id(), hosts.gatewayAddress(), hosts.gatewayMac())) {
      hosts.askContact(turn);
    }
  }

  private void tell(long now) {
    LossMeter least = peers.leastLoss();
    Loss byPeers = least == null ? Loss.UNKNOWN : least.level();
    if (byPeers == Loss.LASTING && peers.anyUnmeasured()) {
      byPeers = Loss.SOME; // the new peer may show that the loss is at the other end
    }
    Loss byHost = hosts.firstWitness() == null ? Loss.UNKNOWN : hosts.loss().level();
    int percent = least != null ? least.percent() : byHost.seen() ? hosts.loss().percent() : 0;
    boolean lossChanged =
        byPeers != peerLoss
            || byHost != hostLoss
            || (percent != lossPercent && now - percentAt >= PERCENT_NANOS);
    if (lossChanged) {
      peerLoss = byPeers;
      hostLoss = byHost;
      lossPercent = percent;
      percentAt = now;
    }
    int changes = checks.changes() + hosts.changes();
    if (lossChanged
        || rule() != reportedRule
        || segment.id() != reportedSegment
        || hosts.gatewayAnswers() != reportedGateway
        || changes != reportedChanges) {
      reportedRule = rule();
      reportedSegment = segment.id();
      reportedGateway = hosts.gatewayAnswers();
      reportedChanges = changes;
      changed.run();
    }
  }

  private long probe(Peer peer, int size, int vlan) {
    probedAt = Math.max(probedAt + 1, clock.nanos());
    send(peer, false, probedAt, size, vlan);
    return sender.ticket();
  }

  private long reply(Peer peer) {
    send(peer, true, peer.probedAt, 0, 0);
    return sender.ticket();
  }

  private void send(Peer peer, boolean reply, long time, int size, int vlan) {
    out.reply = reply;
    out.time = time;
    out.size = size;
    out.vlan = vlan;
    out.full = congestion.delaysPeers(clock.nanos());
    out.mtu = settings.mtu();
    out.segment = segment.id();
    out.rank = segment.rank(judge.reach(), peer.record, clock.nanos());
    hosts.describe(out, clock.nanos());
    sender.beacon(out, settings, peer.record);
  }

  /// Reads a frame from the LAN, which stays the caller's.
  void heard(Frame frame) {
    long now = clock.nanos();
    traffic.heard(frame.length());
    if (Ethernet.type(frame) == Ethernet.TYPE_ARP) {
      arp(frame, now);
    } else if (Beacon.matches(frame, Ethernet.innerType(frame))
        && frame.mac(Ethernet.DESTINATION) == settings.mac()) {
      Peer peer = peers.sender(frame, frame.mac(Ethernet.SOURCE), parts.key, in);
      boolean fresh = peer != null && (in.reply ? replied(peer, now) : probed(peer, now));
      (fresh ? received : ignored).add(1);
      turn.wake();
    }
  }

  private void arp(Frame frame, long now) {
    if (startsToForward()) {
      hosts.excuseOpenRequests(now);
    }
    Witness host = hosts.heard(frame, asHost() ? settings.host().mac() : settings.mac(), now);
    if (host != null) {
      if (judge.reach() == Reach.SILENT && hosts.newResponder()) {
        segment.forget(); // the cable may lead to another LAN now
      }
      judge.confirmed(host.confirmedAt(), now);
    }
    if (host != null || hosts.takeOffer()) {
      turn.wake();
    }
  }

  /// A switch port forwards some time after its carrier is back. The probes that it drops until
  /// then show neither a bad cable nor a full queue.
  private boolean startsToForward() {
    return judge.rule() == PlanRule.AWAITING_REPLY;
  }

  private boolean probed(Peer peer, long now) {
    if (in.time <= peer.probedAt) {
      return false;
    }
    peer.probedAt = in.time;
    peer.full = in.full;
    traffic.probed();
    if (in.check()) {
      send(peer, true, in.time, in.size, in.vlan);
    } else if (callers.answer(peer, congestion.emptyQueue(now), now) && !peer.full) {
      // A peer that is full may owe its replies for that reason.
      congestion.promptProbe(now);
    }
    peers.called(peer, in.segment != segment.id());
    return true;
  }

  private boolean replied(Peer peer, long now) {
    if (now - in.time > STALE_NANOS || (!in.check() && in.time <= peer.witness.confirmedAt())) {
      return false;
    }
    if (in.check()) {
      checks.answered(in);
      return true;
    }
    int missed = startsToForward() ? 0 : peer.witness.missedBefore(in.time, now);
    peer.witness.answered(in.time, now);
    peer.full = in.full;
    if (congestion.replied(peer.witness, missed, now) && !(peer.full && missed > 0)) {
      peer.loss.answered(missed, now);
    }
    peer.mtu = in.mtu;
    int before = segment.id();
    if (segment.meet(in, peer.record, judge.reach(), settings.mac() < peer.record.mac(), now)) {
      boolean other = segment.id() != before;
      if (other && before != 0 && judge.reach() != Reach.CONFIRMED) {
        peers.witnesses().clear();
        hosts.clear();
      }
      peers.enlist(peer, other || (judge.seeksGateway() && peer.record.gateway()), now);
      hosts.learn(in, now);
      judge.confirmed(in.time, now);
      if (judge.reach() != Reach.CONFIRMED) {
        turn.begin(now);
        judge.decide(turn); // the next reply of this batch needs the new rank
      }
    }
    return true;
  }

  @Override
  public boolean arm() {
    return parts.wire.arm()
        || traffic.complete()
        || parts.nic.link().up() != carrier
        || parts.nic.unicasts() != unicasts;
  }

  @Override
  public long deadline() {
    return Math.min(parts.wire.deadline(), Math.max(turn.next(), clock.nanos()));
  }

  @Override
  public String toString() {
    return "BeaconMonitor[" + parts.nic.name() + "]";
  }
}
