package braid.ssi.bond;

import braid.port.LinkState;
import braid.ssi.placement.PooledPort;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The members that carry frames now, in the order they were added, and the active one among them.
/// Changed as a whole by the bond, read for every frame.
final class MembersInUse {
  private final Member[] members = new Member[BondLimits.MEMBERS];
  private int size;
  private @Nullable Member active;
  private LinkState link = LinkState.DOWN;
  private boolean pooled;

  int size() {
    return size;
  }

  Member get(int i) {
    return members[i];
  }

  /// The active member, while any is in use.
  Member active() {
    Member member = active;
    if (member == null) {
      throw new AssertionError("no member carries frames");
    }
    return member;
  }

  /// The active member, null when none is in use.
  @Nullable Member activeOrNull() {
    return active;
  }

  /// The member of a pooled port; the active one for null, or if that member is not in use.
  Member memberOf(@Nullable PooledPort port) {
    for (int i = 0; port != null && i < size; i++) {
      if (members[i].slot() == port.slot()) {
        return members[i];
      }
    }
    return active();
  }

  /// Sets whether a member other than the active one sends only the flows that were placed on it.
  /// Without such flows its room must not count, or the hosts would lose their back-pressure.
  void pooled(boolean on) {
    pooled = on;
  }

  private boolean sends(Member member) {
    return !pooled || member == active || member.outward().carries();
  }

  boolean isActive(Member member) {
    return member == active;
  }

  /// Takes the members named by [Member#inUse] out of `all`.
  ///
  /// @param next the active one, null when none is in use
  /// @return whether the members in use have changed
  boolean set(List<Member> all, @Nullable Member next) {
    boolean changed = false;
    int before = size;
    size = 0;
    for (Member member : all) {
      if (member.inUse()) {
        changed |= size >= before || members[size] != member;
        members[size++] = member;
      }
    }
    changed |= size != before;
    active = next;
    return changed;
  }

  /// Reads the speeds again: for the weights of the members and the speed of the bond.
  ///
  /// @param copies each frame goes out on all, so the slowest counts
  void speeds(boolean copies) {
    int least = Integer.MAX_VALUE;
    long sum = 0;
    for (int i = 0; i < size; i++) {
      int speed = members[i].port().link().speedMbps();
      sum += speed;
      least = speed > 0 ? Math.min(least, speed) : least;
    }
    // A member of unknown speed counts as much as the slowest known one.
    int known = least == Integer.MAX_VALUE ? 1 : least;
    for (int i = 0; i < size; i++) {
      int speed = members[i].port().link().speedMbps();
      members[i].out().weight(speed > 0 ? speed : known);
    }
    long speed = copies && least != Integer.MAX_VALUE ? least : sum;
    link =
        size == 0 ? LinkState.DOWN : new LinkState(true, (int) Math.min(speed, Integer.MAX_VALUE));
  }

  /// Up while a member is in use.
  LinkState link() {
    return link;
  }

  /// Most that a member has room for.
  int room() {
    int most = 0;
    for (int i = 0; i < size; i++) {
      most = sends(members[i]) ? Math.max(most, members[i].port().room()) : most;
    }
    return most;
  }

  /// The same in bytes; without a member frames are dropped, and need none.
  int byteRoom() {
    int most = size == 0 ? Integer.MAX_VALUE : 0;
    for (int i = 0; i < size; i++) {
      most = sends(members[i]) ? Math.max(most, members[i].port().byteRoom()) : most;
    }
    return most;
  }
}
