package braid.ssi.beacon;

import static braid.ssi.beacon.Schedule.NEVER;
import static braid.ssi.beacon.Schedule.SECOND;

import braid.port.Ethernet;
import braid.port.Frame;
import braid.ssi.monitor.ArpProbe;
import braid.ssi.monitor.ProbeBudget;
import braid.ssi.wire.Macs;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// The host of the LAN that breaks ties, probed by ARP: the default gateway if it answers, or else
/// a neighbour whose ARP was heard. Peers pass theirs on, so that a NIC without an address and
/// without traffic has one too.
final class TieBreaker {
  /// Leaves room in the port's budget for the retries of a bond's `arp-target`.
  private static final int RETRY_BUDGET = 8;

  private static final long OFFER_NANOS = 2 * SECOND;

  /// Sends an ARP request.
  interface Prober {
    /// Asks for `address`.
    ///
    /// @param mac of the host, 0 to broadcast
    void probe(int address, long mac);
  }

  private static final class Host {
    final Witness witness = new Witness(true);
    int address;
    long mac;

    void set(int next) {
      address = next;
      mac = 0;
      witness.clear();
    }
  }

  private final Prober prober;
  private final ProbeBudget budget;
  private final LongPredicate ours;
  private final Host gateway = new Host();
  private final Host neighbour = new Host();
  private int route;
  private long offeredAt = NEVER;
  private long lastMac;

  /// @param ours addresses behind NICs of the cluster, which fail together with those
  TieBreaker(Prober prober, ProbeBudget budget, LongPredicate ours) {
    this.prober = prober;
    this.budget = budget;
    this.ours = ours;
  }

  /// Sets the gateway of the host's default route through this NIC, 0 for none. The route may go
  /// with the carrier, so the gateway is kept then.
  void route(int address) {
    route = address;
    if (address != 0 && address != gateway.address) {
      gateway.set(address);
    }
  }

  /// The host that counts, null while none has answered.
  @Nullable Witness witness() {
    Host host = current();
    return host.witness.known() ? host.witness : null;
  }

  private Host current() {
    return gateway.witness.known() ? gateway : neighbour;
  }

  /// The address of the host that answered last, 0 for none.
  long lastMac() {
    return lastMac;
  }

  /// The host's own default gateway does not answer.
  boolean gatewayLost() {
    return route != 0 && gateway.witness.lost();
  }

  /// Puts the hosts that answer into a beacon.
  void describe(Beacon beacon) {
    beacon.gateway = answering(gateway);
    beacon.neighbour = answering(neighbour);
  }

  private static int answering(Host host) {
    return host.witness.known() && !host.witness.lost() ? host.address : 0;
  }

  /// Takes the hosts of a peer on the same segment as candidates.
  void learn(Beacon beacon, long now) {
    boolean free = route == 0 && !gateway.witness.known();
    if (free && beacon.gateway != 0 && beacon.gateway != gateway.address) {
      gateway.set(beacon.gateway);
    }
    offer(beacon.neighbour, now);
  }

  private void offer(int address, long now) {
    boolean free = neighbour.address == 0 || neighbour.witness.lost();
    boolean other = address != gateway.address && address != neighbour.address;
    if (free && other && address != 0 && now - offeredAt >= OFFER_NANOS) {
      // A lost witness stays lost until the new host answers.
      offeredAt = now;
      neighbour.address = address;
      neighbour.mac = 0;
    }
  }

  /// Reads an untagged ARP frame from the LAN.
  ///
  /// @param own the NIC's address
  /// @return the witness that it answers, or null
  @Nullable Witness heard(Frame frame, long own, long now) {
    int operation = ArpProbe.operation(frame);
    int address = operation == 0 ? 0 : ArpProbe.senderIp(frame);
    if (address == 0 || ArpProbe.linkLocal(address)) {
      return null;
    }
    Host host = address == gateway.address ? gateway : neighbour;
    boolean reply =
        address == host.address
            && host.witness.open()
            && operation == ArpProbe.REPLY
            && frame.mac(Ethernet.DESTINATION) == own;
    long mac = ArpProbe.senderMac(frame);
    boolean wanted = reply || neighbour.address == 0 || neighbour.witness.lost();
    // The NIC's own host is heard too, and says nothing about the LAN.
    if (!wanted || mac == own || !Macs.station(mac) || ours.test(mac)) {
      return null;
    }
    if (!reply) {
      offer(address, now);
      return null;
    }
    host.mac = mac;
    host.witness.answered(host.witness.askedAt(), now);
    lastMac = current().mac;
    return host.witness;
  }

  /// The host that counts is lost though the LAN works. The gateway is tried again later.
  void drop() {
    Host host = current();
    host.set(host.equals(gateway) ? host.address : 0);
  }

  /// Forgets the probes without a reply.
  void reset() {
    gateway.witness.reset();
    neighbour.witness.reset();
  }

  /// The NIC is on another LAN now.
  void clear() {
    gateway.set(route);
    neighbour.set(0);
    lastMac = 0;
  }

  /// See [Witness#judge].
  void judge(Schedule turn, long earliest, boolean read, long transit) {
    gateway.witness.judge(turn, earliest, read, transit);
    neighbour.witness.judge(turn, earliest, read, transit);
    if (neighbour.witness.lost() && !neighbour.witness.known()) {
      neighbour.set(0);
    }
  }

  /// Sends the probes that are due.
  ///
  /// @param interval    between two probes without a suspicion
  /// @param suspectedAt the host that counts is probed at once unless it has answered since
  void probe(Schedule turn, long interval, long suspectedAt) {
    probe(gateway, turn, interval, suspectedAt);
    if (!gateway.witness.known()) {
      probe(neighbour, turn, interval, suspectedAt);
    }
  }

  private void probe(Host host, Schedule turn, long interval, long suspectedAt) {
    if (host.address == 0) {
      return;
    }
    Witness witness = host.witness;
    boolean suspected = witness.known() && witness.confirmedAt() < suspectedAt;
    long at =
        witness.open()
            ? witness.retryAt(interval)
            : suspected ? NEVER : witness.askedAt() + interval;
    int most = witness.open() && !witness.lost() ? RETRY_BUDGET : ProbeBudget.SUSPICION;
    if (turn.due(Math.max(at, budget.freeAt(most)))) {
      // The last try is broadcast, for a host that has a new MAC.
      prober.probe(host.address, witness.overdueSince() == NEVER ? host.mac : 0);
      witness.asked(turn.now());
      budget.sent(turn.now());
    }
  }
}
