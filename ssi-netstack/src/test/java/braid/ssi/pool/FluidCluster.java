package braid.ssi.pool;

import static braid.ssi.pool.Placement.PERIOD_NANOS;

import braid.ssi.pool.PortLoad.Basis;
import braid.ssi.pool.PortLoad.Rates;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.function.BiFunction;
import java.util.function.Predicate;

/// One direction of a cluster's LAN ports in virtual time. Each port is shared fairly among its
/// transfers, and each bond has a real [Placement] that gets noisy counts and late reports.
final class FluidCluster {
  static final double GREEDY = 1e6;
  private static final double PERIOD_SECONDS = PERIOD_NANOS / 1e9;

  /// What the bonds know of the ports.
  enum Knowledge {
    SPEED_AND_LOAD,
    LOAD,
    NOTHING
  }

  /// Rates are Mbit/s, and times are seconds.
  final class Transfer extends Demand {
    final int host;
    final double from;
    double until;
    double wanted;
    double got;
    double megabits;
    int port;
    int moved;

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

  final List<Transfer> transfers = new ArrayList<>();

  /// The real rates of the ports; the reported ones stay as they were at first.
  final double[] capacity;

  /// The lanes of each host's bond, one for each port.
  final List<List<MemberLane>> lanes = new ArrayList<>();

  /// The hosts whose bonds pool.
  Predicate<Integer> pools = _ -> true;

  /// Changes the report about a port before a bond gets it.
  BiFunction<Integer, PortLoad, PortLoad> amend = (_, load) -> load;

  boolean framesWait;
  double seconds;

  private final int[] speeds;
  private final Knowledge knowledge;
  private final Random random;
  private final List<Placement> placements = new ArrayList<>();
  private final PortLoad[][] reports;
  private int activeOfFirst;

  /// @param near a port that is a second NIC of host 0; -1 for none
  FluidCluster(Knowledge knowledge, long seed, int near, int... speeds) {
    this.knowledge = knowledge;
    this.random = new Random(seed);
    this.speeds = speeds;
    this.capacity = Arrays.stream(speeds).mapToDouble(speed -> 0.95 * speed).toArray();
    this.reports = new PortLoad[speeds.length][speeds.length];
    for (int host = 0; host < speeds.length; host++) {
      List<MemberLane> own = new ArrayList<>();
      for (int port = 0; port < speeds.length; port++) {
        own.add(new MemberLane(port, port == host || (host == 0 && port == near)));
        own.getLast().fit(true);
        reports[host][port] = report(host, port);
      }
      lanes.add(own);
      placements.add(new Placement(own));
    }
  }

  Transfer transfer(int host, double wanted, double from, double until) {
    transfers.add(new Transfer(host, wanted, from, until));
    return transfers.getLast();
  }

  /// Begins greedy transfers without an end.
  List<Transfer> greedy(int host, int count) {
    List<Transfer> made = new ArrayList<>();
    while (made.size() < count) {
      made.add(transfer(host, GREEDY, seconds, Double.MAX_VALUE));
    }
    return made;
  }

  /// Gives or takes the carrier of host 0's own port. Without it, that host's bond uses port 1.
  void carrier(boolean on) {
    activeOfFirst = on ? 0 : 1;
    List<MemberLane> own = lanes.getFirst();
    own.getFirst().fit(on);
    Demand[] demands = demands(0);
    placements.getFirst().evict(own.get(activeOfFirst), demands, demands.length, nanos());
  }

  private int active(int host) {
    return host == 0 ? activeOfFirst : host;
  }

  private Demand[] demands(int host) {
    return transfers.stream().filter(one -> one.host == host).toArray(Demand[]::new);
  }

  private long nanos() {
    return (long) (seconds * 1e9);
  }

  void run(double duration) {
    for (double end = seconds + duration; seconds < end; ) {
      for (int port = 0; port < speeds.length; port++) {
        share(port);
      }
      seconds += PERIOD_SECONDS;
      for (int host = 0; host < speeds.length; host++) {
        if (pools.test(host)) {
          decide(host);
        }
      }
      for (Transfer one : transfers) {
        int port = one.lane() == null ? active(one.host) : one.lane().slot();
        one.moved += port == one.port ? 0 : 1;
        one.port = port;
      }
    }
  }

  private void share(int port) {
    List<Transfer> users =
        transfers.stream()
            .filter(one -> one.port == port)
            .peek(one -> one.got = 0)
            .filter(one -> one.from <= seconds && seconds < one.until)
            .sorted(Comparator.comparingDouble(one -> one.wanted))
            .toList();
    double left = capacity[port];
    for (int i = 0; i < users.size(); i++) {
      Transfer one = users.get(i);
      one.got = Math.min(one.wanted, left / (users.size() - i));
      left -= one.got;
      one.megabits += one.got * PERIOD_SECONDS;
      long bytes = (long) (one.got * 1e6 / 8 * PERIOD_SECONDS * random.nextDouble(0.95, 1.05));
      one.count(bytes);
      lanes.get(one.host).get(port).count(bytes);
    }
  }

  private void decide(int host) {
    for (int port = 0; port < speeds.length; port++) {
      PortLoad load = amend.apply(port, reports[host][port]);
      lanes.get(host).get(port).report(load, load.in(), framesWait && port == host);
      reports[host][port] = report(host, port);
    }
    Demand[] own = demands(host);
    MemberLane home = lanes.get(host).get(active(host));
    placements.get(host).measure(home, own, own.length, PERIOD_NANOS, nanos());
    placements.get(host).decide(home, 0);
  }

  private PortLoad report(int host, int port) {
    if (knowledge == Knowledge.NOTHING) {
      return PortLoad.UNREPORTED;
    }
    Rates rates =
        new Rates(
            (long) (1e6 * rate(one -> one.port == port)),
            (long) (1e6 * rate(one -> one.port == port && one.host != host)),
            (long) (1e6 * rate(one -> one.port == port && one.host != host && !one.away())),
            Rates.UNLIMITED);
    int speed = knowledge == Knowledge.SPEED_AND_LOAD ? speeds[port] : 0;
    return new PortLoad(Basis.MEASURED, speed, rates, rates);
  }

  /// The present rate of some transfers together.
  double rate(Predicate<Transfer> which) {
    return transfers.stream().filter(which).mapToDouble(one -> one.got).sum();
  }

  double rate() {
    return rate(_ -> true);
  }

  int moves() {
    return transfers.stream().mapToInt(one -> one.moved).sum();
  }

  /// Why host 0 uses a port or does not.
  Usage usage(int port) {
    return lanes.getFirst().get(port).usage(amend.apply(port, reports[0][port]));
  }
}
