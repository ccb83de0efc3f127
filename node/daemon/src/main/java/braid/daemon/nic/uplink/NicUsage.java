package braid.daemon.nic.uplink;

import braid.port.Clock;
import braid.port.PortCounters;
import braid.ssi.plan.PlanRule;

/// What the plan, the operator and the data path have noted about the use of a NIC, for each other.
///
/// **Thread**: any; each value has one writer at a time.
public final class NicUsage {
  /// Offloaded frames are counted twice a second, and the beacons follow once a second.
  private static final long BUSY_NANOS = 2_000_000_000L;

  private final PortCounters borrowed = new PortCounters();
  private volatile boolean draining;
  private volatile String unconnected = "";
  private volatile PlanRule lending = PlanRule.LENT;
  private volatile long offloadedAt = Clock.SYSTEM.nanos() - BUSY_NANOS;

  NicUsage() {}

  /// Why its frames reach no other host, empty when they may.
  public String unconnected() {
    return unconnected;
  }

  /// Sets that reason.
  public void unconnected(String why) {
    unconnected = why;
  }

  /// The rule by which the plan lends it to other nodes, or does not.
  public PlanRule lending() {
    return lending;
  }

  /// Sets that rule.
  ///
  /// @return whether it is another one
  public boolean lending(PlanRule next) {
    boolean changed = lending != next;
    lending = next;
    return changed;
  }

  /// Whether no new traffic is to use it.
  public boolean draining() {
    return draining;
  }

  /// Sets that.
  public void draining(boolean on) {
    draining = on;
  }

  /// Notes that the kernel has just forwarded frames of a guest through it.
  public void carriedOffloaded() {
    offloadedAt = Clock.SYSTEM.nanos();
  }

  /// Whether it has lately done that.
  public boolean carriesOffloaded() {
    return Clock.SYSTEM.nanos() - offloadedAt < BUSY_NANOS;
  }

  /// The bytes that pooling bonds of other nodes have received and sent through it, although they
  /// could have used their own NICs. The worker counts.
  public PortCounters borrowed() {
    return borrowed;
  }
}
