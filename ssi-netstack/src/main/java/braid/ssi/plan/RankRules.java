package braid.ssi.plan;

import braid.ssi.plan.BondFacts.Use;
import braid.ssi.plan.PlanHistory.Topic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/// Ranks the members of a bond. A member is demoted only in favour of a better one, so missing
/// evidence moves no traffic.
final class RankRules {
  private static final long SECOND = Duration.ofSeconds(1).toNanos();

  /// Longer than spanning tree blocks a port.
  private static final long INHERITED_NANOS = 60 * SECOND;

  /// When a switch comes back, its ports get their first answers up to this time apart. The pause
  /// also keeps two bridges from borrowing from each other again and again.
  private static final long RETURN_NANOS = SECOND;

  /// After this time, every NIC that a fault concerns has published its verdict on its peers.
  private static final long PEERS_NANOS = 3 * SECOND / 2;

  /// The same for LAN hosts, which are asked less often.
  private static final long HOSTS_NANOS = 3 * SECOND;

  /// A gateway that has been away is asked only every 5 s, so NICs find it up to that time apart.
  private static final long GATEWAY_NANOS = 11 * SECOND / 2;

  /// A target with the default intervals has found a silent port after this time.
  private static final long TARGET_NANOS = 2 * SECOND;

  // What speaks against a member, each more than all below it. Each missing VLAN counts one.
  private static final int ASSUMED = 1 << 8;
  private static final int BLOCKED = 1 << 9;
  private static final int UNCONFIRMED = 1 << 10;
  private static final int OTHER_LAN = 1 << 11;

  private final BondFacts bond;
  private final Gateways gateways;
  private final PlanHistory.Next history;
  private final List<RankedMember> members = new ArrayList<>();

  /// The members that work and have not just come back.
  private final List<RankedMember> steady = new ArrayList<>();

  private final boolean nothingConfirmed;

  RankRules(BondFacts bond, LanRules lans, Gateways gateways, PlanHistory.Next history) {
    this.bond = bond;
    this.gateways = gateways;
    this.history = history;
    Map<String, NicFacts> nics = new HashMap<>();
    bond.candidates().forEach(nic -> nics.put(nic.name(), nic));
    for (BondFacts.Member member : bond.members()) {
      NicFacts nic = nics.get(member.name());
      if (nic != null) {
        RankedMember found = examine(member, nic, lans);
        members.add(found);
        boolean out = found.silent() || !nic.available() || !member.connected();
        if (!history.within(Topic.OUT, nic.name(), out, RETURN_NANOS)) {
          steady.add(found);
        }
      }
    }
    boolean none = !any(member -> member.usable() && member.nic().confirmed());
    this.nothingConfirmed = history.lasted(Topic.NOTHING_CONFIRMED, "", none, PEERS_NANOS);
    if (bond.use() == Use.ALL || bond.use() == Use.EARLY) {
      List<RankedMember> judged =
          members.stream()
              .map(one -> one.with(bond.use() == Use.ALL ? judge(one) : judgeEarly(one)))
              .toList();
      members.clear();
      members.addAll(judged);
    }
    if (bond.use() != Use.NONE) {
      rankByCapabilities();
    }
  }

  /// The members that are NICs of the cluster, with their ranks.
  List<RankedMember> members() {
    return members;
  }

  private boolean any(Predicate<RankedMember> test) {
    for (RankedMember member : members) {
      if (test.test(member)) {
        return true;
      }
    }
    return false;
  }

  private RankedMember examine(BondFacts.Member member, NicFacts nic, LanRules lans) {
    PortEvidence port = nic.port();
    return new RankedMember(
        member,
        nic,
        lans.rule(nic),
        lans.relation(nic),
        bond.use() == Use.ALL
            && (unanswered(nic, lans.gateway(nic)) || port.reach() == Reach.SILENT),
        port.mtu() > 0 && port.mtu() < bond.mtu(),
        bond.use() == Use.NONE || port.missingVlans().isEmpty()
            ? List.of()
            : port.missingVlans().stream().filter(bond.vlans()::contains).toList(),
        PlanRule.NO_OBJECTION);
  }

  /// A NIC that has lost its only witness, or has none, cannot tell at which end the fault is.
  /// Another NIC of its LAN can, by getting answers.
  private boolean unanswered(NicFacts nic, int gateway) {
    // On a switch that is cut off, a peer that flaps must not restart the wait again and again.
    boolean doubted =
        nic.port().rule() == PlanRule.CHECKING && history.was(Topic.UNANSWERED, nic.name());
    if (!nic.beacons() || !nic.carrier() || !nic.current() || (nic.confirmed() && !doubted)) {
      return false;
    }
    boolean byPeer = false;
    boolean byHost = false;
    for (NicFacts other : bond.candidates()) {
      if (other.current() && other.confirmed() && !other.name().equals(nic.name())) {
        boolean sameGateway = gateway != 0 && other.gateway() == gateway;
        byPeer |= nic.segment() != 0 && other.segment() == nic.segment();
        byHost |= sameGateway && other.port().gatewayAnswers();
        byHost |= rememberedIn(other.segment(), nic);
      }
    }
    long wait = (byPeer ? PEERS_NANOS : HOSTS_NANOS) * Planner.scale(bond.candidates().size());
    return history.lasted(Topic.UNANSWERED, nic.name(), byPeer || byHost, wait) && !doubted;
  }

  /// Whether a NIC of this segment, working or not, remembers `nic` on its LAN.
  private boolean rememberedIn(int segment, NicFacts nic) {
    return bond.candidates().stream()
        .anyMatch(
            other -> other.segment() == segment && other.former().contains(nic.clusterName()));
  }

  /// The traffic moves only to a member that the target answers, and the target has the last word.
  private PlanRule judgeEarly(RankedMember member) {
    PlanRule port = member.nic().port().rule();
    boolean lost = port == PlanRule.HOSTS_LOST || port == PlanRule.PEERS_LOST;
    boolean targetDecides = history.lasted(Topic.NO_ANSWER, member.name(), lost, TARGET_NANOS);
    boolean alternative =
        steady.stream().anyMatch(other -> other.nic().confirmed() && other.member().healthy());
    return lost && alternative && !targetDecides ? PlanRule.BEFORE_TARGET : PlanRule.NO_OBJECTION;
  }

  private PlanRule judge(RankedMember member) {
    PlanRule byLoss = new LossRules(members, history).judge(member);
    PlanRule rule = judgeReach(member);
    return history.note(Topic.DEMOTED, member.name(), rule != PlanRule.NO_OBJECTION)
        ? rule
        : byLoss;
  }

  private PlanRule judgeReach(RankedMember member) {
    boolean isolatedFromGateway = isolatedFromGateway(member);
    boolean lasting =
        history.lasted(Topic.NO_ANSWER, member.name(), !member.nic().confirmed(), HOSTS_NANOS);
    if (inherited(member)) {
      return PlanRule.INHERITED_FAILOVER;
    }
    if (member.silent() && hasAlternative(member, lasting)) {
      return member.nic().port().reach() == Reach.SILENT
          ? PlanRule.SILENT_PORT
          : PlanRule.UNANSWERED;
    }
    boolean doubted =
        member.nic().port().rule() == PlanRule.CHECKING
            || (!member.nic().confirmed() && activeProven());
    if ((lasting || doubted) && stillLeft(member)) {
      return PlanRule.STILL_SILENT;
    }
    if (nothingConfirmed && yieldsToGatewayHolder(member)) {
      return PlanRule.GATEWAY_HOLDER;
    }
    if (member.nic().port().rule() == PlanRule.GATEWAY_SIDE_LOST && hasWayToGateway(member)) {
      return PlanRule.CUT_OFF;
    }
    return isolatedFromGateway ? PlanRule.ISOLATED_CUT_OFF : PlanRule.NO_OBJECTION;
  }

  private boolean activeProven() {
    return any(other -> other.proven() && other.name().equals(bond.active()));
  }

  /// A bond that has left a member for this reason stays away while its lender misses a few replies
  /// of the gateway.
  private boolean hasWayToGateway(RankedMember cutOff) {
    if (history.was(Topic.DEMOTED, cutOff.name()) && activeProven()) {
      return true;
    }
    return any(other -> other.nic().confirmed() && gateways.reachedBy(other.nic()))
        && any(other -> other.proven() && other.nic().port().rule() == PlanRule.ANSWERED);
  }

  /// An isolated port has no peers that could show where the gateway is, so only its own replies
  /// count. A gateway may ignore the uplink of a bridge that borrows, which then is no new
  /// evidence.
  private boolean isolatedFromGateway(RankedMember member) {
    NicFacts nic = member.nic();
    boolean isolated = nic.segment() == 0 && nic.gateway() != 0;
    boolean answers = nic.port().gatewayAnswers();
    // A node that has just started has no history of the NICs of other nodes.
    boolean told = nic.name().equals(nic.clusterName()) && nic.port().gatewayMac() != 0;
    boolean answeredOnce =
        history.note(
            Topic.HAD_GATEWAY,
            nic.name(),
            isolated && (answers || told || history.was(Topic.HAD_GATEWAY, nic.name())));
    boolean asksAsHost = nic.available() && !bond.borrowsInsteadOf(nic.name());
    boolean lost =
        answeredOnce
            && !answers
            && (history.wasFor(Topic.LOST_GATEWAY, nic.name(), GATEWAY_NANOS)
                || (asksAsHost && nic.confirmed()))
            && any(other ->
                other.proven()
                    && other.nic().gateway() == nic.gateway()
                    && other.nic().port().gatewayAnswers());
    return history.lasted(
        Topic.LOST_GATEWAY,
        nic.name(),
        lost,
        GATEWAY_NANOS * Planner.scale(bond.candidates().size()));
  }

  /// A process that has just taken over has no evidence yet, and trusts its predecessor's.
  private boolean inherited(RankedMember member) {
    BondFacts.Bridge bridge = bond.bridge();
    if (bridge == null || !bridge.inherited() || !bond.isUplink(member.name())) {
      return false;
    }
    boolean first = !history.was(Topic.TAKEN_OVER, "");
    boolean over = history.lasted(Topic.TAKEN_OVER, "", true, INHERITED_NANOS);
    boolean open = first || history.was(Topic.INHERITED, "");
    return history.note(Topic.INHERITED, "", open && !over && !member.nic().confirmed());
  }

  /// @param lasting it has had no answer for some time. Only then is a member that passes no IP
  ///     packets an alternative, because a bond returns from such a member without its hold time
  private boolean hasAlternative(RankedMember silent, boolean lasting) {
    // Without a LAN host, a NIC that has lost all peers may be the only one that works.
    boolean sure = silent.nic().port().rule() != PlanRule.PEERS_LOST;
    for (RankedMember other : history.was(Topic.DEMOTED, silent.name()) ? members : steady) {
      NicFacts nic = other.nic();
      boolean passes = lasting || other.member().check().outcome() != StandbyCheck.Outcome.BLOCKED;
      if (passes
          && other.usable()
          && !other.silent()
          && (nic.confirmed() || (sure && nic.segment() != 0))) {
        return true;
      }
    }
    return false;
  }

  /// When the witnesses of the member in use fail too, that is no reason to return to a dead port.
  private boolean stillLeft(RankedMember member) {
    return (history.was(Topic.DEMOTED, member.name()) || history.was(Topic.LOSSY, member.name()))
        && !member.name().equals(bond.active())
        && any(other -> other.name().equals(bond.active()) && other.usable());
  }

  /// If nobody can tell which port has failed, the guests keep at least their gateway.
  private boolean yieldsToGatewayHolder(RankedMember member) {
    return member.nic().beacons()
        && !gateways.runsBehind(member.nic())
        && any(other -> other.usable() && gateways.runsBehind(other.nic()));
  }

  /// A bridge's uplink is never used last: what it carries is what the bridge has without Braid.
  private void rankByCapabilities() {
    int least = Integer.MAX_VALUE;
    for (RankedMember member : members) {
      if (member.rule() == PlanRule.NO_OBJECTION && member.nic().available()) {
        least = Math.min(least, objections(member));
      }
    }
    for (int i = 0; i < members.size(); i++) {
      RankedMember member = members.get(i);
      if (member.rule() == PlanRule.NO_OBJECTION
          && objections(member) > least
          && !bond.isUplink(member.name())) {
        members.set(i, member.with(PlanRule.CARRIES_LESS));
      }
    }
  }

  private static int objections(RankedMember member) {
    int lan =
        switch (member.relation()) {
          case SAME, UNKNOWN -> 0;
          case ASSUMED -> ASSUMED;
          case UNCONFIRMED -> UNCONFIRMED;
          case OTHER -> OTHER_LAN;
        };
    int check =
        switch (member.member().check().outcome()) {
          case UNKNOWN, PASSED -> 0;
          case LIMITED -> 1;
          case BLOCKED -> BLOCKED;
        };
    return lan + check + (member.small() ? 1 : 0) + member.missingVlans().size();
  }
}
