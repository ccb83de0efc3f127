package braid.ssi.plan;

import braid.ssi.plan.BondFacts.Use;
import braid.ssi.plan.History.Topic;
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

  /// The same for LAN hosts, which are asked less often. Other NICs also have this time to find
  /// the loss that one NIC reports.
  private static final long HOSTS_NANOS = 3 * SECOND;

  /// Loss that comes back with the traffic is caused by it, as behind a policer. Such a member is
  /// tried again only after this time.
  private static final long RELAPSE_NANOS = 600 * SECOND;

  // What speaks against a member, each more than all below it. Each missing VLAN counts one.
  private static final int ASSUMED = 1 << 8;
  private static final int BLOCKED = 1 << 9;
  private static final int UNCONFIRMED = 1 << 10;
  private static final int OTHER_LAN = 1 << 11;

  private final BondFacts bond;
  private final Gateways gateways;
  private final History.Next history;
  private final List<RankedMember> members = new ArrayList<>();

  /// The members that work and have not just come back.
  private final List<RankedMember> steady = new ArrayList<>();

  private final boolean nothingConfirmed;

  RankRules(BondFacts bond, LanRules lans, Gateways gateways, History.Next history) {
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
    if (bond.use() == Use.ALL) {
      List<RankedMember> judged = members.stream().map(one -> one.with(judge(one))).toList();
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
        bond.use() == Use.ALL && (unanswered(nic) || port.reach() == Reach.SILENT),
        port.mtu() > 0 && port.mtu() < bond.mtu(),
        bond.use() == Use.NONE || port.missingVlans().isEmpty()
            ? List.of()
            : port.missingVlans().stream().filter(bond.vlans()::contains).toList(),
        Rule.NO_OBJECTION);
  }

  /// A NIC that has lost its only witness, or has none, cannot tell at which end the fault is.
  /// Another NIC of its LAN can, by getting answers.
  private boolean unanswered(NicFacts nic) {
    if (!nic.beacons() || !nic.carrier() || !nic.current() || nic.confirmed()) {
      return false;
    }
    boolean byPeer = false;
    boolean byHost = false;
    for (NicFacts other : bond.candidates()) {
      if (other.current() && other.confirmed()) {
        boolean sameGateway = nic.gateway() != 0 && other.gateway() == nic.gateway();
        byPeer |= nic.segment() != 0 && other.segment() == nic.segment();
        byHost |= sameGateway && other.port().gatewayAnswers();
        byHost |= other.former().contains(nic.clusterName());
      }
    }
    long wait = (byPeer ? PEERS_NANOS : HOSTS_NANOS) * Planner.scale(bond.candidates().size());
    return history.lasted(Topic.UNANSWERED, nic.name(), byPeer || byHost, wait);
  }

  private Rule judge(RankedMember member) {
    Rule byLoss = judgeLoss(member);
    Rule rule = judgeReach(member);
    return history.note(Topic.DEMOTED, member.name(), rule != Rule.NO_OBJECTION) ? rule : byLoss;
  }

  private Rule judgeReach(RankedMember member) {
    if (inherited(member)) {
      return Rule.INHERITED_FAILOVER;
    }
    if (member.silent() && hasAlternative(member)) {
      return member.nic().port().reach() == Reach.SILENT ? Rule.SILENT_PORT : Rule.UNANSWERED;
    }
    if (stillSilent(member)) {
      return Rule.STILL_SILENT;
    }
    if (nothingConfirmed && yieldsToGatewayHolder(member)) {
      return Rule.GATEWAY_HOLDER;
    }
    if (member.nic().port().rule() == Rule.GATEWAY_SIDE_LOST
        && any(other -> other.proven() && gateways.reachedBy(other.nic()))) {
      return Rule.CUT_OFF;
    }
    return Rule.NO_OBJECTION;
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

  private boolean hasAlternative(RankedMember silent) {
    // Without a LAN host, a NIC that has lost all peers may be the only one that works.
    boolean sure = silent.nic().port().rule() != Rule.PEERS_LOST;
    for (RankedMember other : history.was(Topic.DEMOTED, silent.name()) ? members : steady) {
      NicFacts nic = other.nic();
      if (other.usable() && !other.silent() && (nic.confirmed() || (sure && nic.segment() != 0))) {
        return true;
      }
    }
    return false;
  }

  /// When the witnesses of the member in use fail too, that is no reason to return to a dead port.
  private boolean stillSilent(RankedMember member) {
    return !member.nic().confirmed()
        && history.wasFor(Topic.DEMOTED, member.name(), HOSTS_NANOS)
        && !member.name().equals(bond.active())
        && any(other -> other.name().equals(bond.active()) && other.usable());
  }

  /// If nobody can tell which port has failed, the guests keep at least their gateway.
  private boolean yieldsToGatewayHolder(RankedMember member) {
    return member.nic().beacons()
        && !gateways.runsBehind(member.nic())
        && any(other -> other.usable() && gateways.runsBehind(other.nic()));
  }

  private Rule judgeLoss(RankedMember member) {
    String name = member.name();
    boolean was = history.was(Topic.LOSSY, name);
    boolean found = history.lasted(Topic.LOSING, name, losesMore(member), HOSTS_NANOS);
    boolean alternative =
        any(other -> !other.name().equals(name) && other.proven() && !losesMore(other));
    boolean continues = was && member.nic().port().loss() != Loss.NONE && alternative;
    boolean lossy = history.note(Topic.LOSSY, name, found || continues);
    boolean returned = history.within(Topic.RETURNED, name, was && !lossy, RELAPSE_NANOS);
    boolean relapsed =
        history.within(Topic.RELAPSED, name, returned && lossy && !was, RELAPSE_NANOS);
    if (lossy) {
      return Rule.LOSSY;
    }
    return relapsed && alternative ? Rule.LOSSY_AGAIN : Rule.NO_OBJECTION;
  }

  /// Whether this member loses probes of a kind of which another member loses none. Beacons alone
  /// cannot tell two NICs apart, because each of them crosses both ports.
  private boolean losesMore(RankedMember member) {
    PortEvidence own = member.nic().port();
    boolean beacons = own.peerLoss() == Loss.LASTING;
    boolean arp = own.hostLoss() == Loss.LASTING && own.peerLoss() != Loss.NONE;
    return (beacons || arp)
        && any(
            other ->
                other.proven()
                    && ((beacons && other.nic().port().peerLoss() == Loss.NONE)
                        || (arp && other.nic().port().hostLoss() == Loss.NONE)));
  }

  /// A bridge's uplink is never used last: what it carries is what the bridge has without Braid.
  private void rankByCapabilities() {
    int least = Integer.MAX_VALUE;
    for (RankedMember member : members) {
      if (member.rule() == Rule.NO_OBJECTION && member.nic().available()) {
        least = Math.min(least, objections(member));
      }
    }
    for (int i = 0; i < members.size(); i++) {
      RankedMember member = members.get(i);
      if (member.rule() == Rule.NO_OBJECTION
          && objections(member) > least
          && !bond.isUplink(member.name())) {
        members.set(i, member.with(Rule.CARRIES_LESS));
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
