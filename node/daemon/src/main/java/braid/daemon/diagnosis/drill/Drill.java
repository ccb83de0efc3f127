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
import java.util.TreeMap;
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

  private static final String DOWN = "it is down or drained";
  private static final String NO_ANSWER = "no answer through it";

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
  public List<DrillReport> run(String name, String target, boolean full) {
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
      List<DrillReport> reports = bonds.stream().map(bond -> run(bond, address, full)).toList();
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

  private DrillReport run(BondUnit unit, int given, boolean full) {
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
          steps(unit, probe, bridge == null ? Map.of() : checks.now(bridge), full);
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

  /// A switch may freeze an address that moves often, so traffic visits only the best standby member
  /// unless the drill is `full`. To a switch, the members of a link aggregation are one port.
  private List<DrillReport.Step> steps(
      BondUnit unit, GatewayProbe probe, Map<String, StandbyCheck> checked, boolean full) {
    Bond bond = unit.bond();
    boolean visitsAll = full || unit.spec().settings().aggregated();
    String first = threads.call(bond::activeMember);
    String pinned = threads.call(bond::pinned);
    Map<String, DrillReport.Step> steps = new TreeMap<>();
    List<String> visited = new ArrayList<>();
    List<String> others = new ArrayList<>();
    DrillReport.Step back;
    try {
      for (MemberStatus member : standbys(unit, first)) {
        String name = member.name();
        String obstacle = obstacle(unit, member, checked.getOrDefault(name, StandbyCheck.UNKNOWN));
        if (!obstacle.isEmpty()) {
          steps.put(name, new DrillReport.Step(name, 0, obstacle));
        } else {
          (visitsAll || visited.isEmpty() ? visited : others).add(name);
        }
      }
      visited.forEach(name -> steps.put(name, visit(unit, name, probe)));
      back = visit(unit, first, probe);
    } finally {
      // Not waited for, because this thread may be interrupted.
      threads.worker().submit(() -> Stream.of(first, "", pinned).forEach(bond::setActive));
    }
    List<String> asked =
        others.isEmpty() ? others : Stream.concat(others.stream(), visited.stream()).toList();
    List<String> reached =
        asked.stream().filter(name -> checks.reaches(unit, name, probe.target())).toList();
    for (String name : others) {
      boolean passed = StandbyCheck.PASSED.equals(checked.get(name));
      steps.put(name, DrillReport.Step.checked(name, failure(name, reached, passed)));
    }
    return Stream.concat(steps.values().stream(), Stream.of(back)).toList();
  }

  /// The members other than `active`, the best first.
  private List<MemberStatus> standbys(BondUnit unit, String active) {
    return members(unit).stream()
        .filter(member -> !member.name().equals(active))
        .sorted(
            Comparator.comparing(
                    (MemberStatus member) -> !(unit.member(member.name()) instanceof UplinkMember))
                .thenComparing(MemberStatus::fitness)
                .thenComparing(MemberStatus::priority, Comparator.reverseOrder())
                .thenComparingInt(MemberStatus::distance)
                .thenComparing(MemberStatus::name))
        .toList();
  }

  /// Why real traffic is not moved to a member: it would lose some, or is on another LAN.
  private String obstacle(BondUnit unit, MemberStatus member, StandbyCheck check) {
    String name = member.name();
    if (check.failed()) {
      return "not tried: it " + check.problem();
    }
    if (member.fitness() == Fitness.LAST) {
      return "not tried: " + unit.plan().member(name).finding().text();
    }
    return member.fitness().compareTo(Fitness.LAST) > 0 ? DOWN : dependence(unit, name);
  }

  /// Empty unless a bridge would cut its own session by using this member.
  private String dependence(BondUnit unit, String member) {
    BridgeUnit bridge = wiring.protection().get(unit.spec().name());
    return bridge == null || LenderPath.awaitIndependent(threads, bridge, member)
        ? ""
        : "not tried: it is reachable only over " + bridge.uplink();
  }

  /// Judges a member that has got no traffic. A target that is in a VLAN, or ignores link-local
  /// senders, answers through no member, and then only the standby check is evidence.
  ///
  /// @param reached the members through which the target has answered
  /// @param passed  the member has passed the standby check
  private static String failure(String member, List<String> reached, boolean passed) {
    if (!reached.isEmpty()) {
      return reached.contains(member) ? "" : NO_ANSWER;
    }
    return passed ? "" : "it cannot be checked without moving traffic. See --full";
  }

  private DrillReport.Step visit(BondUnit unit, String member, GatewayProbe probe) {
    within(GAP, GAP, () -> false);
    BridgeUnit bridge = wiring.protection().get(unit.spec().name());
    String dependence = dependence(unit, member);
    if (!dependence.isEmpty()) {
      return new DrillReport.Step(member, 0, dependence);
    }
    boolean standby = !(unit.member(member) instanceof UplinkMember);
    long start = Clock.SYSTEM.nanos();
    if (!threads.call(() -> unit.bond().setActive(member))) {
      return new DrillReport.Step(member, 0, DOWN);
    }
    if (bridge != null && !within(CHANGE, POLL, () -> bridge.failedOver() == standby)) {
      return new DrillReport.Step(member, 0, "the bridge did not change over. See 'braid status'");
    }
    boolean answered = answers(probe);
    long micros = TimeUnit.NANOSECONDS.toMicros(Clock.SYSTEM.nanos() - start);
    String failure = answered ? probe.unanswered(GAP) : NO_ANSWER;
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
