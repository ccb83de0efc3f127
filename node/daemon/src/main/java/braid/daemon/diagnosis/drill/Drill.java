package braid.daemon.diagnosis.drill;

import braid.control.DrillReport;
import braid.control.RefusedException;
import braid.control.RefusedException.Kind;
import braid.daemon.bond.BondUnit;
import braid.daemon.bond.UplinkMember;
import braid.daemon.bridge.BridgeUnit;
import braid.daemon.host.snapshot.HostSnapshot;
import braid.daemon.nic.beacon.LocalStations;
import braid.daemon.runtime.NodeThreads;
import braid.daemon.wiring.Bonds;
import braid.daemon.wiring.LenderPath;
import braid.daemon.wiring.NicRecords;
import braid.daemon.wiring.Wiring;
import braid.kernel.net.Link;
import braid.port.Clock;
import braid.ssi.bond.Bond;
import braid.ssi.bond.Fitness;
import braid.ssi.bond.MemberStatus;
import braid.ssi.monitor.ArpTarget;
import braid.ssi.plan.StandbyCheck;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Runs the drills of a node, one at a time. They run in the node, so they end as usual when the
/// client is gone.
///
/// **Thread**: any but the worker and the control thread; it waits for the LAN.
public final class Drill {
  /// Between two ARP requests: gateways limit their rate.
  private static final Duration GAP = Duration.ofMillis(100);

  private static final int TRIES = 20;

  /// For members that were added a moment ago.
  private static final Duration READY = Duration.ofSeconds(10);

  private static final Duration CHANGE = Duration.ofSeconds(2);
  private static final Duration POLL = Duration.ofNanos(200_000);

  private final NodeThreads threads;
  private final Wiring wiring;
  private final String node;
  private final StandbyChecks checks;
  private final AtomicBoolean running = new AtomicBoolean();

  /// @param node this node's name
  public Drill(NodeThreads threads, Wiring wiring, String node, StandbyChecks checks) {
    this.checks = checks;
    this.threads = threads;
    this.wiring = wiring;
    this.node = node;
  }

  /// See [braid.control.NodeControl#drill].
  ///
  /// @throws RefusedException for wrong arguments, or while another drill runs
  public List<DrillReport> run(String name, String target) {
    int address = address(target);
    List<BondUnit> bridges = wiring.protection().all().stream().map(BridgeUnit::bond).toList();
    Collection<BondUnit> bonds =
        !name.isEmpty()
            ? List.of(Bonds.require(wiring, name))
            : bridges.isEmpty() ? wiring.bonds() : bridges;
    if (bonds.isEmpty()) {
      throw new RefusedException(
          Kind.CONFLICT,
          "this node has no protected bridge and no bond",
          "See 'braid protect --help'.");
    }
    if (!running.compareAndSet(false, true)) {
      throw new RefusedException(Kind.CONFLICT, "another drill is running", "Wait for its end.");
    }
    try {
      List<DrillReport> reports = bonds.stream().map(bond -> run(bond, address)).toList();
      return threads.call(() -> UntestedGuests.addTo(reports, wiring.guests(), name.isEmpty()));
    } finally {
      running.set(false);
    }
  }

  private static int address(String target) {
    try {
      return target.isEmpty() ? 0 : ArpTarget.parse(target);
    } catch (IllegalArgumentException _) {
      throw new RefusedException(
          Kind.INVALID,
          "'" + target + "' is not an IPv4 address",
          "Give that of a host on the LAN.");
    }
  }

  private DrillReport run(BondUnit unit, int given) {
    BridgeUnit bridge = wiring.protection().get(unit.spec().name());
    if (bridge != null && !bridge.obstacle().isEmpty()) {
      return notRun(unit, "", bridge.obstacle());
    }
    Optional<GatewayProbe> opened =
        bridge != null ? BridgeProbe.open(unit.spec().name(), given) : bondProbe(unit, given);
    if (opened.isEmpty()) {
      return notRun(unit, "", "no IPv4 gateway is known. Name a host of the LAN with --target");
    }
    try (GatewayProbe probe = opened.get()) {
      int at = probe.target();
      String target =
          "%d.%d.%d.%d".formatted(at >>> 24, (at >> 16) & 0xff, (at >> 8) & 0xff, at & 0xff);
      within(
          READY,
          GAP,
          () ->
              members(unit).size() > 1
                  && members(unit).stream()
                      .allMatch(member -> member.draining() || member.fitness() == Fitness.UP));
      if (members(unit).size() < 2) {
        return notRun(unit, target, "there is no standby member. See 'braid nics'");
      }
      if (!answers(probe)) {
        return notRun(
            unit, target, "no answer even without a failover. Name another host with --target");
      }
      if (bridge != null && runsOn(bridge, probe.targetMac())) {
        return notRun(
            unit,
            target,
            target
                + " runs on this host, so its answers prove nothing. Name a host of the LAN with"
                + " --target");
      }
      probe.calibrate(GAP);
      List<DrillReport.Step> steps =
          visitAll(unit, probe, bridge == null ? Map.of() : checks.now(bridge));
      return new DrillReport(
          unit.spec().name(),
          target,
          steps.stream().allMatch(step -> step.failure().isEmpty()),
          steps);
    }
  }

  private boolean runsOn(BridgeUnit bridge, long mac) {
    HostSnapshot host = threads.host().current();
    long standby = host.link(bridge.spec().standby()).map(Link::mac).orElse(0L);
    return host.link(bridge.uplink())
        .filter(uplink -> !LocalStations.find(host, uplink, standby, Set.of(mac)).isEmpty())
        .isPresent();
  }

  private Optional<GatewayProbe> bondProbe(BondUnit unit, int given) {
    Stream<Integer> configured =
        unit.spec().settings().health().monitors().stream()
            .flatMap(monitor ->
                monitor instanceof ArpTarget arp ? arp.hosts().stream() : Stream.empty());
    Stream<Integer> gateways =
        NicRecords.of(wiring, node, null, Map.of()).stream()
            .filter(nic -> unit.member(nic.nic()) != null)
            .map(nic -> nic.lan().gateway());
    return Stream.concat(Stream.of(given), Stream.concat(configured, gateways))
        .filter(target -> target != 0)
        .findFirst()
        .map(target -> new BondProbe(threads, node, unit, target));
  }

  private DrillReport notRun(BondUnit unit, String target, String why) {
    return new DrillReport(
        unit.spec().name(),
        target,
        false,
        List.of(new DrillReport.Step(threads.call(unit.bond()::activeMember), 0, why)));
  }

  private List<MemberStatus> members(BondUnit unit) {
    return threads.call(unit.bond()::members);
  }

  private List<DrillReport.Step> visitAll(
      BondUnit unit, GatewayProbe probe, Map<String, StandbyCheck> checked) {
    Bond bond = unit.bond();
    String first = threads.call(bond::activeMember);
    String pinned = threads.call(bond::pinned);
    List<DrillReport.Step> steps = new ArrayList<>();
    try {
      members(unit).stream()
          .filter(member -> !member.name().equals(first))
          .sorted(Comparator.comparing(MemberStatus::name))
          .forEach(member -> steps.add(standbyStep(unit, member, probe, checked)));
      steps.add(visit(unit, first, probe));
      return steps;
    } finally {
      // Not waited for, because this thread may be interrupted.
      threads.worker().submit(() -> Stream.of(first, "", pinned).forEach(bond::setActive));
    }
  }

  /// Real traffic is not moved to a member that would lose some of it, or is on another LAN.
  private DrillReport.Step standbyStep(
      BondUnit unit, MemberStatus member, GatewayProbe probe, Map<String, StandbyCheck> checked) {
    String name = member.name();
    StandbyCheck check = checked.getOrDefault(name, StandbyCheck.UNKNOWN);
    if (check.failed()) {
      return new DrillReport.Step(name, 0, "not tried: it " + check.problem());
    }
    return member.fitness() == Fitness.LAST
        ? new DrillReport.Step(name, 0, "not tried: " + unit.plan().member(name).finding().text())
        : visit(unit, name, probe);
  }

  private DrillReport.Step visit(BondUnit unit, String member, GatewayProbe probe) {
    within(GAP, GAP, () -> false);
    BridgeUnit bridge = wiring.protection().get(unit.spec().name());
    if (bridge != null && !LenderPath.awaitIndependent(threads, bridge, member)) {
      return new DrillReport.Step(
          member, 0, "not tried: it is reachable only over " + bridge.uplink());
    }
    boolean standby = !(unit.member(member) instanceof UplinkMember);
    long start = Clock.SYSTEM.nanos();
    if (!threads.call(() -> unit.bond().setActive(member))) {
      return new DrillReport.Step(member, 0, "it is down or drained");
    }
    if (bridge != null && !within(CHANGE, POLL, () -> bridge.failedOver() == standby)) {
      return new DrillReport.Step(member, 0, "the bridge did not change over. See 'braid status'");
    }
    boolean answered = answers(probe);
    long micros = TimeUnit.NANOSECONDS.toMicros(Clock.SYSTEM.nanos() - start);
    String failure = answered ? probe.unanswered(GAP) : "no answer through it";
    if (!threads.call(unit.bond()::activeMember).equals(member)) {
      return new DrillReport.Step(member, 0, "it failed when it was used");
    }
    return new DrillReport.Step(member, failure.isEmpty() ? micros : 0, failure);
  }

  private static boolean answers(GatewayProbe probe) {
    return IntStream.range(0, TRIES).anyMatch(_ -> probe.answered(GAP));
  }

  private static boolean within(Duration patience, Duration poll, BooleanSupplier reached) {
    long end = Clock.SYSTEM.nanos() + patience.toNanos();
    while (!reached.getAsBoolean()) {
      if (Clock.SYSTEM.nanos() >= end || Thread.currentThread().isInterrupted()) {
        return false;
      }
      LockSupport.parkNanos(poll.toNanos());
    }
    return true;
  }
}
