package braid.ssi.placement;

import static braid.ssi.placement.Placement.PERIOD_NANOS;

import braid.ssi.pool.LoadFlags;
import braid.ssi.pool.PortLoad;
import braid.ssi.pool.PortLoad.Basis;
import braid.ssi.pool.PortLoad.Rates;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.function.BiFunction;
import java.util.function.Predicate;

/// One direction of a cluster's LAN ports in virtual time. Each port is shared among its transfers,
/// and each bond has a real [Placement] that gets noisy counts and late reports. Rates are Mbit/s,
/// and times are seconds.
final class FluidCluster {
  static final double GREEDY = 1e6;
  static final double FOR_EVER = Double.MAX_VALUE;
  private static final double PERIOD = PERIOD_NANOS / 1e9;
  private static final int FIN = 1;
  private static final int SYN = 2;

  /// What the bonds know of the ports. A guest's own bond gets flags in place of the load, and one
  /// period later.
  enum Knowledge {
    SPEED_AND_LOAD,
    SPEED_AND_FLAGS,
    LOAD,
    FLAGS,
    NOTHING;

    boolean speed() {
      return this == SPEED_AND_LOAD || this == SPEED_AND_FLAGS;
    }

    boolean flags() {
      return this == SPEED_AND_FLAGS || this == FLAGS;
    }
  }

  /// A bond places each flow that it sends, and each client from which it receives.
  enum Direction {
    OUT,
    IN
  }

  /// Who chooses the ports. An even split gives a new flow the port with the fewest, and deals the
  /// clients out in turn.
  enum Policy {
    POOLING,
    ONE_PORT,
    EVEN_SPLIT
  }

  final class Transfer {
    final int host;
    final double from;
    final long key = random.nextLong();
    double until;
    double wanted;

    /// It also ends after so many megabits.
    double size = FOR_EVER;

    /// Transfers with the same number have the same host of the LAN.
    int client = transfers.size();

    /// Like UDP, it shows no beginning and no end.
    boolean unmarked;

    Runnable atEnd = () -> {};
    double got;
    double megabits;
    int port;
    int moved;
    private double strength = 1;
    private double noise = 1;

    private Transfer(int host, double wanted, double from, double until) {
      this.host = host;
      this.port = host;
      this.wanted = wanted;
      this.from = from;
      this.until = until;
    }

    boolean away() {
      return port != host;
    }
  }

  private final class Host {
    final List<PooledPort> ports = new ArrayList<>();
    final Placement placement = new Placement(ports);
    final FlowGroups groups = new FlowGroups(placement);
    final Map<Integer, Flow> clients = new LinkedHashMap<>();
    final PortLoad[] reports = new PortLoad[speeds.length];

    /// What it has passed through each port in this period.
    final double[] megabits = new double[speeds.length];

    /// How full the queue before each port is, in periods, and the factor by which the bond's count
    /// differs from what the port carries because of that.
    final double[] queued = new double[speeds.length];

    final double[] burst = new double[speeds.length];

    final PortLoad[] flagged = new PortLoad[speeds.length];
    final LoadFlags[] flags = new LoadFlags[speeds.length];
    int active;
    double decidedAt;

    /// For how many more periods its senders or its worker stand still.
    int senderStall;

    int workerStall;

    Flow[] flows() {
      return direction == Direction.OUT ? groups.all() : clients.values().toArray(Flow[]::new);
    }
  }

  final List<Transfer> transfers = new ArrayList<>();

  /// The real rates of the ports; the reported ones stay as they were at first.
  final double[] capacity;

  /// The rate of the link that host 0 shares among its lenders.
  double secondLink = GREEDY;

  /// By how much the transfers' shares of a port differ in a period, as with TCP; 0 to 1.
  double unfairness;

  /// If it is not 0, the clients are counted in random samples of so many bytes.
  long sampleBytes;

  Policy policy = Policy.POOLING;

  /// Changes the report about a port before a bond gets it.
  BiFunction<Integer, PortLoad, PortLoad> amend = (_, load) -> load;

  /// The chances that a host's senders or its worker begin a stall of up to a second in a period.
  double senderStalls;

  double workerStalls;

  /// The size of the queue before each port, in periods. The bond counts a frame when it enters, so
  /// it sees bursts and gaps.
  double bursts;

  /// By how much a reported total may be wrong; 0 to 1. That error seems to be the lender's traffic.
  double reportNoise;

  /// The most that the senders of host 0 manage together.
  double senderLimit = GREEDY;

  boolean framesWait;
  double seconds;

  private final int[] speeds;
  private final Knowledge knowledge;
  private final Direction direction;
  private final Random random;
  private final Random stalls;
  private final List<Host> hosts = new ArrayList<>();
  private final List<Transfer> running = new ArrayList<>();
  private final PriorityQueue<Transfer> coming =
      new PriorityQueue<>(Comparator.comparingDouble(one -> one.from));

  /// @param near a port that is a second NIC of host 0; -1 for none
  FluidCluster(Knowledge knowledge, Direction direction, long seed, int near, int... speeds) {
    this.knowledge = knowledge;
    this.direction = direction;
    this.random = new Random(seed);
    this.stalls = new Random(~seed);
    this.speeds = speeds;
    this.capacity = Arrays.stream(speeds).mapToDouble(speed -> 0.95 * speed).toArray();
    for (int number = 0; number < speeds.length; number++) {
      Host host = new Host();
      host.active = number;
      for (int port = 0; port < speeds.length; port++) {
        host.ports.add(new PooledPort(port, port == number || (number == 0 && port == near)));
        host.ports.getLast().fit(true);
        host.reports[port] = report(host, port);
        host.flags[port] = new LoadFlags();
        host.flagged[port] = PortLoad.of(Basis.PENDING, 0);
      }
      hosts.add(host);
    }
  }

  Transfer transfer(int host, double wanted, double from, double until) {
    Transfer one = new Transfer(host, wanted, from, until);
    transfers.add(one);
    coming.add(one);
    return one;
  }

  /// Begins greedy transfers without an end.
  List<Transfer> greedy(int host, int count) {
    List<Transfer> made = new ArrayList<>();
    while (made.size() < count) {
      made.add(transfer(host, GREEDY, seconds, FOR_EVER));
    }
    return made;
  }

  /// Gives or takes the carrier of host 0's own port. Without it, that host's bond uses port 1.
  void carrier(boolean on) {
    Host host = hosts.getFirst();
    host.active = on ? 0 : 1;
    host.ports.getFirst().fit(on);
    host.placement.evict(host.ports.get(host.active), host.flows(), host.flows().length);
    running.forEach(this::follow);
  }

  void run(double duration) {
    for (double end = seconds + duration; seconds < end; ) {
      for (Transfer one : running) {
        one.noise = random.nextDouble(0.95, 1.05);
        one.strength = 1 + unfairness * random.nextDouble(-1, 1);
      }
      hosts.forEach(this::stall);
      for (double periodEnd = seconds + PERIOD; seconds < periodEnd; ) {
        step(periodEnd);
      }
      hosts.forEach(this::decide);
      hosts.forEach(host -> Arrays.fill(host.megabits, 0));
      running.forEach(this::follow);
    }
  }

  /// Draws from a generator of its own, so that every policy meets the same stalls.
  private void stall(Host host) {
    host.senderStall = stall(host.senderStall, senderStalls);
    host.workerStall = stall(host.workerStall, workerStalls);
    for (int port = 0; port < speeds.length; port++) {
      double queued = host.senderStall + host.workerStall > 0 ? 0 : bursts * stalls.nextDouble();
      host.burst[port] = Math.max(0, 1 + queued - host.queued[port]);
      host.queued[port] = queued;
    }
  }

  private int stall(int left, double chance) {
    return left > 0 ? left - 1 : stalls.nextDouble() < chance ? stalls.nextInt(1, 5) : 0;
  }

  private double wanted(Transfer one) {
    Host host = hosts.get(one.host);
    if (host.senderStall > 0 || host.workerStall > 0) {
      return 0;
    }
    return one.host == 0 && senderLimit < GREEDY
        ? Math.min(one.wanted, senderLimit / running.stream().filter(it -> it.host == 0).count())
        : one.wanted;
  }

  /// Runs until the next transfer begins or ends.
  private void step(double latest) {
    for (Transfer one : List.copyOf(running)) {
      if (one.until <= seconds || one.size - one.megabits < 1e-6) {
        running.remove(one);
        one.got = 0;
        pass(one, FIN, 60);
        one.atEnd.run();
      }
    }
    while (!coming.isEmpty() && coming.peek().from <= seconds) {
      begin(coming.poll());
    }
    share();
    double next = coming.isEmpty() ? latest : Math.min(latest, coming.peek().from);
    for (Transfer one : running) {
      next = Math.min(next, Math.min(one.until, seconds + (one.size - one.megabits) / one.got));
    }
    next = Math.max(next, seconds);
    for (Transfer one : running) {
      double megabits = one.got * (next - seconds);
      one.megabits += megabits;
      hosts.get(one.host).megabits[one.port] += megabits;
      pass(one, 0, (long) (megabits * one.noise * hosts.get(one.host).burst[one.port] * 1e6 / 8));
    }
    seconds = next;
  }

  private void begin(Transfer one) {
    if (policy == Policy.EVEN_SPLIT && direction == Direction.IN) {
      one.port = (one.host + one.client) % speeds.length;
    } else if (policy == Policy.EVEN_SPLIT) {
      int[] counts = new int[speeds.length];
      running.forEach(other -> counts[other.port]++);
      for (int port = 0; port < speeds.length; port++) {
        one.port = counts[port] < counts[one.port] ? port : one.port;
      }
    }
    pass(one, SYN, 60);
    follow(one);
    one.moved = 0;
    running.add(one);
  }

  /// Shows a bond the bytes of a transfer.
  private void pass(Transfer one, int tcpFlags, long bytes) {
    Host host = hosts.get(one.host);
    if (policy != Policy.POOLING || bytes == 0) {
      return;
    }
    host.ports.get(one.port).count(bytes);
    if (direction == Direction.OUT) {
      host.groups.send(one.key, one.unmarked ? 0 : tcpFlags, bytes, host.ports.get(host.active));
    } else {
      host.clients.computeIfAbsent(one.client, _ -> new Flow()).count(sampled(bytes));
    }
  }

  private long sampled(long bytes) {
    if (sampleBytes == 0) {
      return bytes;
    }
    long counted = 0;
    double left = (double) bytes / sampleBytes - random.nextExponential();
    for (; left > 0; left -= random.nextExponential()) {
      counted += sampleBytes;
    }
    return counted;
  }

  private void follow(Transfer one) {
    Host host = hosts.get(one.host);
    if (policy == Policy.POOLING) {
      PooledPort chosen =
          direction == Direction.OUT
              ? host.groups.ask(one.key, host.ports.get(host.active))
              : host.clients.get(one.client).port();
      int port = chosen == null ? host.active : chosen.slot();
      one.moved += port == one.port ? 0 : 1;
      one.port = port;
    }
  }

  private void share() {
    running.sort(Comparator.comparingDouble(one -> wanted(one) / one.strength));
    double[] left = capacity.clone();
    double[] strengths = new double[speeds.length];
    running.forEach(one -> strengths[one.port] += one.strength);
    long lenders = Arrays.stream(strengths).skip(1).filter(sum -> sum > 0).count();
    for (int port = 1; port < speeds.length; port++) {
      left[port] = Math.min(left[port], secondLink / Math.max(1, lenders));
    }
    for (Transfer one : running) {
      one.got = Math.min(wanted(one), left[one.port] * (one.strength / strengths[one.port]));
      left[one.port] -= one.got;
      strengths[one.port] -= one.strength;
    }
  }

  private void decide(Host host) {
    if (policy != Policy.POOLING || host.workerStall > 0) {
      return;
    }
    for (int port = 0; port < speeds.length; port++) {
      PortLoad load = amend.apply(port, host.reports[port]);
      if (knowledge.flags()) {
        long best = (long) (1e6 * Arrays.stream(host.megabits).max().orElseThrow() / PERIOD);
        PortLoad earlier = host.flagged[port];
        host.flagged[port] = host.flags[port].next(load, port == host.active, best, best);
        load = earlier;
      }
      host.ports.get(port).report(load, load.in(), framesWait && port == host.active);
      host.reports[port] = report(host, port);
    }
    Flow[] flows = host.flows();
    PooledPort active = host.ports.get(host.active);
    host.placement.measure(active, flows, flows.length, (long) ((seconds - host.decidedAt) * 1e9));
    host.decidedAt = seconds;
    host.placement.decide(active, 0, (long) (seconds * 1e9));
  }

  private PortLoad report(Host asking, int port) {
    if (knowledge == Knowledge.NOTHING) {
      return PortLoad.UNREPORTED;
    }
    long total = 0;
    long others = 0;
    long own = 0;
    for (Host host : hosts) {
      long rate = (long) (1e6 * host.megabits[port] / PERIOD);
      total += rate;
      others += host == asking ? 0 : rate;
      own += host != asking && host.active == port ? rate : 0;
    }
    long error = reportNoise == 0 ? 0 : (long) (total * reportNoise * random.nextDouble(-1, 1));
    Rates rates =
        new Rates(
            total + error, Math.max(0, others + error), Math.max(0, own + error), Rates.UNLIMITED);
    int speed = knowledge.speed() ? speeds[port] : 0;
    return new PortLoad(Basis.MEASURED, speed, rates, rates);
  }

  /// The transfers that have begun and not ended.
  List<Transfer> running() {
    return List.copyOf(running);
  }

  /// The present rate of some transfers together.
  double rate(Predicate<Transfer> which) {
    return running.stream().filter(which).mapToDouble(one -> one.got).sum();
  }

  double rate() {
    return rate(_ -> true);
  }

  /// All that some transfers have carried.
  double megabits(Predicate<Transfer> which) {
    return transfers.stream().filter(which).mapToDouble(one -> one.megabits).sum();
  }

  int moves() {
    return transfers.stream().mapToInt(one -> one.moved).sum();
  }

  /// Why host 0 uses a port or does not.
  Usage usage(int port) {
    Host host = hosts.getFirst();
    return host.ports.get(port).usage(amend.apply(port, host.reports[port]));
  }
}
