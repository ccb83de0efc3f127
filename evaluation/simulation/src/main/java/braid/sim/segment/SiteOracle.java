package braid.sim.segment;

import static braid.sim.segment.SegmentWorld.SECOND;
import static braid.sim.segment.SegmentWorld.require;

import braid.sim.segment.SiteFault.Kind;
import braid.ssi.bond.MemberState;
import braid.ssi.bond.Reselect;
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
/// return. Each time counts from the last change of the network. A broken property is an
/// [AssertionError] that begins with its name, and each exemption is counted as an [Excuse].
final class SiteOracle {
  /// A time before all others, which durations can be added to.
  static final long NEVER = Long.MIN_VALUE / 2;

  static final long RECOVERY_NANOS = 3 * SECOND;

  /// Recovery with isolated ports, after a host's boot, or after the gateway's on a split LAN.
  static final long SLOW_RECOVERY_NANOS = 8 * SECOND;

  /// Recovery and honesty with loss.
  static final long LOSS_NANOS = 45 * SECOND;

  /// A NIC without peers sends one probe a second, so it may miss less loss than this for long.
  private static final int RARE_LOSS_PERCENT = 15;

  private static final long HONESTY_NANOS = 10 * SECOND;

  /// Honesty if only the gateway is lost: it is asked every 5 s, and reported after 7 s.
  private static final long GATEWAY_HONESTY_NANOS = 13 * SECOND;

  /// The longest hold time, and the time for which loss is remembered, and some to spare.
  private static final long RETURN_NANOS = 70 * SECOND;

  /// How long a cable that has been lossy twice is not used.
  private static final long RELAPSE_NANOS = 600 * SECOND;

  /// What is known of one host.
  private static final class Watched {
    final BeaconNode node;
    final HarmOracle harm;
    final String atStart;
    @Nullable BeaconNic via;

    /// When its traffic last used a port that flaps.
    long flappedAt = NEVER;

    Watched(BeaconNode node, HarmOracle harm) {
      this.node = node;
      this.harm = harm;
      this.atStart = state(node);
      this.via = node.via();
    }
  }

  private final SiteNetwork network;
  private final SegmentWorld world;
  private final SiteEvidence evidence;
  private final List<Watched> hosts = new ArrayList<>();
  private final Set<Excuse> excuses = EnumSet.noneOf(Excuse.class);
  private long changedAt;

  /// The LAN is split, and the nodes can know on which side the gateway is.
  private boolean sideKnown;

  private long bootedAt = NEVER;
  private long lossAt = NEVER;

  SiteOracle(SiteNetwork network) {
    this.network = network;
    this.world = network.world;
    this.evidence = new SiteEvidence(network);
  }

  /// The site has settled, and its faults are about to begin.
  void begin() {
    for (BeaconNode node : world.nodes) {
      hosts.add(new Watched(node, new HarmOracle(network, evidence, node, excuses)));
      require(
          node.nics.contains(node.active()), () -> "return: " + node.name + " starts failed over");
    }
    world.observer = this::moved;
    changed();
  }

  /// The excuses that the site has needed.
  Set<Excuse> excuses() {
    return excuses;
  }

  /// The state of the network has changed.
  void changed() {
    changedAt = world.clock.nanos();
    hosts.forEach(host -> host.harm.changed());
    follow();
  }

  private void follow() {
    long now = world.clock.nanos();
    evidence.update();
    for (Watched host : hosts) {
      host.harm.follow();
      host.via = host.node.via();
      if (!host.node.running()) {
        bootedAt = now;
      }
      if (host.via != null && host.via.jack.flaps) {
        host.flappedAt = now;
        excuses.add(Excuse.FLAPPING_PORT);
      }
      lossAt = host.node.nics.getFirst().jack.disturbed() ? now : lossAt;
    }
    if (world.lans.split && !(network.gatewayWorks() && evidence.gatewaySideKnown())) {
      bootedAt = now;
    }
    boolean side = world.lans.split && evidence.gatewaySideKnown();
    changedAt = side && !sideKnown ? now : changedAt;
    sideKnown = side;
  }

  /// The time since the last change that concerns a host.
  private long quiet(Watched host) {
    return world.clock.nanos() - Math.max(changedAt, host.flappedAt);
  }

  private void moved() {
    for (Watched host : hosts) {
      BeaconNic from = host.via;
      BeaconNic to = host.node.via();
      host.via = to;
      if (from != null && to != null && !from.equals(to)) {
        boolean late = quiet(host) > (lossy() ? LOSS_NANOS : SLOW_RECOVERY_NANOS);
        host.harm.moved(from, to, late && !to.jack.flaps);
      }
    }
    follow();
  }

  private boolean lossy() {
    return world.clock.nanos() - lossAt < LOSS_NANOS;
  }

  /// Whether a NIC loses frames, and its node must know it by now. Probes that have waited in a
  /// full queue say nothing about a cable.
  private boolean lossMeasured(BeaconNic nic, long quiet) {
    if (nic.jack.lossPercent == 0 || quiet < LOSS_NANOS) {
      return false;
    }
    boolean rare = !evidence.hasPeer(nic) && nic.jack.lossPercent < RARE_LOSS_PERCENT;
    return !excused(Excuse.UNMEASURED_LOSS, rare || network.has(Kind.SATURATED));
  }

  /// Notes an excuse if it applies, and returns `applies`.
  private boolean excused(Excuse excuse, boolean applies) {
    if (applies) {
      excuses.add(excuse);
    }
    return applies;
  }

  /// Checks recovery and honesty as far as their times are over.
  void check() {
    follow();

    boolean slow =
        network.site.isolated()
            || evidence.anyApart()
            || network.has(Kind.EARLY_PORT)
            || changedAt - bootedAt < SLOW_RECOVERY_NANOS;
    long recovery =
        slow || lossy() || network.has(Kind.SATURATED) ? SLOW_RECOVERY_NANOS : RECOVERY_NANOS;
    for (Watched host : hosts) {
      long quiet = quiet(host);
      if (host.node.running() && quiet >= recovery) {
        checkRecovery(host.node, quiet);
        boolean cutOff =
            host.via != null && host.via.jack.works() && evidence.beyondSplit(host.via);
        // A process that stands still answers no status; the next check judges what it says then.
        boolean answers = host.node.stalledUntil <= world.clock.nanos();
        if (answers && quiet >= (cutOff ? GATEWAY_HONESTY_NANOS : HONESTY_NANOS)) {
          checkHonesty(host.node, quiet);
        }
      }
    }
  }

  private void checkRecovery(BeaconNode node, long quiet) {
    BeaconNic via = node.via();
    boolean carries = via != null && evidence.carries(node, via);
    if (via != null && carries && !lossMeasured(via, quiet)) {
      excused(Excuse.UNSEEN_SPLIT, evidence.beyondSplit(via));
      return;
    }
    boolean clean =
        world.nics.stream()
            .anyMatch(nic -> evidence.couldCarry(node, nic) && !nic.jack.disturbed());
    Optional<Excuse> why = evidence.undecidable(node);
    if (clean && why.isEmpty() && carries && via != null && !evidence.lossDecidable(node, via)) {
      why = Optional.of(Excuse.LOSS_AT_EITHER_END);
    }
    if (clean) {
      why.ifPresent(excuses::add);
      require(
          why.isPresent(),
          () -> "recovery: " + node.name + " stays on " + (via == null ? "nothing" : via.name));
    }
  }

  private void checkHonesty(BeaconNode node, long quiet) {
    BeaconNic via = node.via();
    boolean lossy = via != null && lossMeasured(via, quiet);
    if (via == null || !evidence.carries(node, via) || (lossy && evidence.witnessed(via))) {
      require(
          !healthOk(node)
              || excused(Excuse.UNSEEN_SPLIT, via != null && evidence.looksWhole(node, via)),
          () -> "honesty: " + node.name + " is healthy without the LAN");
    }
    if (node.plan().bridge() == PlanRule.STANDBY_READY) {
      boolean standby =
          world.nics.stream().anyMatch(nic -> !nic.equals(via) && evidence.carries(node, nic));
      require(
          standby
              || excused(Excuse.FLAPPING_PORT, world.nics.stream().anyMatch(nic -> nic.jack.flaps))
              || excused(
                  Excuse.UNCHECKED_LENDER,
                  world.nics.stream().anyMatch(nic -> evidence.unchecked(node, nic))),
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

  /// Whether all is as at the start; to be asked after the last fault.
  ///
  /// @throws AssertionError if it is not, and the time for that is over
  boolean returned() {
    boolean mayRelapse = hosts.stream().anyMatch(host -> host.harm.wasDisturbed());
    for (Watched host : hosts) {
      if (!returned(host)) {
        require(
            quiet(host) < RETURN_NANOS
                || excused(
                    Excuse.RELAPSE, mayRelapse && quiet(host) < RETURN_NANOS + RELAPSE_NANOS),
            () ->
                "return: "
                    + host.node.name
                    + " is "
                    + state(host.node)
                    + ", and was "
                    + host.atStart);
        return false;
      }
    }
    return true;
  }

  private boolean returned(Watched host) {
    BeaconNode node = host.node;
    BeaconNic via = node.via();
    if (via == null
        || !evidence.carries(node, via)
        || node.failedOver() == node.lends(node.nics.getFirst())) {
      return false;
    }
    if (network.site.reselect() != Reselect.ALWAYS || state(node).equals(host.atStart)) {
      return true;
    }
    // A bridge that cannot return is missing as a standby of the others.
    return excused(
        Excuse.ISOLATED_WITHOUT_GATEWAY,
        node.failedOver() ? cannotReturn(node) : world.nodes.stream().anyMatch(this::cannotReturn));
  }

  /// An isolated uplink cannot be confirmed during a failover if the gateway ignores its requests.
  private boolean cannotReturn(BeaconNode node) {
    return network.site.isolated()
        && node.failedOver()
        && !evidence.gatewayAnswers(node.nics.getFirst());
  }
}
