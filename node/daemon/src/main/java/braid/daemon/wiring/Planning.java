package braid.daemon.wiring;

import braid.daemon.bond.BondUnit;
import braid.daemon.cluster.Cluster;
import braid.daemon.host.Neighbours;
import braid.daemon.nic.beacon.NodeBeacons;
import braid.daemon.nic.uplink.NicUnit;
import braid.daemon.runtime.CoalescedTask;
import braid.daemon.runtime.NodeThreads;
import braid.daemon.runtime.TimedLoop;
import braid.port.Clock;
import braid.ssi.plan.BondPlan;
import braid.ssi.plan.NicFacts;
import braid.ssi.plan.NodeFacts;
import braid.ssi.plan.NodePlan;
import braid.ssi.plan.OwnNic;
import braid.ssi.plan.PlanRule;
import braid.ssi.plan.Planner;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Makes the node's [NodePlan] whenever a fact changes, and applies it: the ranks of the members,
/// the lending of the NICs, what the monitors are told, and what the node publishes.
///
/// A failover from a silent port goes through here, so this waits only for the worker, never for
/// the kernel or a reload. What may wait is left to the control thread: adding and removing
/// members, opening sockets, and reading the host.
///
/// **Thread**: one of its own. [#wake], [#plan] and [#replan] are for any thread but the worker,
/// which may only wake it; the other methods are for the control thread.
public final class Planning {
  /// The control thread plans once a second, so this matters only while that one is blocked.
  private static final long LONGEST_PAUSE_NANOS = Duration.ofSeconds(2).toNanos();

  private final NodeThreads threads;
  private final Wiring wiring;
  private final NodeBeacons beacons;
  private final PlanFacts facts;
  private final Cluster cluster;
  private final CoalescedTask follow;

  /// A lost carrier starts a plan too, which must not take the processor from the failover.
  private final TimedLoop loop = TimedLoop.background("braid-plan", this::turn);

  private volatile NodePlan plan = NodePlan.NONE;
  private volatile NodeFacts known = new NodeFacts(List.of(), List.of(), List.of());
  private volatile Runnable publisher = () -> {};
  private volatile long plannedAt;
  private volatile boolean stale;
  private volatile boolean urgent;
  private boolean started;

  Planning(NodeThreads threads, Wiring wiring, Cluster cluster, Neighbours links) {
    this.threads = threads;
    this.wiring = wiring;
    this.cluster = cluster;
    this.beacons = new NodeBeacons(threads, cluster.node(), links, this::evidenceChanged);
    this.facts = new PlanFacts(threads, wiring, cluster, beacons);
    this.follow = new CoalescedTask(threads, wiring::follow);
  }

  /// Sets what publishes the node's NICs after each plan. It must not wait.
  public void onPlan(Runnable publish) {
    publisher = publish;
  }

  /// The plan in force.
  NodePlan plan() {
    return plan;
  }

  /// The checked VLANs that each NIC does not carry, by its name in the cluster.
  Map<String, List<Integer>> missingVlans() {
    NodeFacts now = known;
    return Stream.concat(now.own().stream().map(OwnNic::nic), now.others().stream())
        .filter(nic -> !nic.port().missingVlans().isEmpty())
        .collect(
            Collectors.toMap(
                NicFacts::clusterName, nic -> nic.port().missingVlans(), (one, _) -> one));
  }

  NodeBeacons beacons() {
    return beacons;
  }

  /// A fact has changed, so the plan is made again soon.
  public void wake() {
    stale = true;
    loop.wake();
  }

  /// The members of a bond may have to change, so the control thread looks at them soon.
  void followSoon() {
    follow.run();
  }

  /// The fact may be a silent port, here or on another node, so the plan waits for no other
  /// failover.
  private void wakeUrgently() {
    urgent = true;
    wake();
  }

  /// A bond leaves a NIC without carrier by itself.
  private void evidenceChanged(NicUnit nic) {
    if (nic.link().up()) {
      wakeUrgently();
    } else {
      wake();
    }
  }

  private long turn(long now) {
    long delay = threads.background().delay();
    if (delay > 0 && !urgent && now < dueAt()) {
      return Math.min(dueAt(), now + delay);
    }
    if (!threads.worker().ended() && (stale || now >= dueAt())) {
      replan();
    }
    return Math.max(dueAt(), threads.worker().ended() ? now + LONGEST_PAUSE_NANOS : now);
  }

  private long dueAt() {
    return Math.min(plan.dueAt(), plannedAt + LONGEST_PAUSE_NANOS);
  }

  /// Makes the plan now, and returns when it is in force.
  public synchronized void replan() {
    urgent = false;
    stale = false;
    NodePlan before = plan;
    List<NicUnit> nics = List.copyOf(wiring.nics());
    Collection<BondUnit> bonds = wiring.bonds();
    plannedAt = Clock.SYSTEM.nanos();
    known = facts.gather(nics, bonds);
    NodePlan next = Planner.plan(known, before, plannedAt);
    plan = next;

    boolean membersMayChange = false;
    for (BondUnit bond : bonds) {
      BondPlan wanted = next.bond(bond.spec().name());
      membersMayChange |= !wanted.admitted().equals(bond.plan().admitted());
      if (bond.apply(wanted)) {
        threads.worker().submit(wiring.dedicated()::ranksChanged);
      }
    }
    for (NicUnit nic : nics) {
      if (nic.usage().lending(next.lending().getOrDefault(nic.spec().name(), PlanRule.LENT))) {
        cluster.refresh(nic);
      }
    }
    publisher.run();
    beacons.tell(next);
    if (membersMayChange || !next.lookups().equals(before.lookups())) {
      follow.run();
    }
    if (next.dueAt() < before.dueAt()) {
      loop.wake();
    }
  }

  /// The configuration, the host or the directory may have changed: reads what the plan needs of
  /// the host, and makes the plan.
  void follow() {
    List<BondUnit> bonds = List.copyOf(wiring.bonds());
    if (!bonds.isEmpty()) {
      threads.run(() -> bonds.forEach(BondUnit::readVlans));
    }
    beacons.follow(wiring.nics(), cluster.map(), facts.vlans(), facts::guestOn, plan.lookups());
    replan();
    if (beacons.open()) {
      replan();
    }
    if (!started) {
      started = true;
      cluster.onNewestMap(this::wakeUrgently);
      loop.start();
    }
  }

  /// Ends its thread.
  void close() {
    started = true;
    loop.stop();
  }
}
