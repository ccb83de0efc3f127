package braid.ssi.bond;

import braid.port.Frame;

/// Each member in turn for some frames in a row; one without room is passed over.
final class RoundRobin implements Steering {
  private final int framesPerMember;
  private int member;
  private int sent;
  private long random = 0x9e37_79b9_7f4a_7c15L;

  /// @param framesPerMember in a row on one member; 0 for one at random each time
  RoundRobin(int framesPerMember) {
    this.framesPerMember = framesPerMember;
  }

  @Override
  public Member pick(Frame frame, MembersInUse inUse, long now) {
    if (framesPerMember == 0) {
      member = (int) (next() % inUse.size());
    } else if (sent >= framesPerMember || member >= inUse.size()) {
      member = member + 1 < inUse.size() ? member + 1 : 0;
      sent = 0;
    }
    for (int i = 0; i < inUse.size() && inUse.get(member).out().spare() <= 0; i++) {
      member = member + 1 < inUse.size() ? member + 1 : 0;
      sent = 0;
    }
    sent++;
    return inUse.get(member);
  }

  /// Lets a twin of this pick.
  @Override
  public Pick ask(Frame frame, MembersInUse inUse, long now) {
    RoundRobin twin = new RoundRobin(framesPerMember);
    twin.member = member;
    twin.sent = sent;
    twin.random = random;
    return new Pick(
        twin.pick(frame, inUse, now),
        framesPerMember == 0 ? SendingRule.RANDOM : SendingRule.ROUND_ROBIN);
  }

  /// A simple generator is enough: it need not be unpredictable (xorshift, Marsaglia 2003).
  private long next() {
    random ^= random << 13;
    random ^= random >>> 7;
    random ^= random << 17;
    return random >>> 1;
  }
}
