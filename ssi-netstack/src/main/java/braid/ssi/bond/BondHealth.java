package braid.ssi.bond;

import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.time.StallMeter;
import braid.ssi.BondMode;
import braid.ssi.lacp.Lacp;
import braid.ssi.monitor.PeriodicCheck;
import java.util.List;

/// Judges the members of a bond and sends their probes; forwards no data. It runs only when a
/// monitor got news or a timer is due.
///
/// **Thread**: the bond's.
final class BondHealth {
  private final List<Member> members;
  private final Election election;
  private final Aggregation aggregation;
  private final BondCounters counters;
  private final BondListener listener;
  private final StallMeter stalls;
  private long wakeAt = Long.MIN_VALUE;
  private boolean news = true;
  private boolean choiceDue = true;
  private long traffic = Long.MIN_VALUE / 2;

  BondHealth(
      List<Member> members,
      Election election,
      Aggregation aggregation,
      BondCounters counters,
      BondListener listener,
      long now) {
    this.members = members;
    this.election = election;
    this.aggregation = aggregation;
    this.counters = counters;
    this.listener = listener;
    this.stalls = new StallMeter(now);
  }

  /// The members in use are to be chosen again in the next turn.
  void membersChanged() {
    choiceDue = true;
  }

  /// The members are to be judged in the next turn.
  void wake() {
    news = true;
  }

  /// Frames passed: after a while without any the checks use their idle interval.
  void carried(long now) {
    news |= now - traffic >= PeriodicCheck.BUSY_NANOS;
    traffic = now;
  }

  /// Whether [#carried] was called for this time, so that the turn's other frames need no look.
  boolean carriedAt(long now) {
    return traffic == now;
  }

  /// Takes a received frame that belongs to a monitor or to LACP; the caller still holds it.
  ///
  /// @param lacp the bond is in mode 802.3ad
  /// @return false when it is data
  boolean takes(Member member, Frame frame, int type, boolean lacp, long now) {
    boolean taken;
    if (lacp && type == Ethernet.TYPE_SLOW) {
      Lacp.Heard heard = aggregation.heard(member, frame, now);
      taken = heard != Lacp.Heard.OTHER;
      counters.controlReceived.add(taken ? 1 : 0);
      counters.controlWrong.add(heard == Lacp.Heard.WRONG ? 1 : 0);
    } else {
      taken = member.checks().takes(frame, type, now);
    }
    news |= taken;
    return taken;
  }

  /// Measures how long the worker stood still, before any frame of the turn is read.
  void beginTurn(long now) {
    stalls.turn(now);
    boolean late = false;
    for (int i = 0; i < members.size(); i++) {
      Member member = members.get(i);
      long period = member.checks().rhythmNanos();
      long stall = stalls.beyond(period);
      member.beginTurn(stalls.gap(), stall, now);
      news |= stall > 0;
      late |= stall > period;
    }
    if (late) {
      aggregation.stalled(stalls.gap());
      counters.stalls.add(1);
    }
  }

  /// Whether [#judge] and [#probe] have something to do.
  ///
  /// @param polled the members whose carrier and target are looked at
  boolean due(List<Member> polled, long now) {
    for (int i = 0; i < polled.size(); i++) {
      choiceDue |= polled.get(i).linkChanged();
      news |= polled.get(i).targetChanged();
    }
    return news || choiceDue || now >= wakeAt;
  }

  /// Moves each member's state.
  ///
  /// @return whether the members in use must be chosen again
  boolean judge(long now) {
    boolean changed = choiceDue;
    news = false;
    choiceDue = false;
    boolean company = election.count(MemberState.UP) > 0;
    for (int i = 0; i < members.size(); i++) {
      Member member = members.get(i);
      MemberState from = member.state();
      Fitness before = member.fitness();
      if (member.linkChanged()) {
        aggregation.link(member, now);
      }
      member.judge(company, traffic, now);
      changed |= member.fitness() != before;
      if (member.state() != from) {
        listener.memberChanged(member.name(), from, member.state());
      }
    }
    return aggregation.turn(now) || changed;
  }

  /// Sends the probes that are due.
  void probe(BondMode mode, long now) {
    int sharers = election.sharers(mode);
    for (int i = 0; i < members.size(); i++) {
      members.get(i).probe(aggregation, sharers, now);
    }
  }

  /// Nothing is due until the next timer, or until `latest`.
  void sleep(long latest, long now) {
    wakeAt = Long.MAX_VALUE;
    deadline(latest, now);
  }

  /// When [#due] becomes true with no frame coming; no later than `latest`. A shared target may
  /// have to be probed sooner than was known in the last turn.
  long deadline(long latest, long now) {
    wakeAt = Math.min(wakeAt, Math.min(latest, aggregation.deadline()));
    for (int i = 0; i < members.size(); i++) {
      wakeAt = Math.min(wakeAt, members.get(i).deadline(now));
    }
    return wakeAt;
  }
}
