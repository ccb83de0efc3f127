package braid.ssi.plan;

import braid.ssi.plan.PlanHistory.Topic;
import java.time.Duration;
import java.util.List;

/// Decides whether a bond leaves a member because it loses frames.
final class LossRules {
  /// The other NICs have this time to find the loss that one NIC reports.
  private static final long COMPARE_NANOS = Duration.ofSeconds(3).toNanos();

  /// Loss that comes back with the traffic is caused by it, as behind a policer. Such a member is
  /// tried again only after this time.
  private static final long RELAPSE_NANOS = Duration.ofMinutes(10).toNanos();

  private final List<RankedMember> members;
  private final PlanHistory.Next history;

  LossRules(List<RankedMember> members, PlanHistory.Next history) {
    this.members = members;
    this.history = history;
  }

  /// The rule about loss that applies to a member, or [PlanRule#NO_OBJECTION].
  PlanRule judge(RankedMember member) {
    String name = member.name();
    boolean was = history.was(Topic.LOSSY, name);
    // ARP requests are few, so the first one may be lost long after the comparison has ended.
    boolean found =
        history.lasted(Topic.LOSING, name, losesMore(member), COMPARE_NANOS) && !cleared(member);
    boolean alternative =
        members.stream()
            .filter(other -> !other.name().equals(name) && other.proven())
            .anyMatch(other -> !losesMore(other) || cleared(other));
    boolean clean = member.nic().port().loss() == Loss.NONE;
    boolean continues = was && !clean && alternative;
    boolean lossy = history.note(Topic.LOSSY, name, found || continues);
    // A member that is used only for want of another has not recovered, so it cannot relapse.
    boolean returned = history.within(Topic.RETURNED, name, was && !lossy && clean, RELAPSE_NANOS);
    boolean relapsed =
        history.within(Topic.RELAPSED, name, returned && lossy && !was, RELAPSE_NANOS);
    if (lossy) {
      return PlanRule.LOSSY;
    }
    return relapsed && alternative ? PlanRule.LOSSY_AGAIN : PlanRule.NO_OBJECTION;
  }

  /// Whether this member loses probes of a kind of which another member loses none. Beacons alone
  /// cannot tell two NICs apart, because each of them crosses both ports.
  private boolean losesMore(RankedMember member) {
    PortEvidence own = member.nic().port();
    boolean beacons = own.peerLoss() == Loss.LASTING;
    boolean arp = own.hostLoss() == Loss.LASTING;
    return (beacons || arp)
        && members.stream()
            .anyMatch(other ->
                other.proven()
                    && ((beacons && other.nic().port().peerLoss() == Loss.NONE)
                        || (arp && other.nic().port().hostLoss() == Loss.NONE)));
  }

  /// Whether probes of one kind cross this member's cable without loss.
  private static boolean cleared(RankedMember member) {
    PortEvidence own = member.nic().port();
    return own.peerLoss() == Loss.NONE || own.hostLoss() == Loss.NONE;
  }
}
