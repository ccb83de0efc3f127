package braid.ssi.plan;

import braid.ssi.bond.Fitness;
import braid.ssi.bond.LanRank;
import braid.ssi.plan.BondFacts.Use;
import braid.ssi.plan.PlanHistory.Topic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decides the state of a protected bridge, and what `status` reports about a bond as a whole.
final class StatusRules {
  /// Enough for a step of a drill, and for the first beacons of a new NIC.
  private static final long LENDER_NANOS = Duration.ofMillis(900).toNanos();

  /// Longer than any failover takes, so that one raises no alarm.
  private static final long ALARM_NANOS = Duration.ofSeconds(4).toNanos();

  /// Longer than the interval in which a gateway that does not answer is asked.
  private static final long GATEWAY_NANOS = Duration.ofSeconds(7).toNanos();

  private final BondFacts bond;
  private final List<RankedMember> members;
  private final LanRules lans;
  private final Gateways gateways;
  private final PlanHistory.Next history;
  private final @Nullable RankedMember active;
  private final @Nullable RankedMember uplink;

  StatusRules(
      BondFacts bond,
      List<RankedMember> members,
      LanRules lans,
      Gateways gateways,
      PlanHistory.Next history) {
    this.lans = lans;
    this.bond = bond;
    this.members = members;
    this.gateways = gateways;
    this.history = history;
    BondFacts.Bridge bridge = bond.bridge();
    this.active = find(members, bond.active());
    this.uplink = bridge == null ? null : find(members, bridge.uplink());
  }

  private static @Nullable RankedMember find(List<RankedMember> members, String name) {
    for (RankedMember member : members) {
      if (member.name().equals(name)) {
        return member;
      }
    }
    return null;
  }

  /// The rule of [PlanRule.Stage#BRIDGE] that applies.
  PlanRule bridge() {
    BondFacts.Bridge bridge = bond.bridge();
    if (bridge == null) {
      return PlanRule.NO_STANDBY;
    }
    if (bridge.failedOver()) {
      boolean expired =
          history.lasted(
              Topic.LENDER_UNCONFIRMED, bond.active(), lenderUnconfirmed(), LENDER_NANOS);
      return expired ? PlanRule.LENDER_UNCONFIRMED : PlanRule.FAILED_OVER;
    }
    return standby() ? PlanRule.STANDBY_READY : PlanRule.NO_STANDBY;
  }

  /// Whether another member than a bridge's uplink would carry its traffic.
  boolean standby() {
    return uplink != null && members.stream().anyMatch(this::standsBy);
  }

  /// A manual choice, a hold time or `reselect` would keep the bridge on a NIC that may be silent.
  private boolean lenderUnconfirmed() {
    if (uplink == null || active == null || !uplink.nic().confirmed()) {
      return false;
    }
    NicFacts lender = active.nic();
    return uplink.standing() == LanRank.NORMAL
        && lender.beacons()
        && !(lender.confirmed() && lender.current());
  }

  private boolean standsBy(RankedMember member) {
    NicFacts nic = member.nic();
    Fitness fitness = member.member().fitness();
    boolean reaches = nic.confirmed() ? !lacksGateway(nic) : vouchedFor(member);
    return !bond.isUplink(member.name())
        && (fitness == Fitness.UP || fitness == Fitness.HOLDING)
        && member.standing() == LanRank.NORMAL
        && member.member().independent()
        && !member.member().check().failed()
        && !member.silent()
        && reaches;
  }

  private boolean lacksGateway(NicFacts nic) {
    boolean isolated = nic.segment() == 0 && bond.use() == Use.ALL;
    return nic.port().rule() == PlanRule.GATEWAY_SIDE_LOST
        || (isolated
            && uplink != null
            && uplink.nic().port().gatewayAnswers()
            && nic.gateway() == uplink.nic().gateway()
            && !nic.port().gatewayAnswers());
  }

  /// Whether the operator has chosen a NIC that beacons have never been able to check.
  private boolean vouchedFor(RankedMember member) {
    NicFacts nic = member.nic();
    if (bond.use() != Use.ALL) {
      return nic.segment() == 0;
    }
    boolean chosen =
        switch (member.lan()) {
          case SAME_NETWORK, NO_BEACONS -> true;
          case NOT_COMPARED -> !lans.admitted().contains(nic.name());
          default -> false;
        };
    return chosen && nic.segment() == 0 && nic.port().rule() == PlanRule.NO_WITNESS;
  }

  /// The findings of the rules of [PlanRule.Stage#HEALTH].
  List<PlanFinding> findings() {
    List<PlanFinding> found = new ArrayList<>(0);
    String unreachable = unreachable();
    String unconfirmed = unconfirmed();
    boolean doubted =
        history.lasted(
            Topic.UNCONFIRMED, "", !unreachable.isEmpty() || !unconfirmed.isEmpty(), ALARM_NANOS);
    if (history.lasted(Topic.UNREACHABLE, "", !unreachable.isEmpty(), ALARM_NANOS)) {
      found.add(
          new PlanFinding(
              PlanFinding.Kind.LAN_UNREACHABLE,
              "does not reach the LAN through any member" + unreachable,
              "Check the switch, the gateway and the cables"));
    } else if (doubted) {
      found.add(
          new PlanFinding(
              PlanFinding.Kind.LAN_UNCONFIRMED,
              "may not reach the LAN" + (unconfirmed.isEmpty() ? unreachable : unconfirmed),
              "Check the cables and switch ports of all hosts. An IPv4 host outside the cluster"
                  + " that answers ARP lets the nodes tell which port has failed"));
    }
    long wait = GATEWAY_NANOS * Planner.scale(bond.candidates().size());
    if (history.lasted(Topic.GATEWAY_SILENT, "", gatewaySilent(), wait)) {
      found.add(
          new PlanFinding(
              PlanFinding.Kind.GATEWAY_SILENT,
              "gets no ARP reply from its gateway, although the LAN answers",
              "Check the gateway and the host's default route"));
    }
    List<String> excluded = lans.excluded();
    if (history.lasted(Topic.EXCLUDED, "", !excluded.isEmpty(), ALARM_NANOS)) {
      found.add(
          new PlanFinding(
              PlanFinding.Kind.MEMBER_UNCONFIRMED,
              "does not use %s%s: it has another gateway than %s, and they exchange no beacons"
                  .formatted(
                      excluded.getFirst(),
                      excluded.size() == 1 ? "" : " (and " + (excluded.size() - 1) + " more)",
                      lans.referenceName()),
              "Give both NICs one 'network' if they are on one LAN, and different ones if not"));
    }
    return found;
  }

  /// The cause as the end of a sentence; empty if the rule does not apply.
  private String unreachable() {
    if (bond.use() == Use.CAPABILITIES || bond.use() == Use.EARLY) {
      boolean targetLost =
          bond.members().stream().anyMatch(BondFacts.Member::connected)
              && bond.members().stream().noneMatch(BondFacts.Member::healthy);
      return targetLost ? ": its target does not answer" : "";
    }
    if (active == null || bond.use() != Use.ALL) {
      return "";
    }
    if (active.member().check().outcome() == StandbyCheck.Outcome.BLOCKED) {
      return ": " + active.name() + " is in use, and passed no IP packets in its last check";
    }
    PlanRule port = active.nic().port().rule();
    boolean lost =
        active.silent() ? port != PlanRule.AWAITING_REPLY : port == PlanRule.ISOLATED_HOSTS_LOST;
    return lost ? cause(active) : "";
  }

  /// The cause as the end of a sentence; empty if the rule does not apply.
  private String unconfirmed() {
    if (active == null || bond.use() != Use.ALL || !active.nic().beacons()) {
      return "";
    }
    NicFacts nic = active.nic();
    if (nic.confirmed()) {
      return nic.port().rule() == PlanRule.GATEWAY_SIDE_LOST ? cause(active) : "";
    }
    // The monitor of a cluster's only NIC sends nothing.
    boolean expected =
        members.stream()
            .anyMatch(other -> !other.name().equals(nic.name()) && other.nic().beacons());
    return expected ? cause(active) : "";
  }

  private static String cause(RankedMember member) {
    PlanRule port = member.nic().port().rule();
    PlanRule rule = member.silent() && port.reach() != Reach.SILENT ? PlanRule.UNANSWERED : port;
    return ": " + member.name() + " is in use, and " + rule.reason();
  }

  /// During a failover the uplink asks from a link-local address, which a gateway may ignore.
  private boolean gatewaySilent() {
    if (active == null
        || bond.use() != Use.ALL
        || (uplink != null && !bond.isUplink(bond.active()))) {
      return false;
    }
    NicFacts nic = active.nic();
    return nic.confirmed()
        && nic.gateway() != 0
        && !nic.port().gatewayAnswers()
        && !gateways.inCluster(nic);
  }
}
