package braid.ssi.plan;

import braid.ssi.Fitness;
import braid.ssi.Standing;
import braid.ssi.plan.BondFacts.Use;
import braid.ssi.plan.History.Topic;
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

  /// Two of the intervals in which a gateway that does not answer is asked.
  private static final long GATEWAY_NANOS = Duration.ofSeconds(10).toNanos();

  private final BondFacts bond;
  private final List<RankedMember> members;
  private final Gateways gateways;
  private final History.Next history;
  private final @Nullable RankedMember active;
  private final @Nullable RankedMember uplink;

  StatusRules(BondFacts bond, List<RankedMember> members, Gateways gateways, History.Next history) {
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

  /// The rule of [Rule.Stage#BRIDGE] that applies.
  Rule bridge() {
    BondFacts.Bridge bridge = bond.bridge();
    if (bridge == null) {
      return Rule.NO_STANDBY;
    }
    if (bridge.failedOver()) {
      boolean expired =
          history.lasted(
              Topic.LENDER_UNCONFIRMED, bond.active(), lenderUnconfirmed(), LENDER_NANOS);
      return expired ? Rule.LENDER_UNCONFIRMED : Rule.FAILED_OVER;
    }
    return standby() ? Rule.STANDBY_READY : Rule.NO_STANDBY;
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
    return uplink.standing() == Standing.NORMAL
        && lender.beacons()
        && !(lender.confirmed() && lender.current());
  }

  private boolean standsBy(RankedMember member) {
    NicFacts nic = member.nic();
    Fitness fitness = member.member().fitness();
    // The operator vouches for a NIC that beacons have never been able to check.
    boolean uncheckable =
        nic.segment() == 0
            && (member.lan() == Rule.SAME_NETWORK
                || member.relation() == LanRules.Relation.UNKNOWN);
    boolean reaches = nic.confirmed() ? nic.port().rule() != Rule.GATEWAY_SIDE_LOST : uncheckable;
    return !bond.isUplink(member.name())
        && (fitness == Fitness.UP || fitness == Fitness.HOLDING)
        && member.standing() == Standing.NORMAL
        && member.member().independent()
        && !member.member().check().failed()
        && !member.silent()
        && reaches;
  }

  /// The findings of the rules of [Rule.Stage#HEALTH].
  List<Finding> findings() {
    List<Finding> found = new ArrayList<>(0);
    String unreachable = unreachable();
    String unconfirmed = unconfirmed();
    boolean doubted =
        history.lasted(
            Topic.UNCONFIRMED, "", !unreachable.isEmpty() || !unconfirmed.isEmpty(), ALARM_NANOS);
    if (history.lasted(Topic.UNREACHABLE, "", !unreachable.isEmpty(), ALARM_NANOS)) {
      found.add(
          new Finding(
              Finding.Kind.LAN_UNREACHABLE,
              "does not reach the LAN through any member" + unreachable,
              "Check the switch, the gateway and the cables"));
    } else if (doubted) {
      found.add(
          new Finding(
              Finding.Kind.LAN_UNCONFIRMED,
              "may not reach the LAN" + (unconfirmed.isEmpty() ? unreachable : unconfirmed),
              "Check the cables and switch ports of all hosts. An IPv4 host outside the cluster"
                  + " that answers ARP lets the nodes tell which port has failed"));
    }
    long wait = GATEWAY_NANOS * Planner.scale(bond.candidates().size());
    if (history.lasted(Topic.GATEWAY_SILENT, "", gatewaySilent(), wait)) {
      found.add(
          new Finding(
              Finding.Kind.GATEWAY_SILENT,
              "gets no ARP reply from its gateway, although the LAN answers",
              "Check the gateway and the host's default route"));
    }
    return found;
  }

  /// The cause as the end of a sentence; empty if the rule does not apply.
  private String unreachable() {
    if (bond.use() == Use.CAPABILITIES) {
      boolean targetLost =
          bond.members().stream().anyMatch(BondFacts.Member::connected)
              && bond.members().stream().noneMatch(BondFacts.Member::healthy);
      return targetLost ? ": its target does not answer" : "";
    }
    if (active == null || bond.use() != Use.ALL) {
      return "";
    }
    Rule port = active.nic().port().rule();
    boolean lost = active.silent() ? port != Rule.AWAITING_REPLY : port == Rule.ISOLATED_HOSTS_LOST;
    return lost ? cause(active) : "";
  }

  /// The cause as the end of a sentence; empty if the rule does not apply.
  private String unconfirmed() {
    if (active == null || bond.use() != Use.ALL || !active.nic().beacons()) {
      return "";
    }
    NicFacts nic = active.nic();
    if (nic.confirmed()) {
      return nic.port().rule() == Rule.GATEWAY_SIDE_LOST ? cause(active) : "";
    }
    // The monitor of a cluster's only NIC sends nothing.
    boolean expected =
        members.stream()
            .anyMatch(other -> !other.name().equals(nic.name()) && other.nic().beacons());
    return expected ? cause(active) : "";
  }

  private static String cause(RankedMember member) {
    Rule port = member.nic().port().rule();
    Rule rule = member.silent() && port.reach() != Reach.SILENT ? Rule.UNANSWERED : port;
    return ": " + member.name() + " is in use, and " + rule.reason();
  }

  /// During a failover the uplink asks from a link-local address, which a gateway may ignore.
  private boolean gatewaySilent() {
    if (uplink == null || !bond.isUplink(bond.active())) {
      return false;
    }
    NicFacts nic = uplink.nic();
    return nic.confirmed()
        && nic.gateway() != 0
        && !nic.port().gatewayAnswers()
        && !gateways.inCluster(nic);
  }
}
