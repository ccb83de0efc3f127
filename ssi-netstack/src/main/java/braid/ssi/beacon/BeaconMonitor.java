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
import braid.ssi.beacon.PeerTable.Peer;
import braid.ssi.monitor.ProbeBudget;
import braid.ssi.silence.ReceiveState;
import braid.ssi.silence.StallMeter;
import java.util.List;
import java.util.UUID;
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

  /// An older reply is ignored.
  private static final long STALE_NANOS = SECOND;

  private static final long HOST_NANOS = 5 * SECOND;

  /// Data before a probe is given the time that it needs at a tenth of the line rate, but at least
  /// at this rate, and at most [#TRANSIT_NANOS].
  private static final int SLOWEST_MBPS = 100;

  private static final long TRANSIT_NANOS = 500 * MS;

  /// The parts that a monitor works with.
  ///
  /// @param nic    the NIC, for its carrier, traffic and counters
  /// @param wire   sends on the NIC's interface, and receives its beacons and ARP replies
  /// @param pool   frames of [#FRAME_BYTES]
  /// @param budget of the ARP probes on this port
  /// @param key    the NIC's secret
  /// @param guests whether a MAC is that of a guest of the cluster
  public record Parts(
      BeaconFilter nic,
      Port wire,
      FramePool pool,
      ProbeBudget budget,
      UUID key,
      LongPredicate guests) {}

  private final Parts parts;
  private final Clock clock;
  private final Runnable changed;
  private final Counter received;
  private final Counter ignored;
  private final BeaconSender sender;
  private final PeerTable peers;
  private final TieBreaker hosts;
  private final Judge judge;
  private final Segment segment;
  private final PathChecks checks = new PathChecks(this::probe);
  private final Schedule turn = new Schedule();
  private final StallMeter stalls;
  private final Beacon in = new Beacon();
  private final Beacon out = new Beacon();
  private final Frame[] batch = new Frame[16];
  private BeaconSettings settings;
  private ReceiveState reading = ReceiveState.EMPTY;
  private boolean carrier;
  private long resumedAt = NEVER;
  private long probedAt = NEVER;
  private long busyUntil = NEVER;
  private long unicasts;
  private long bytesAtReply;

  // As last reported.
  private Reach reportedReach = Reach.UNCONFIRMED;
  private int reportedSegment;
  private int reportedChanges;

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
    this.sender = new BeaconSender(parts.wire, parts.pool, parts.key, sent);
    this.peers = new PeerTable(this::probe, random);
    this.hosts =
        new TieBreaker(
            (address, mac) -> sender.arp(address, mac, this.settings), parts.budget, this::ours);
    this.judge = new Judge(peers.witnesses(), hosts);
    this.segment = new Segment(random);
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
    peers.set(next.peers().stream().filter(peer -> peer.mac() != next.mac()).toList());
    hosts.route(next.gateway());
    checks.vlans(next.vlans());
    turn.wake();
  }

  /// What is known now.
  public BeaconReport report() {
    Reach reach = peers.none() ? Reach.UNCONFIRMED : judge.reach();
    return new BeaconReport(reach, segment.id(), checks.mtu(settings.mtu()), checks.missingVlans());
  }

  private boolean ours(long mac) {
    return mac == settings.mac() || peers.has(mac) || parts.guests.test(mac);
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
    for (int i = 0; i < got; i++) {
      heard(batch[i]);
      batch[i].release();
    }
    if (now >= turn.next()) {
      turn.begin(now);
      if (carrier && !peers.none()) {
        judgeAndProbe(now);
      }
      tell();
    }
    parts.wire.flush();
    return got;
  }

  private void followNic(long now) {
    if (parts.nic.link().up() != carrier) {
      carrier = !carrier;
      judge.carrier(now);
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

  private void judgeAndProbe(long now) {
    int mbps = Math.max(SLOWEST_MBPS, parts.nic.link().speedMbps() / 10);
    long transit = Math.min(TRANSIT_NANOS, (parts.nic.bytes() - bytesAtReply) / mbps * 8_000);
    long earliest = resumedAt + Witness.RETRY_NANOS;
    boolean read = reading == ReceiveState.EMPTY && !parts.nic.blocked();
    List<Peer> witnesses = peers.witnesses();
    for (int i = 0; i < witnesses.size(); i++) {
      witnesses.get(i).witness.judge(turn, earliest, read, transit);
    }
    hosts.judge(turn, earliest, read, transit);
    judge.decide(segment.id() != 0, now);

    peers.probe(turn, settings.busy() || now < busyUntil, judge.suspectedAt(), segment.id());
    boolean needed = judge.reach() == Reach.SILENT || (witnesses.isEmpty() && segment.id() != 0);
    boolean alone = witnesses.isEmpty() || judge.reach() != Reach.CONFIRMED;
    long interval = (alone ? SECOND : HOST_NANOS) * peers.scale();
    hosts.probe(turn, needed ? SECOND : interval, judge.hostSuspectedAt());
    if (judge.reach() == Reach.CONFIRMED) {
      checks.probe(turn, witnesses, settings.mtu());
    }
  }

  private void tell() {
    if (judge.reach() != reportedReach
        || segment.id() != reportedSegment
        || checks.changes() != reportedChanges) {
      reportedReach = judge.reach();
      reportedSegment = segment.id();
      reportedChanges = checks.changes();
      changed.run();
    }
  }

  private void probe(Peer peer, int size, int vlan) {
    probedAt = Math.max(probedAt + 1, clock.nanos());
    send(peer, false, probedAt, size, vlan);
  }

  private void send(Peer peer, boolean reply, long time, int size, int vlan) {
    out.reply = reply;
    out.time = time;
    out.size = size;
    out.vlan = vlan;
    out.mtu = settings.mtu();
    out.segment = segment.id();
    out.rank = segment.rank(judge.reach(), clock.nanos());
    hosts.describe(out);
    sender.beacon(out, settings, peer.record);
  }

  /// Reads a frame from the LAN, which stays the caller's.
  void heard(Frame frame) {
    long now = clock.nanos();
    if (Ethernet.type(frame) == Ethernet.TYPE_ARP) {
      arp(frame, now);
    } else if (Beacon.matches(frame, Ethernet.innerType(frame))
        && frame.mac(Ethernet.DESTINATION) == settings.mac()) {
      Peer peer = peers.sender(frame, frame.mac(Ethernet.SOURCE), parts.key, in);
      boolean fresh = peer != null && (in.reply ? replied(peer, now) : probed(peer));
      (fresh ? received : ignored).add(1);
      turn.wake();
    }
  }

  private void arp(Frame frame, long now) {
    long before = hosts.lastMac();
    Witness host = hosts.heard(frame, settings.arpMac(), now);
    if (host != null) {
      if (judge.reach() == Reach.SILENT && hosts.lastMac() != before) {
        segment.forget(); // the cable may lead to another LAN now
      }
      confirmed(host.confirmedAt());
      turn.wake();
    }
  }

  private void confirmed(long sentAt) {
    judge.confirmed(sentAt);
    bytesAtReply = parts.nic.bytes();
  }

  private boolean probed(Peer peer) {
    if (in.time <= peer.probedAt) {
      return false;
    }
    peer.probedAt = in.time;
    send(peer, true, in.time, in.size, in.vlan);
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
    peer.witness.answered(in.time, now);
    peer.mtu = in.mtu;
    int before = segment.id();
    if (segment.meet(in, judge.reach(), settings.mac() < peer.record.mac(), now)) {
      boolean other = segment.id() != before;
      if (other && before != 0 && judge.reach() != Reach.CONFIRMED) {
        peers.witnesses().clear();
        hosts.clear();
      }
      peers.enlist(peer, other);
      hosts.learn(in, now);
      confirmed(in.time);
      judge.decide(true, now); // the next reply of this batch needs the new rank
    }
    return true;
  }

  @Override
  public boolean arm() {
    return parts.wire.arm() || parts.nic.link().up() != carrier || parts.nic.unicasts() != unicasts;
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
