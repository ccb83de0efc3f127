package braid.ssi.beacon;

import static braid.ssi.beacon.Schedule.MS;
import static braid.ssi.beacon.Schedule.NEVER;
import static braid.ssi.beacon.Schedule.SECOND;

import braid.port.Ethernet;
import braid.port.Frame;
import braid.ssi.monitor.ArpProbe;
import braid.ssi.monitor.ProbeBudget;
import braid.ssi.wire.Macs;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// The hosts of the LAN that a NIC probes by ARP: the default gateway, and two neighbours whose ARP
/// was heard. Peers pass theirs on, so that a NIC without an address or traffic has some too.
///
/// ARP is scarce. On a suspicion only the *first* host is asked, and the others if it is overdue.
///
/// **Thread**: the worker. Nothing is allocated, except in [#neighbours].
final class HostWitnesses {
  /// A first request may fill the port's budget so far. That leaves room for two retries, for one
  /// request to each other host, and for the retries of a bond's `arp-target`.
  private static final int FIRST_BUDGET = 4;

  private static final int RETRY_BUDGET = 8;
  private static final int WHOLE_BUDGET = 10;
  private static final int FIRST_RETRIES = 2;

  /// Every node has said whether a host is one of its stations after this time.
  private static final long VETTING_NANOS = 2 * SECOND;

  /// How long a host that has stopped answering is asked each second, and a neighbour is kept.
  private static final long ABSENT_NANOS = 10 * SECOND;

  /// How long a verdict waits for another host than the first. A sleeping radio may need longer.
  private static final long OTHERS_NANOS = 25 * MS;

  /// The least time between two changes of a gateway's MAC address within the cluster.
  private static final long MOVE_NANOS = 300 * SECOND;

  /// Sends an ARP request.
  interface Prober {
    /// Asks for `address`.
    ///
    /// @param mac of the host, 0 to broadcast
    /// @return its [BeaconSender#ticket]
    long probe(int address, long mac);
  }

  private static final class Host {
    final Witness witness;
    int address;
    long mac;
    long knownSince;
    long movedAt = NEVER;

    /// When another witness showed that the fault is at this host's end; NEVER while it counts.
    long dismissedAt = NEVER;

    /// How often it has been lost together with the port since its last reply.
    int outages;

    Host(Congestion congestion) {
      this.witness = new Witness(true, congestion);
    }

    void set(int nextAddress, long nextMac) {
      address = nextAddress;
      mac = nextMac;
      dismissedAt = NEVER;
      witness.clear();
    }

    boolean counts() {
      return witness.known() && dismissedAt == NEVER;
    }

    boolean answers() {
      return counts() && !witness.lost();
    }
  }

  private final Prober prober;
  private final ProbeBudget budget;
  private final LongPredicate inCluster;
  private final Congestion congestion;
  private final Host gateway;
  private final Host[] hosts;
  private final Candidates candidates = new Candidates();
  private final Contacts contacts = new Contacts();
  private final LossMeter loss = new LossMeter(30, 2);
  private int route;
  private long cachedMac;

  /// Requests before this time do not count as lost.
  private long lossCountsFrom = NEVER;

  /// Requests without a reply that count as lost once a reply has shown that no queue is full.
  private int unconfirmedLoss;

  private int changes;
  private boolean newResponder;

  /// @param inCluster whether a MAC address is behind a NIC of the cluster
  HostWitnesses(Prober prober, ProbeBudget budget, LongPredicate inCluster, Congestion congestion) {
    this.prober = prober;
    this.budget = budget;
    this.inCluster = inCluster;
    this.congestion = congestion;
    this.gateway = new Host(congestion);
    this.hosts = new Host[] {gateway, new Host(congestion), new Host(congestion)};
  }

  /// Follows new settings, and gives up the hosts that have been found in the cluster.
  /// The default route may go with the carrier, so the gateway is kept if the settings have none.
  void configure(BeaconSettings.Host own, long now) {
    int address = own.gateway();
    contacts.cached(own.contacts());
    cachedMac = own.gatewayMac();
    route = address;
    if (address != 0 && address != gateway.address) {
      for (Host host : hosts) {
        if (host.address == address) {
          host.set(0, 0);
        }
      }
      gateway.set(address, 0);
      changes++;
    }
    for (Host host : hosts) {
      if (host.witness.known() && inCluster.test(host.mac)) {
        giveUp(host, now);
      }
    }
  }

  private void giveUp(Host host, long now) {
    changes += host.witness.known() ? 1 : 0;
    if (host.equals(gateway)) {
      host.set(host.address, host.mac);
    } else {
      if (host.dismissedAt == NEVER) {
        candidates.reject(host.address, now);
      }
      host.set(0, 0);
    }
  }

  private @Nullable Host first() {
    for (Host host : hosts) {
      if (host.counts()) {
        return host;
      }
    }
    return null;
  }

  /// The witness of the first host, null if no host counts.
  @Nullable Witness firstWitness() {
    Host first = first();
    return first == null ? null : first.witness;
  }

  /// Whether some host that counts is known to be outside the cluster.
  boolean vetted(long now) {
    for (Host host : hosts) {
      if (host.counts() && now - host.knownSince >= VETTING_NANOS) {
        return true;
      }
    }
    return false;
  }

  /// Whether the first host is lost and no other has answered in time. True without hosts.
  boolean lost(Schedule turn) {
    Host first = first();
    long missingSince = first == null ? NEVER : first.witness.missingSince();
    for (Host host : hosts) {
      // A host that has answered since then may be behind a queue, and gets all of its tries.
      boolean answeredSince = host.witness.confirmedAt() >= missingSince;
      boolean missing =
          host.witness.lost()
              || (!host.equals(first)
                  && !answeredSince
                  && host.witness.missedFirst(turn, OTHERS_NANOS));
      if (host.counts() && !missing) {
        return false;
      }
    }
    return true;
  }

  /// The latest time after which another witness is to answer for a host that does not.
  long suspectedAt() {
    long at = NEVER;
    for (Host host : hosts) {
      at = host.counts() ? Math.max(at, host.witness.suspectedAt()) : at;
    }
    return at;
  }

  /// Stops counting the lost hosts for which another witness has answered.
  ///
  /// @param confirmedAt when the last answered probe was sent, to any witness
  void dismiss(long confirmedAt, long now) {
    for (Host host : hosts) {
      if (host.counts() && host.witness.lost() && confirmedAt >= host.witness.suspectedAt()) {
        host.dismissedAt = now;
      }
    }
  }

  /// When the port returns, the gateway is expected to return too, but only once. A port that flaps
  /// would otherwise claim a gateway for ever that it no longer reaches.
  boolean gatewayAnswers() {
    return gateway.answers() && gateway.outages < 2;
  }

  /// Whether the host's own default gateway does not answer, and might be expected to.
  boolean gatewayLost() {
    return route != 0 && gateway.witness.lost() && !inCluster.test(gateway.mac);
  }

  boolean gatewayInCluster() {
    return gatewayMac() != 0 && inCluster.test(gatewayMac());
  }

  /// The gateway's IPv4 address, 0 for none.
  int gatewayAddress() {
    return gateway.address;
  }

  /// The gateway's last known MAC address, 0 for none.
  long gatewayMac() {
    return gateway.mac == 0 ? cachedMac : gateway.mac;
  }

  /// Whether a gateway outside the cluster has answered at some time.
  boolean gatewayKnown() {
    return gateway.mac != 0 && !inCluster.test(gateway.mac);
  }

  /// The MAC addresses of the neighbours that have answered.
  List<Long> neighbours() {
    List<Long> macs = new ArrayList<>();
    for (int i = 1; i < hosts.length; i++) {
      if (hosts[i].witness.known()) {
        macs.add(hosts[i].mac);
      }
    }
    return List.copyOf(macs);
  }

  /// Rises whenever [#gatewayMac] or [#neighbours] changes.
  int changes() {
    return changes;
  }

  /// The loss on the way to the first host.
  LossMeter loss() {
    return loss;
  }

  /// Puts the gateway and one neighbour into a beacon, if they answer.
  void describe(Beacon beacon, long now) {
    beacon.gateway = gateway.answers() ? gateway.address : 0;
    // By the time, because a counter of beacons could give each peer the same one for ever.
    int turn = Math.floorMod(Math.floorDiv(now, SECOND), 2);
    Host neighbour = hosts[1 + turn].answers() ? hosts[1 + turn] : hosts[2 - turn];
    beacon.neighbour = neighbour.answers() ? neighbour.address : 0;
  }

  /// Takes the hosts of a peer on the same segment as candidates.
  void learn(Beacon beacon, long now) {
    boolean free = route == 0 && !gateway.counts();
    if (free && beacon.gateway != 0 && beacon.gateway != gateway.address) {
      gateway.set(beacon.gateway, 0);
      changes++;
    }
    if (beacon.neighbour != 0 && find(beacon.neighbour) == null) {
      candidates.offer(beacon.neighbour, 0, now);
    }
  }

  private @Nullable Host find(int address) {
    for (Host host : hosts) {
      if (host.address == address) {
        return host;
      }
    }
    return null;
  }

  /// Reads an untagged ARP frame from the LAN.
  ///
  /// @param own the source of our requests
  /// @return the witness that it answers, or null
  @Nullable Witness heard(Frame frame, long own, long now) {
    int operation = ArpProbe.operation(frame);
    int address = operation == 0 ? 0 : ArpProbe.senderIp(frame);
    long mac = address == 0 ? 0 : ArpProbe.senderMac(frame);
    // The NIC's own host is heard too, and says nothing about the LAN.
    if (address == 0 || ArpProbe.linkLocal(address) || mac == own || !Macs.station(mac)) {
      return null;
    }
    Host host = find(address);
    boolean reply = operation == ArpProbe.REPLY && frame.mac(Ethernet.DESTINATION) == own;
    if (host == null) {
      return inCluster.test(mac) ? null : heardUnknown(address, mac, reply, now);
    }
    if (!reply) {
      return null;
    }
    if (!host.witness.open()) {
      if (mac == host.mac) {
        loss.late();
      }
      return null;
    }
    return replied(host, mac, now);
  }

  /// A contact that answers takes the place of a neighbour that does not.
  ///
  /// @param reply the frame is a reply to the source of our requests
  private @Nullable Witness heardUnknown(int address, long mac, boolean reply, long now) {
    if (reply && contacts.awaits(address, now)) {
      Host slot = Objects.requireNonNullElse(freeSlot(), hosts[2].answers() ? hosts[1] : hosts[2]);
      slot.set(address, mac);
      slot.witness.asked(contacts.askedAt(), BeaconSender.LEFT);
      Witness witness = replied(slot, mac, now);
      newResponder = false;
      return witness;
    }
    if (reply) {
      contacts.resolved(address);
    }
    candidates.offer(address, mac, now);
    return null;
  }

  private @Nullable Witness replied(Host host, long mac, long now) {
    Witness witness = host.witness;
    // While a host answers, another one that claims its address does not replace it.
    if (host.counts() && mac != host.mac && witness.overdueSince() == NEVER) {
      return null;
    }
    if (inCluster.test(mac)) {
      // Only its place is of interest, and a guest that imitates the gateway must not keep moving
      // it.
      if (!witness.known() && mac != host.mac && now - host.movedAt >= MOVE_NANOS) {
        host.movedAt = now;
        host.mac = mac;
        changes++;
      }
      return null;
    }
    newResponder = mac != host.mac || !witness.known();
    if (newResponder) {
      host.mac = mac;
      host.knownSince = now;
      changes++;
    }
    if (first() == null) {
      loss.restart(now);
    }
    int missed =
        witness.missingSince() >= lossCountsFrom ? witness.missedBefore(witness.askedAt(), now) : 0;
    host.dismissedAt = NEVER;
    host.outages = 0;
    witness.answered(witness.askedAt(), now);
    if (host.equals(first())) {
      countLoss(witness, missed, now);
    }
    return witness;
  }

  /// An ARP reply does not name its request. So while data arrives, one that seems to answer a
  /// retry at once may have waited in a queue, and only the next reply can exclude that.
  private void countLoss(Witness witness, int missed, long now) {
    if (!congestion.replied(witness, missed, now)) {
      unconfirmedLoss = 0;
      return;
    }
    boolean ambiguous = missed > 0 && witness.waited();
    loss.answered(ambiguous ? 0 : missed + unconfirmedLoss, now);
    unconfirmedLoss = ambiguous ? unconfirmedLoss + missed : 0;
    // One short outage must not count again for the next host that becomes the first.
    lossCountsFrom = missed > 0 ? now : lossCountsFrom;
  }

  /// Requests that have had no reply so far do not count as lost.
  void excuseOpenRequests(long now) {
    lossCountsFrom = now;
  }

  /// Whether a candidate has been added since the last call, and there is room for it.
  boolean takeOffer() {
    return candidates.takeOffer() && freeSlot() != null;
  }

  /// Whether the last reply came from a host that had not answered before, and is no contact.
  boolean newResponder() {
    return newResponder;
  }

  private @Nullable Host freeSlot() {
    for (int i = 1; i < hosts.length; i++) {
      if (hosts[i].address == 0) {
        return hosts[i];
      }
    }
    return null;
  }

  /// Forgets the probes without a reply, so that every host gets a new chance.
  void reset() {
    for (Host host : hosts) {
      if (host.counts() || (host.equals(gateway) && !host.witness.known())) {
        host.outages += host.witness.lost() ? 1 : 0;
        host.witness.reset();
      }
    }
  }

  /// The NIC is on another LAN now.
  void clear() {
    for (Host host : hosts) {
      host.set(host.equals(gateway) ? route : 0, 0);
    }
    changes++;
  }

  /// See [Witness#judge]. Neighbours that do not answer make room for others.
  void judge(Schedule turn, long earliest, boolean read, long transit) {
    long now = turn.now();
    for (Host host : hosts) {
      host.witness.judge(turn, earliest, read, transit);
      boolean gone =
          host.witness.known()
              ? host.dismissedAt != NEVER && now - host.dismissedAt > ABSENT_NANOS
              : !host.equals(gateway) && host.witness.missedFirst(turn, Candidates.REPLY_NANOS);
      if (gone && !host.equals(gateway)) {
        giveUp(host, now);
      }
    }
  }

  /// Tries the next candidate if there is room for one.
  void search(Schedule turn) {
    Host slot = freeSlot();
    if (slot != null && candidates.due(turn, budget.freeAt(FIRST_BUDGET))) {
      candidates.take(turn.now());
      if (find(candidates.address()) == null) {
        slot.set(candidates.address(), candidates.mac());
        ask(slot, slot.mac, turn.now());
      }
    }
  }

  /// Asks the next of the [Contacts], if that is due.
  void askContact(Schedule turn) {
    int address = contacts.take(turn, budget.freeAt(FIRST_BUDGET));
    if (address != 0 && find(address) == null) {
      prober.probe(address, 0);
      budget.sent(turn.now());
    }
  }

  /// Sends the probes that are due.
  ///
  /// @param pace        between two requests to the first host without a suspicion
  /// @param interval    the same for the other hosts
  /// @param suspectedAt the first host is asked at once unless it has answered since
  /// @param confirmedAt when the last answered probe was sent, to any witness
  /// @param awaited     the verdict waits only for the hosts, so they get the whole budget
  void probe(
      Schedule turn,
      long pace,
      long interval,
      long suspectedAt,
      long confirmedAt,
      boolean awaited) {
    Host first = first();
    int most = awaited ? WHOLE_BUDGET : RETRY_BUDGET;
    for (Host host : hosts) {
      if (host.equals(first)) {
        probe(host, turn, pace, suspectedAt, awaited ? most : FIRST_BUDGET, most);
      } else if (first != null && host.counts()) {
        long overdue = first.witness.suspectedAt();
        boolean needed = confirmedAt < overdue;
        // The verdict waits for the first host's retries, so these must not use up the budget.
        int retryBudget = most - (needed && first.witness.triesLeft() ? FIRST_RETRIES : 0);
        probe(
            host,
            turn,
            needed ? pace : interval,
            needed ? overdue : NEVER,
            needed ? most : FIRST_BUDGET,
            retryBudget);
      } else if (host.witness.known() || (host.equals(gateway) && host.address != 0)) {
        boolean recent = turn.now() - host.dismissedAt < ABSENT_NANOS;
        long slow = first == null || first.witness.lost() ? Math.max(pace, SECOND) : interval;
        probe(host, turn, recent ? SECOND : slow, NEVER, FIRST_BUDGET, RETRY_BUDGET);
      }
    }
  }

  private void probe(
      Host host, Schedule turn, long interval, long suspectedAt, int firstBudget, int retryBudget) {
    Witness witness = host.witness;
    long at =
        witness.open()
            ? witness.retryAt(interval, PeerTable.BUSY_NANOS)
            : witness.confirmedAt() < suspectedAt ? NEVER : witness.askedAt() + interval;
    boolean urgent = !witness.lost() || interval <= Witness.HOST_DROPPED_NANOS;
    int most = witness.open() && urgent ? retryBudget : firstBudget;
    if (turn.due(Math.max(at, budget.freeAt(most)))) {
      // The last try is broadcast, for a host that has a new MAC.
      boolean unicast = witness.known() && witness.overdueSince() == NEVER;
      ask(host, unicast ? host.mac : 0, turn.now());
    }
  }

  private void ask(Host host, long mac, long now) {
    long ticket = prober.probe(host.address, mac);
    host.witness.asked(now, ticket);
    // A request that the host's own queue has dropped has not reached the switch.
    if (ticket != BeaconSender.DROPPED) {
      budget.sent(now);
    }
  }
}
