package braid.ssi.bond;

import braid.port.Clock;
import braid.ssi.BondMode;
import braid.ssi.clients.ClientTable;
import braid.ssi.placement.Flow;
import braid.ssi.placement.FlowGroups;
import braid.ssi.placement.Placement;
import braid.ssi.placement.PooledPort;
import braid.ssi.placement.Usage;
import braid.ssi.pool.LoadSource;
import braid.ssi.pool.Pooling;
import braid.ssi.pool.PortLoad;
import java.util.ArrayList;
import java.util.List;

/// Runs the two [Placement]s of a bond: that of the clients with receive balancing, and that of the
/// flows in mode balance-alb. It collects their facts once a period, and rests while the bond is
/// idle.
///
/// **Thread**: the bond's. Times are nanoseconds.
final class Pooler implements Pooling {
  private static final long NEVER = Long.MAX_VALUE;
  private static final long SUSPEND_NANOS = 10_000_000_000L;

  private final List<Member> members;
  private final MembersInUse inUse;
  private final ReceiveBalance balance;
  private final Clock clock;
  private final List<PooledPort> inward = new ArrayList<>();
  private final List<PooledPort> outward = new ArrayList<>();
  private final Placement receiving = new Placement(inward);
  private final Placement sending = new Placement(outward);

  /// Empty unless the mode is balance-alb.
  private Flow[] flows = {};

  private long periodBegan;
  private long dueAt = NEVER;
  private long suspendedUntil = Long.MIN_VALUE;

  Pooler(List<Member> members, MembersInUse inUse, ReceiveBalance balance, Clock clock) {
    this.members = members;
    this.inUse = inUse;
    this.balance = balance;
    this.clock = clock;
  }

  /// Follows the mode, after `balance` has.
  void configure(BondConfig config, long now) {
    boolean sends = config.mode() == BondMode.BALANCE_ALB;
    if (!sends) {
      flows = new Flow[0];
      sending.evict(null, flows, 0);
    }
    inUse.pooled(sends);
    evict(!balance.on(), now);
  }

  /// The members, those in use or the active one have changed.
  void changed(long now) {
    if (balance.on()) {
      evict(false, now);
    }
  }

  private void evict(boolean all, long now) {
    for (int i = 0; i < inward.size(); i++) {
      inward.get(i).fit(false);
      outward.get(i).fit(false);
    }
    collectPorts();
    Member home = all ? null : inUse.activeOrNull();
    ClientTable clients = balance.clients;
    receiving.evict(home == null ? null : home.inward(), clients.flows(), clients.size());
    sending.evict(home == null ? null : home.outward(), flows, flows.length);
    if (clients.size() > 0) {
      balance.requests.placed(now);
    }
  }

  private void collectPorts() {
    inward.clear();
    outward.clear();
    for (int i = 0; i < members.size(); i++) {
      Member member = members.get(i);
      member.inward().fit(member.inUse());
      member.outward().fit(member.inUse());
      inward.add(member.inward());
      outward.add(member.outward());
    }
  }

  /// Begins to pool the flows, when the mode has become balance-alb.
  Steering newSteering() {
    FlowGroups groups = new FlowGroups(sending);
    flows = groups.all();
    return new PooledFlows(groups);
  }

  /// Notes that frames have passed the bond.
  void wake(long now) {
    if (dueAt == NEVER && balance.on()) {
      periodBegan = now;
      dueAt = now + Placement.PERIOD_NANOS;
    }
  }

  /// Returns when [#turn] has something to do.
  long deadline() {
    return dueAt;
  }

  /// Ends a period if that is due.
  void turn(long now) {
    if (now < dueAt) {
      return;
    }
    Member home = inUse.activeOrNull();
    dueAt = NEVER;
    if (home == null || !balance.on()) {
      return;
    }
    collectPorts();
    for (int i = 0; i < members.size(); i++) {
      Member member = members.get(i);
      member.inward().ignored(member.requestLimit().ignored(now));
      report(member, now - periodBegan);
    }
    ClientTable clients = balance.clients;
    boolean hadClients = receiving.pooled();
    balance.endPeriod(now + Placement.PERIOD_NANOS);
    receiving.measure(home.inward(), clients.flows(), clients.size(), now - periodBegan);
    sending.measure(home.outward(), flows, flows.length, now - periodBegan);
    if (now >= suspendedUntil) {
      receiving.decide(home.inward(), sending.load(), now);
      if (flows.length > 0) {
        sending.decide(home.outward(), receiving.load(), now);
      }
    }
    if (hadClients || receiving.pooled()) {
      balance.requests.placed(now);
    }
    requestLoads(home);
    if (receiving.load() + sending.load() > 0 || receiving.pooled() || sending.pooled()) {
      wake(now);
    }
  }

  private static void report(Member member, long periodNanos) {
    PortLoad load = member.loadSource().load();
    member.inward().report(load, load.in(), false);
    // The frames of another node's NIC are pending until it acknowledges them, even if none waits.
    boolean waits = member.out().takeWaitedNanos() > periodNanos * 2 / 3 && member.near();
    member.outward().report(load, load.out(), waits);
  }

  private void requestLoads(Member home) {
    boolean sends = flows.length > 0;
    boolean loaded = receiving.loaded() || (sends && sending.loaded());
    boolean borrows =
        receiving.mayBorrow(home.inward()) || (sends && sending.mayBorrow(home.outward()));
    for (int i = 0; loaded && inUse.size() > 1 && i < inUse.size(); i++) {
      Member member = inUse.get(i);
      if (member == home || borrows) {
        member.loadSource().measure(member == home);
      }
    }
  }

  @Override
  public void watch(String name, LoadSource source) {
    for (Member member : members) {
      if (member.name().equals(name)) {
        member.loadSource(source);
      }
    }
  }

  @Override
  public LoadSource source(String name) {
    for (Member member : members) {
      if (member.name().equals(name)) {
        return member.loadSource();
      }
    }
    return () -> PortLoad.UNREPORTED;
  }

  @Override
  public String explain(String name) {
    for (Member member : members) {
      if (balance.on() && member.name().equals(name)) {
        String in = usage(member, member.inward()).text();
        String out = usage(member, member.outward()).text();
        if (flows.length == 0) {
          return "receiving: " + in;
        }
        return in.equals(out) ? in : "receiving: " + in + "; sending: " + out;
      }
    }
    return "";
  }

  private Usage usage(Member member, PooledPort port) {
    if (!member.inUse()) {
      return Usage.UNFIT;
    }
    return inUse.isActive(member) ? Usage.ACTIVE : port.usage(member.loadSource().load());
  }

  @Override
  public void suspend() {
    long now = clock.nanos();
    suspendedUntil = now + SUSPEND_NANOS;
    evict(true, now);
    if (balance.clients.size() > 0) {
      balance.requests.turn(now, false);
      members.forEach(member -> member.port().flush());
    }
  }
}
