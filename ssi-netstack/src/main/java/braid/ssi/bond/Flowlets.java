package braid.ssi.bond;

import braid.port.Frame;
import braid.port.flow.FlowKey;
import org.jspecify.annotations.Nullable;

/// Places each flow on the least loaded member, and moves it only in a gap.
///
/// **Theory of operation.** A flow may change its member only in a gap that is longer than the
/// difference in delay between the paths: so no frame can overtake an earlier one. A gap counts
/// only when the member's device has completed the flow's frames, because a device that hangs may
/// hold them for longer. So the first choice matters most. It goes by the number of flows that are
/// bulk or may become bulk ([Load]) first, and by the present bytes second: when four flows begin
/// together on three members, no member gets two while another has none.
///
/// **Weight.** A member's flows count in proportion to its speed: with members of 1 Gbit/s and 100
/// Mbit/s, the slower gets one flow for every ten of the faster.
///
/// **Near ones first.** New flows go to a member of this node until all of these are full. A member
/// is full when it has a bulk flow, is used above the configured share of its speed, or has no
/// room. When the near ones are full all members count alike, so that greedy flows spread over all;
/// a flow in a gap comes back when a near one is free again. So a few small flows stay near, and a
/// second bulk flow goes to a remote member rather than share a near one.
///
/// **A flow's own load** is not counted against its current member, neither as a flow nor as use.
/// Otherwise a flow that is alone on a full member would move in beside a flow that is just
/// recovering, because that member looks less loaded; in the end two members would have two flows
/// each, without gaps, and the third none.
///
/// **New flows** are judged by a guess at first: a new TCP flow, and one that begins to send large
/// frames, may become bulk and counts as a whole flow; any other counts as a sixteenth. A flow that
/// ends (FIN, RST) no longer counts, so short connections one after the other all stay near.
///
/// **Full members.** A flow that must not move keeps its member even without room; the port drops
/// and counts. One that may move avoids it.
final class Flowlets implements Steering {
  private static final int MAYBE_BULK = Load.BULK_BYTES;
  private static final int SMALL = Load.BULK_BYTES / 16;

  /// Frames of at least so many bytes are large: full ones, and the first of QUIC.
  private static final int LARGE_FRAME = 1_000;

  /// A change must gain at least this part of a flow.
  private static final double GAIN = 0.5;

  /// Loads that differ by less count as equal.
  private static final double ALIKE = 0.05;

  private static final int FIN = 1;
  private static final int RST = 4;

  private final FlowTable flows = new FlowTable();
  private final @Nullable Member[] bySlot = new @Nullable Member[BondLimits.MEMBERS];
  private final FlowKey key = new FlowKey();
  private final boolean nearFirst;
  private BondConfig.Balance config;

  /// @param nearFirst members of this node are preferred if so configured
  Flowlets(BondConfig.Balance config, boolean nearFirst) {
    this.config = config;
    this.nearFirst = nearFirst;
  }

  @Override
  public boolean reconfigure(BondConfig.Balance next) {
    config = next;
    return true;
  }

  @Override
  public void left(Member member) {
    flows.forget(member.slot());
    bySlot[member.slot()] = null;
  }

  @Override
  public Member pick(Frame frame, MembersInUse inUse, long now) {
    int place = FlowTable.place(key.of(frame));
    long period = Load.period(now);
    Member member = member(place);
    if (member == null || leaves(place, member, now)) {
      member = move(place, member, inUse, presumption(member == null, frame), now);
    }
    flows.seen(place, now);
    flows.sent(place, member.out().sent() + 1);
    count(place, member, frame.length(), period, now);
    if ((key.tcpFlags() & (FIN | RST)) != 0) {
      unplace(place, member, period, now);
    }
    return member;
  }

  @Override
  public Pick ask(Frame frame, MembersInUse inUse, long now) {
    int place = FlowTable.place(key.of(frame));
    Member member = member(place);
    if (member != null && !leaves(place, member, now)) {
      return new Pick(member, SendingRule.FLOW_STAYS);
    }
    return new Pick(
        best(place, member, inUse, now),
        member == null ? SendingRule.FLOW_BEGINS : SendingRule.FLOW_MOVES);
  }

  /// The member that a flow is on, null when it is new.
  private @Nullable Member member(int place) {
    int slot = flows.slot(place);
    return slot == FlowTable.NONE ? null : bySlot[slot];
  }

  /// A flow may leave its member, or must.
  private boolean leaves(int place, Member member, long now) {
    return !member.keepsFlows(now) || gap(place, member, now);
  }

  /// The flow was silent for long enough, and the member's device has completed its frames.
  private boolean gap(int place, Member member, long now) {
    return now - flows.seen(place) > config.flowletGapNanos()
        && member.out().completed(flows.sent(place));
  }

  private int presumption(boolean first, Frame frame) {
    boolean bulk = (first && key.tcp()) || frame.length() >= LARGE_FRAME;
    return bulk ? MAYBE_BULK : SMALL;
  }

  /// Chooses a member for a flow that may change it.
  ///
  /// @param from where it was, null when it is new
  private Member move(
      int place, @Nullable Member from, MembersInUse inUse, int presumed, long now) {
    long period = Load.period(now);
    Member to = best(place, from, inUse, now);
    if (from != null) {
      unplace(place, from, period, now);
    }
    to.out().load().place(presumed, now);
    flows.placed(place, period, presumed);
    flows.slot(place, to.slot());
    bySlot[to.slot()] = to;
    return to;
  }

  /// The member for a flow that may change it. Changes nothing.
  private Member best(int place, @Nullable Member from, MembersInUse inUse, long now) {
    if (from == null) {
      return choose(null, 0, inUse, now);
    }
    long period = Load.period(now);
    double own = (double) flows.share(place, period) / Load.BULK_BYTES;
    // A fresh flow is taken off its member for the choice, and put back.
    int presumed = flows.presumed(place, period);
    long since = flows.placedPeriod(place);
    from.out().load().unplace(presumed, since, now);
    Member to = choose(from, own, inUse, now);
    from.out().load().unplace(-presumed, since, now);
    return to;
  }

  private Member choose(@Nullable Member from, double own, MembersInUse inUse, long now) {
    Member best = null;
    if (nearFirst && config.localFirst()) {
      best = least(inUse, from, own, true, now);
    }
    if (best == null) {
      best = least(inUse, from, own, false, now);
    }
    // No member has room: the port of the active one drops and counts the frame.
    return best == null ? inUse.active() : best;
  }

  /// The least loaded member with room, null when there is none.
  ///
  /// @param near only members of this node that are not full
  private @Nullable Member least(
      MembersInUse inUse, @Nullable Member from, double own, boolean near, long now) {
    Member best = null;
    double bestScore = Double.MAX_VALUE;
    for (int i = 0; i < inUse.size(); i++) {
      Member member = inUse.get(i);
      double mine = member == from ? own : 0;
      if (member.out().spare() <= 0 || (near && (!member.near() || full(member, mine, now)))) {
        continue;
      }
      double others = Math.max(0, member.out().load().flows(now) - mine);
      double used = member.out().utilisation(now);
      used = mine > 0 ? used * others / (others + mine) : used;
      double score = (others + used + 1) / member.out().weight();
      // It stays unless another member is better by a margin.
      score -= member == from ? GAIN / member.out().weight() : 0;
      double alike = ALIKE / member.out().weight();
      boolean nearer = best != null && member.nearer(best) && score <= bestScore + alike;
      if (score < bestScore - alike || nearer) {
        best = member;
        bestScore = score;
      }
    }
    return best;
  }

  private boolean full(Member member, double own, long now) {
    double others = member.out().load().bulkFlows(now) - (own >= 1 ? 1 : 0);
    return others >= 1 || member.out().utilisation(now) * 100 >= config.localFull();
  }

  private void count(int place, Member member, int bytes, long period, long now) {
    int before = flows.counted(place, period);
    int after = Math.min(Load.BULK_BYTES, before + bytes);
    if (after == before) {
      return;
    }
    // Its presumed bytes are counted already.
    int presumed = flows.presumed(place, period);
    int counts = Math.max(after, presumed) - Math.max(before, presumed);
    flows.counted(place, period, after, counts);
    member.out().load().flow(counts, after == Load.BULK_BYTES && counts > 0, now);
  }

  /// A fresh flow no longer counts for `member`.
  private void unplace(int place, Member member, long period, long now) {
    int presumed = flows.presumed(place, period);
    if (presumed > 0) {
      member.out().load().unplace(presumed, flows.placedPeriod(place), now);
      flows.placed(place, period - 2, 0);
    }
  }
}
