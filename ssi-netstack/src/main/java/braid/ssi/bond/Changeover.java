package braid.ssi.bond;

import braid.port.Counter;
import braid.ssi.BondMode;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Applies the choice of a bond's members. After a change, other members send the frames of dead
/// ones, and the network and the listener are notified.
///
/// **Old frames.** A member that failed may still send what it had when it is back: TCP delivers it
/// after a cut of the fabric, a node after it hung. From those frames the switches learn that the
/// hosts are there, and a host that only receives would never correct them. So the hosts are
/// announced again when such a member is healthy.
///
/// **Thread**: the bond's.
final class Changeover {
  private final List<Member> members;
  private final MembersInUse inUse;
  private final Election election;
  private final BondSender sender;
  private final BondReceiver receiver;
  private final BondStations stations;
  private final Counter switches;
  private final BondListener listener;

  /// Members that carried traffic until this choice.
  private final List<Member> left = new ArrayList<>();

  Changeover(
      List<Member> members,
      MembersInUse inUse,
      Election election,
      Forwarder forwarder,
      BondStations stations,
      Counter switches,
      BondListener listener) {
    this.members = members;
    this.inUse = inUse;
    this.election = election;
    this.sender = forwarder.sender();
    this.receiver = forwarder.receiver();
    this.stations = stations;
    this.switches = switches;
    this.listener = listener;
  }

  /// A member that carried traffic was taken out; [#choose] follows.
  void left(Member member) {
    left.add(member);
  }

  /// Chooses the active member and the members in use again, and applies a change.
  ///
  /// @param otherwise the reason if the member concerned has not failed
  void choose(BondConfig config, long now, Reason otherwise) {
    Member old = inUse.activeOrNull();
    Member next = election.winner(config.choice());
    Fitness best = next == null ? Fitness.DEAD : next.fitness();
    for (Member member : members) {
      best = election.eligible(member).compareTo(best) < 0 ? member.fitness() : best;
    }
    for (Member member : members) {
      boolean spreads = config.mode().balances() && election.eligible(member) == best;
      boolean use = member == next || (spreads && best != Fitness.DEAD);
      if (member.inUse() && !use) {
        left.add(member);
      }
      member.inUse(use);
    }
    boolean changed = inUse.set(members, next);
    inUse.speeds(config.mode() == BondMode.BROADCAST);
    if (changed || next != old) {
      settle(config, old, next, otherwise, now);
    } else if (next != null) {
      leftBehind(now);
    }
    left.clear();
    if (oldFramesLeft()) {
      receiver.changed(now);
      stations.announce(now);
    }
  }

  /// A member that failed with frames of the hosts is back.
  private boolean oldFramesLeft() {
    boolean any = false;
    for (Member member : members) {
      any |= member.recovered();
    }
    return any;
  }

  /// Moves the frames of dead members, and notifies the network and the listener.
  private void settle(
      BondConfig config, @Nullable Member old, @Nullable Member next, Reason otherwise, long now) {
    receiver.changed(now);
    sender.changed(now);
    ResendCount all = new ResendCount();
    for (Member member : left) {
      ResendCount count =
          next == null || member.healthy() ? new ResendCount() : sender.resend(member, now);
      all.add(count);
      if (config.mode().balances()) {
        boolean failed = member.failed(otherwise);
        listener.memberLeft(
            new MemberLeft(
                member.name(),
                failed ? member.lastReason() : otherwise,
                failed ? member.lastSilence() : 0,
                count.resent,
                count.dropped));
      }
    }
    if (next != null) {
      all.add(leftBehind(now));
      if (next != old || !left.isEmpty()) {
        stations.announce(now);
      }
    }
    if (next != old) {
      switches.add(1);
      listener.activeChanged(ActiveChange.of(old, next, otherwise, all));
    }
  }

  /// Sends again what members still hold that failed after the traffic had gone elsewhere.
  private ResendCount leftBehind(long now) {
    ResendCount all = new ResendCount();
    for (Member member : members) {
      if (!member.inUse() && !member.healthy()) {
        all.add(sender.resend(member, now));
      }
    }
    return all;
  }
}
