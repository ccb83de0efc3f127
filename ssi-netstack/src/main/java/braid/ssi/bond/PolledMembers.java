package braid.ssi.bond;

import java.util.ArrayList;
import java.util.List;

/// The members that a turn of a bond visits. Usually these are all. While the bond is busy, those
/// that have been idle for a millisecond *rest*: they are visited once in [#SWEEP_NANOS], and when
/// a frame is sent to them. The active member never rests.
///
/// **Thread**: the bond's. Times are nanoseconds. No allocation.
final class PolledMembers {
  /// The longest that a frame or a lost carrier waits to be noticed at a resting member.
  static final long SWEEP_NANOS = 100_000;

  /// A bond is busy with so many frames between two sweeps. With fewer it has time for all members.
  static final int BUSY_FRAMES = 32;

  private static final long IDLE_NANOS = 1_000_000;

  private final List<Member> members;
  private final MembersInUse inUse;
  private final List<Member> awake = new ArrayList<>(BondLimits.MEMBERS);

  /// A bit for the [Member#slot] of each member that rests.
  private long resting;

  private boolean mayRest;
  private long sweepAt = Long.MIN_VALUE;
  private int frames;

  PolledMembers(List<Member> members, MembersInUse inUse) {
    this.members = members;
    this.inUse = inUse;
  }

  /// The members of this turn, in the order in which they were added or woken.
  List<Member> list() {
    return resting == 0 ? members : awake;
  }

  /// Notes frames that have passed the bond.
  void carried(int count) {
    frames += count;
  }

  /// Chooses the members of a turn, and returns whether these are all.
  boolean beginTurn(long now) {
    if (now >= sweepAt) {
      mayRest = frames >= BUSY_FRAMES && now < sweepAt + SWEEP_NANOS;
      frames = 0;
      sweepAt = now + SWEEP_NANOS;
      resting = 0;
    } else if (mayRest) {
      mayRest = false;
      rest(now);
    }
    return resting == 0;
  }

  private void rest(long now) {
    awake.clear();
    for (int i = 0; i < members.size(); i++) {
      Member member = members.get(i);
      if (inUse.isActive(member) || !member.idleSince(now - IDLE_NANOS)) {
        awake.add(member);
      } else {
        resting |= 1L << member.slot();
        member.out().look(); // a steering goes by its room
      }
    }
  }

  /// Ends a member's rest, and returns whether it had one.
  boolean wake(Member member) {
    long bit = 1L << member.slot();
    if ((resting & bit) == 0) {
      return false;
    }
    resting &= ~bit;
    awake.add(member);
    return true;
  }

  /// Lets no member rest until the next sweep, and returns whether any did.
  boolean wakeAll() {
    boolean any = resting != 0;
    resting = 0;
    mayRest = false;
    return any;
  }
}
