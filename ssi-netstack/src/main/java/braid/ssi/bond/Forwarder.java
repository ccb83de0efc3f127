package braid.ssi.bond;

import braid.port.Frame;
import java.util.List;

/// The data path of a bond: moves frames through the members in use, and judges none of them. What
/// it sees of their health it reports to [BondHealth].
///
/// **Thread**: the bond's.
record Forwarder(
    List<Member> members, PolledMembers polled, BondSender sender, BondReceiver receiver) {
  /// @throws IllegalArgumentException when the control pool is too small; nothing has changed then
  void configure(BondConfig config, long now) {
    sender.configure(config, now);
    receiver.configure(config, now);
  }

  /// Takes up to `max` frames for the hosts.
  int receive(Frame[] into, int max, long now) {
    return receiver.receive(into, max, now);
  }

  /// Sends frames that have waited for room.
  void resume(long now) {
    sender.turn(now);
  }

  /// A member was added to the list, or taken out of it.
  void membersChanged() {
    polled.wakeAll();
    receiver.membersChanged();
  }

  /// A member has left the bond: its frames go through the others.
  void removed(Member member, long now) {
    sender.resend(member, now);
    sender.left(member);
  }

  void flush() {
    List<Member> visited = polled.list();
    for (int i = 0; i < visited.size(); i++) {
      visited.get(i).port().flush();
    }
  }

  boolean arm() {
    if (polled.wakeAll()) {
      flush(); // a resting member may have been given a control frame
    }
    boolean waiting = false;
    for (int i = 0; i < members.size(); i++) {
      waiting |= members.get(i).port().arm();
    }
    return waiting;
  }

  long deadline() {
    long at = sender.deadline();
    for (int i = 0; i < members.size(); i++) {
      at = Math.min(at, members.get(i).port().deadline());
    }
    return at;
  }

  int pending() {
    int sum = sender.pending();
    for (int i = 0; i < members.size(); i++) {
      sum += members.get(i).port().pending();
    }
    return sum;
  }

  void close() {
    sender.close();
  }
}
