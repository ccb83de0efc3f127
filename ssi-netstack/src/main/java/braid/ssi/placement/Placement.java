package braid.ssi.placement;

import braid.ssi.pool.PortLoad;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decides which of the [OpenPorts] each flow of one direction uses.
///
/// | a flow | when |
/// |---|---|
/// | starts on the port where it gets most | it is new; clients start on the active member |
/// | moves | it is long and large, its port is full, and another offers a fifth more |
/// | returns | its port closes, it has ended, or it fits on the active member |
public final class Placement {
  /// The time between two calls of [#decide].
  public static final long PERIOD_NANOS = 250_000_000;

  /// What has been so for this many periods is no longer taken for chance.
  static final int PATIENCE = 3;

  /// A port without use and a client without traffic stay for this many periods.
  static final int LINGER = 8;

  /// A flow leaves a port only for one that offers so many times its share.
  static final double GAIN = 1.2;

  /// A flow has the full weight from this fraction of the largest rate on its port, and is large
  /// from this weight on. Both are low because the rates of clients come from few samples.
  private static final double LARGE = 0.4;

  private final List<PooledPort> ports;
  private final Stalls stalls = new Stalls();
  private final OpenPorts open;
  private Flow[] flows = {};
  private int count;
  private long load;

  /// Makes a placement with all flows on the active member.
  ///
  /// @param ports those of all members, as they are at any time
  public Placement(List<PooledPort> ports) {
    this.ports = ports;
    this.open = new OpenPorts(ports, stalls);
  }

  /// Ends a period: turns the counted bytes into rates.
  ///
  /// @param all has the flows in its first `size` places
  public void measure(PooledPort active, Flow[] all, int size, long periodNanos) {
    flows = all;
    count = size;
    load = 0;
    long latest = 0;
    boolean wasBusy = false;
    boolean pooled = pooled();
    for (int i = 0; i < ports.size(); i++) {
      PooledPort port = ports.get(i);
      port.measure(periodNanos, port == active, pooled);
      wasBusy |= port.busy;
      port.largest = 0;
      port.flows = 0;
      port.busy = false;
      port.claimed = false;
      load += port.rate;
      latest += port.latest;
    }
    stalls.measure(latest, wasBusy, periodNanos);
    for (int i = 0; i < count; i++) {
      PooledPort port = portOf(flows[i], active);
      flows[i].measure(port.rateOfByte);
      port.largest = Math.max(port.largest, flows[i].rate);
    }
    for (int i = 0; i < count; i++) {
      Flow flow = flows[i];
      PooledPort port = portOf(flow, active);
      boolean sends = flow.silent == 0 && !flow.finished;
      flow.weight = sends ? Math.min(1, flow.rate / (LARGE * port.largest + 1)) : 0;
      flow.large = Math.clamp(flow.large + (flow.weight >= LARGE ? 1 : -1), 0, PATIENCE);
      port.flows += flow.weight;
      port.busy |= flow.large == PATIENCE;
    }
  }

  private static PooledPort portOf(Flow flow, PooledPort active) {
    return flow.port == null ? active : flow.port;
  }

  /// Returns the bond's whole rate, as last measured.
  public long load() {
    return load;
  }

  /// Whether a port besides the active one is open.
  public boolean pooled() {
    return open.any();
  }

  /// Whether the next decisions need the load of the active member's port.
  public boolean loaded() {
    return pooled() || 2 * load >= OpenPorts.LOAD_MIN;
  }

  /// Whether they need the other ports' loads too.
  public boolean mayBorrow(PooledPort active) {
    return pooled() || (loaded() && active.filling());
  }

  /// Opens and closes ports, and moves the flows that [#measure] has just seen.
  ///
  /// @param reverse the bond's rate in the other direction
  public void decide(PooledPort active, long reverse, long now) {
    boolean opened = open.decide(active, load, reverse, now);
    for (int i = 0; i < count; i++) {
      Flow flow = flows[i];
      if (flow.port != null && (!flow.port.open || flow.silent == LINGER)) {
        move(flow, active, active);
      }
    }
    for (int i = 0; i < count; i++) {
      Flow flow = flows[i];
      PooledPort better = flow.mayMove(now) ? betterPort(flow, active) : null;
      flow.misplaced = better == null ? Math.min(0, flow.misplaced + 1) : flow.misplaced + 1;
      if (better != null && (opened || flow.misplaced >= PATIENCE)) {
        better.opening.expected = Math.max(better.opening.expected, better.rate) + flow.rate;
        move(flow, better, active);
        flow.misplaced = better == active ? -LINGER : 0;
      }
    }
    for (int i = 0; opened && i < ports.size(); i++) {
      ports.get(i).opening.activeEmptied = Math.round(active.flows) == 0;
    }
  }

  /// Closes the ports that are barred after a change of the members, and returns their flows.
  ///
  /// @param active null closes all ports
  public void evict(@Nullable PooledPort active, Flow[] all, int size) {
    for (int i = 0; i < ports.size(); i++) {
      PooledPort port = ports.get(i);
      if (active == null || port == active || port.barred()) {
        OpenPorts.close(port);
      }
    }
    for (int i = 0; i < size; i++) {
      PooledPort port = all[i].port;
      all[i].port = port != null && port.open && !port.barred() ? port : null;
    }
  }

  private @Nullable PooledPort betterPort(Flow flow, PooledPort active) {
    PooledPort from = portOf(flow, active);
    if (from.unsettled()) {
      return null;
    }
    if (from != active
        && !active.claimed
        && active.rate + flow.rate < PortLoad.FULL * active.fullAt()) {
      return active;
    }
    PooledPort best = bestPort(active, 1);
    // A lone flow leaves the active port only for one that is known to be faster.
    if (from == active && from.lone() && !(from.trusted() && best.trusted())) {
      return null;
    }
    boolean gains = best.offer() > Math.max((long) (GAIN * from.share()), flow.rate);
    return best != from && gains && from.full() && (best.claimed || !best.unsettled())
        ? best
        : null;
  }

  /// The port that offers most, if the active one's offer counts `bias` times.
  private PooledPort bestPort(PooledPort active, double bias) {
    PooledPort best = active;
    double most = bias * active.offer();
    for (int i = 0; i < ports.size(); i++) {
      PooledPort port = ports.get(i);
      if (port.open && port.offer() > most) {
        best = port;
        most = port.offer();
      }
    }
    return best;
  }

  private static void move(Flow flow, PooledPort to, PooledPort active) {
    PooledPort from = portOf(flow, active);
    from.flows = Math.max(0, from.flows - flow.weight);
    to.flows += flow.weight;
    to.claimed |= flow.weight > 0;
    flow.port = to == active ? null : to;
  }

  /// Returns null for the active member, which is preferred unless another port is clearly better.
  @Nullable PooledPort portForNewFlow(PooledPort active) {
    PooledPort best = bestPort(active, GAIN);
    return best == active ? null : best;
  }

  /// Places a new flow. It counts fully until it has been measured.
  void start(Flow flow, PooledPort active) {
    flow.port = portForNewFlow(active);
    flow.weight = 1;
    portOf(flow, active).flows++;
    portOf(flow, active).claimed = true;
  }

  /// Notes that a flow sends no more.
  void finish(Flow flow, PooledPort active) {
    PooledPort port = portOf(flow, active);
    port.flows = Math.max(0, port.flows - flow.weight);
    flow.weight = 0;
    flow.finished = true;
  }
}
