package braid.ssi.bond;

import braid.ssi.BondMode;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Elects the active member: the operator's choice as long as it is healthy, otherwise that of
/// [ActiveBackup]. The bond's worker only.
final class Election {
  private final List<Member> members;
  private final MembersInUse inUse;
  private final Aggregation aggregation;
  private @Nullable Member pinned;

  /// @param members     of the bond, as they are at any time
  /// @param inUse        the active member now
  /// @param aggregation the members that may send
  Election(List<Member> members, MembersInUse inUse, Aggregation aggregation) {
    this.members = members;
    this.inUse = inUse;
    this.aggregation = aggregation;
  }

  /// The operator's choice from now on, null for none.
  void pin(@Nullable Member member) {
    pinned = member;
  }

  /// The name of the operator's choice, empty for none.
  String pinned() {
    return pinned == null ? "" : pinned.name();
  }

  /// The operator's choice is not `member` any more.
  void unpin(Member member) {
    pinned = pinned == member ? null : pinned;
  }

  /// The member's fitness; dead if LACP does not let it send.
  Fitness eligible(Member member) {
    return aggregation.distributes(member) ? member.fitness() : Fitness.DEAD;
  }

  /// How many members are in a state.
  int count(MemberState state) {
    int count = 0;
    for (int i = 0; i < members.size(); i++) {
      count += members.get(i).state() == state ? 1 : 0;
    }
    return count;
  }

  /// Into how many parts the traffic is divided for the trial of a member that is held down. All
  /// trials together are never more than the traffic.
  int sharers(BondMode mode) {
    return count(MemberState.HOLDING) + (mode.balances() ? count(MemberState.UP) : 0);
  }

  /// The member that is to be active, null when none can be. A choice that is not healthy is
  /// forgotten.
  @Nullable Member winner(BondConfig.Choice choice) {
    if (pinned != null && eligible(pinned).healthy()) {
      return pinned;
    }
    pinned = null;
    List<ActiveBackup.Candidate> candidates = new ArrayList<>(members.size());
    for (Member member : members) {
      boolean primary = member.name().equals(choice.primary());
      long rank = primary ? Long.MAX_VALUE : member.config().rank();
      int speed = member.port().link().speedMbps();
      candidates.add(new ActiveBackup.Candidate(eligible(member), rank, speed));
    }
    Member active = inUse.activeOrNull();
    int current = active == null ? ActiveBackup.NONE : members.indexOf(active);
    int index = ActiveBackup.choose(candidates, current, choice.reselect());
    return index == ActiveBackup.NONE ? null : members.get(index);
  }
}
