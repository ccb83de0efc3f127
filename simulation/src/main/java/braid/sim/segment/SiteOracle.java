package braid.sim.segment;

import static braid.sim.segment.SegmentWorld.SECOND;
import static braid.sim.segment.SegmentWorld.require;

import braid.sim.segment.SiteFault.Kind;
import braid.sim.segment.SwitchedLans.Jack;
import braid.ssi.MemberState;
import braid.ssi.Reselect;
import braid.ssi.plan.BondPlan;
import braid.ssi.plan.PlanFinding;
import braid.ssi.plan.PlanRule;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Checks the four properties of a site against its true state: no harm, recovery, honesty and
/// return. Each time counts from the last change of the network, and that of honesty also from the
/// host's last move. A broken property is an [AssertionError] that begins with its name.
final class SiteOracle {
  static final long RECOVERY_NANOS = 3 * SECOND;

  /// Recovery with isolated ports, after a host's boot, or after the gateway's on a split LAN.
  static final long SLOW_RECOVERY_NANOS = 8 * SECOND;

  /// Recovery and honesty with loss.
  static final long LOSS_NANOS = 45 * SECOND;

  /// A NIC without peers sends one probe a second, so it may miss less loss than this for long.
  private static final int RARE_LOSS_PERCENT = 15;

  private static final long RARE_LOSS_NANOS = 120 * SECOND;

  static final long HONESTY_NANOS = 15 * SECOND;

  /// The hold time grows only for failures within 5 s of a return. So in the 60 s of a fault it
  /// allows twelve failovers, each with its return.
  private static final int FLAPPING_MOVES = 24;

  /// What is known of one host.
  private static final class Watched {
    final BeaconNode node;
    @Nullable BeaconNic via;
    long healthySince = Long.MAX_VALUE;
    long movedAt;
    int lateMoves;
    int movesAtStart;
    String atStart = "";

    Watched(BeaconNode node) {
      this.node = node;
    }
  }

  private final SiteNetwork network;
  private final SegmentWorld world;
  private final SiteEvidence evidence;
  private final List<Watched> hosts = new ArrayList<>();
  private final Set<Undecidable> met = EnumSet.noneOf(Undecidable.class);
  private @Nullable SiteFaults faults;
  private long changedAt;

  /// The LAN is split, and the nodes can know on which side the gateway is.
  private boolean sideKnown;

  private long bootedAt = Long.MIN_VALUE / 2;
  private long lossAt = Long.MIN_VALUE / 2;

  SiteOracle(SiteNetwork network) {
    this.network = network;
    this.world = network.world;
    this.evidence = new SiteEvidence(network);
    world.nodes.forEach(node -> hosts.add(new Watched(node)));
  }

  /// The site has settled, and these faults are about to begin.
  void begin(SiteFaults injected) {
    faults = injected;
    world.observer = this::moved;
    changed();
    for (Watched host : hosts) {
      BeaconNode node = host.node;
      host.via = node.via();
      host.healthySince = Math.min(host.healthySince, healthy(node) ? 0 : Long.MAX_VALUE);
      host.movesAtStart = node.changes;
      host.atStart = state(node);
      require(
          node.nics.contains(node.active()), () -> "return: " + node.name + " starts failed over");
    }
  }

  /// The undecidable classes that the site has been in.
  Set<Undecidable> met() {
    return met;
  }

  private boolean active(Kind kind) {
    return faults != null && faults.has(kind);
  }

  private boolean disturbed(BeaconNic nic) {
    return nic.jack.lossPercent > 0 || (faults != null && faults.has(Kind.FLAPPING, nic));
  }

  /// Whether a host's own uplink works, and the host can know it.
  private boolean healthy(BeaconNode node) {
    BeaconNic uplink = node.nics.getFirst();
    return node.running() && evidence.works(uplink) && !disturbed(uplink);
  }

  /// The state of the network has changed.
  void changed() {
    changedAt = world.clock.nanos();
    hosts.forEach(host -> host.lateMoves = 0);
    follow();
  }

  private void follow() {
    long now = world.clock.nanos();
    evidence.update(this::disturbed);
    for (Watched host : hosts) {
      host.healthySince = healthy(host.node) ? Math.min(host.healthySince, now) : Long.MAX_VALUE;
      if (!host.node.running()) {
        host.via = null;
        bootedAt = now;
      }
    }
    if (world.lans.split && !(network.gatewayWorks() && evidence.gatewaySideKnown())) {
      bootedAt = now;
    }
    boolean side = world.lans.split && evidence.gatewaySideKnown();
    changedAt = side && !sideKnown ? now : changedAt;
    sideKnown = side;
    if (active(Kind.LOSS) || active(Kind.FLAPPING)) {
      lossAt = now;
    }
  }

  private void moved() {
    for (Watched host : hosts) {
      BeaconNic from = host.via;
      BeaconNic to = host.node.via();
      host.via = to;
      if (from != null && to != null && !from.equals(to)) {
        host.movedAt = world.clock.nanos();
        checkNoHarm(host, from, to);
        checkNoFlapping(host);
      }
    }
    follow();
  }

  private void checkNoHarm(Watched host, BeaconNic from, BeaconNic to) {
    BeaconNode node = host.node;
    // A port that has only just been mended is not yet known to work.
    if (!from.equals(node.nics.getFirst())
        || world.clock.nanos() - RECOVERY_NANOS < host.healthySince) {
      return;
    }
    if (node.holdsDown(from)) {
      return; // it has failed repeatedly, and was used only because nothing else worked
    }
    if (!network.reachesGateway(node, from) && network.reachesGateway(node, to)) {
      return; // the uplink is cut off from the gateway, so it does not work
    }
    if (world.lans.split && !network.gatewayWorks() && active(Kind.HOSTILE_GUEST)) {
      met.add(Undecidable.IMITATED_GATEWAY);
      require(!healthOk(node), () -> "honesty: " + node.name + " moves without a warning");
      return;
    }
    String move = "no harm: " + node.name + " left its working uplink for " + to.name;
    require(
        !network.reachesGateway(node, from)
            || network.reachesGateway(node, to)
            || !evidence.witnessed(from),
        () -> move + " and lost the gateway");
    for (Jack pc : evidence.knownPcs(from)) {
      require(network.reaches(node, to, pc), () -> move + " and lost a PC");
    }
  }

  /// When nothing changes, a host moves at most once more: back, after its hold time.
  private void checkNoFlapping(Watched host) {
    BeaconNode node = host.node;
    boolean late = world.clock.nanos() - changedAt > (lossy() ? LOSS_NANOS : SLOW_RECOVERY_NANOS);
    host.lateMoves += late ? 1 : 0;
    int allowed = active(Kind.SATURATED) ? 2 : 1;
    require(host.lateMoves <= allowed, () -> "no harm: " + node.name + " flaps");
    int most = FLAPPING_MOVES * network.site.faults().size();
    require(node.changes - host.movesAtStart <= most, () -> "no harm: " + node.name + " flaps");
  }

  private boolean lossy() {
    return world.clock.nanos() - lossAt < LOSS_NANOS;
  }

  /// Probes that have waited in a full queue say nothing about a cable.
  private boolean lossMeasured(BeaconNic nic, long quiet) {
    boolean rare = !evidence.hasPeer(nic) && nic.jack.lossPercent < RARE_LOSS_PERCENT;
    return quiet >= (rare ? RARE_LOSS_NANOS : LOSS_NANOS) && !active(Kind.SATURATED);
  }

  /// Checks recovery and honesty as far as their times are over.
  void check() {
    follow();
    long now = world.clock.nanos();
    long quiet = now - changedAt;
    boolean slow =
        network.site.isolated()
            || evidence.anyApart()
            || changedAt - bootedAt < SLOW_RECOVERY_NANOS;
    long recovery =
        slow || lossy() || active(Kind.SATURATED) ? SLOW_RECOVERY_NANOS : RECOVERY_NANOS;
    if (quiet < recovery || active(Kind.FLAPPING)) {
      return;
    }
    for (Watched host : hosts) {
      if (host.node.running()) {
        checkRecovery(host.node, quiet);
        if (Math.min(quiet, now - host.movedAt) >= HONESTY_NANOS) {
          checkHonesty(host.node, quiet);
        }
      }
    }
  }

  private void checkRecovery(BeaconNode node, long quiet) {
    BeaconNic via = node.via();
    boolean carries = via != null && evidence.carries(node, via);
    if (carries && (via == null || via.jack.lossPercent == 0 || !lossMeasured(via, quiet))) {
      return;
    }
    boolean clean =
        world.nics.stream().anyMatch(nic -> evidence.couldCarry(node, nic) && !disturbed(nic));
    Optional<Undecidable> why = evidence.undecidable(node);
    if (clean && why.isEmpty() && carries && via != null && !evidence.lossDecidable(node, via)) {
      why = Optional.of(Undecidable.LOSS_AT_EITHER_END);
    }
    if (clean) {
      why.ifPresent(met::add);
      require(
          why.isPresent(),
          () -> "recovery: " + node.name + " stays on " + (via == null ? "nothing" : via.name));
    }
  }

  private void checkHonesty(BeaconNode node, long quiet) {
    BeaconNic via = node.via();
    boolean lossy = via != null && via.jack.lossPercent > 0 && lossMeasured(via, quiet);
    if (via == null || !evidence.carries(node, via) || (lossy && evidence.witnessed(via))) {
      require(
          !healthOk(node) || (via != null && evidence.looksWhole(node, via)),
          () -> "honesty: " + node.name + " is healthy without the LAN");
    }
    if (node.plan().bridge() == PlanRule.STANDBY_READY) {
      boolean standby =
          world.nics.stream().anyMatch(nic -> !nic.equals(via) && evidence.carries(node, nic));
      require(
          standby || evidence.unchecked(node),
          () -> "honesty: " + node.name + " is protected without a standby");
    }
  }

  /// Whether the daemon would derive no condition from the plan and the bond.
  static boolean healthOk(BeaconNode node) {
    BondPlan plan = node.plan();
    return plan.findings().isEmpty()
        && (!node.bridge || plan.bridge() == PlanRule.STANDBY_READY)
        && node.nics.stream().allMatch(nic -> nic.jack.carrier)
        && plan.members().values().stream()
            .allMatch(member -> member.finding().kind() == PlanFinding.Kind.NOTE)
        && node.bond().members().stream()
            .allMatch(it -> it.state() == MemberState.UP || it.state() == MemberState.HOLDING);
  }

  private static String state(BeaconNode node) {
    BeaconNic via = node.via();
    return (via != null && node.nics.contains(via) ? "on its own NIC" : "on another NIC")
        + (node.nics.stream().allMatch(node::lends) ? ", lending" : ", not lending")
        + (node.plan().bridge() == PlanRule.STANDBY_READY ? ", protected" : "")
        + (healthOk(node) ? ", healthy" : ", with a warning");
  }

  /// What differs from the start, if anything. With `reselect`, a host may stay on a NIC that
  /// works.
  Optional<String> unreturned() {
    for (Watched host : hosts) {
      BeaconNode node = host.node;
      BeaconNic via = node.via();
      if (network.site.reselect() != Reselect.ALWAYS || isolatedForGood()) {
        if (via == null
            || !evidence.carries(node, via)
            || node.failedOver() == node.lends(node.nics.getFirst())) {
          return Optional.of(node.name + " is " + state(node));
        }
      } else if (!state(node).equals(host.atStart)) {
        return Optional.of(node.name + " is " + state(node) + ", and was " + host.atStart);
      }
    }
    return Optional.empty();
  }

  /// An isolated uplink cannot be confirmed during a failover if the gateway ignores its requests.
  private boolean isolatedForGood() {
    boolean stuck =
        network.site.isolated()
            && world.nodes.stream()
                .anyMatch(
                    node -> node.failedOver() && !evidence.gatewayAnswers(node.nics.getFirst()));
    if (stuck) {
      met.add(Undecidable.ISOLATED_WITHOUT_GATEWAY);
    }
    return stuck;
  }
}
