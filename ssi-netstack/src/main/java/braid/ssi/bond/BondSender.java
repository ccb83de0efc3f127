package braid.ssi.bond;

import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.FramePool;
import braid.ssi.BondMode;
import braid.ssi.monitor.ProbeFrames;
import braid.ssi.wire.FrameRuns;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The way out of a bond: the [Steering] picks a member for each frame of the host, and each member
/// gets its frames of a batch in one call. Frames taken back from a dead member go the same way,
/// before any newer ones.
final class BondSender {
  private final List<Member> members;
  private final MembersInUse inUse;
  private final PolledMembers polled;
  private final BondCounters counters;
  private final FramePool control;
  private final BondStations stations;
  private final Frame[] batch = new Frame[BondLimits.BATCH];
  private final ReceiveBalance balance;
  private final Pooler pooler;
  private BondMode mode = BondMode.ACTIVE_BACKUP;
  private Steering steering = new OneMember();
  private @Nullable BroadcastCopies copies;
  private final ResendQueue resends = new ResendQueue();

  BondSender(
      List<Member> members,
      MembersInUse inUse,
      PolledMembers polled,
      BondStations stations,
      ReceiveBalance balance,
      Pooler pooler,
      FramePool control,
      BondCounters counters) {
    this.members = members;
    this.inUse = inUse;
    this.polled = polled;
    this.stations = stations;
    this.balance = balance;
    this.pooler = pooler;
    this.control = control;
    this.counters = counters;
  }

  /// Changes the way of sending. Flows stay on their members if the mode does not change.
  ///
  /// @throws IllegalArgumentException when the control pool is too small; nothing has changed then
  void configure(BondConfig config, long now) {
    boolean same = config.mode() == mode && config.balancesReceive() == balance.on();
    if (config.mode() != BondMode.BROADCAST) {
      closeCopies();
    } else if (copies == null) {
      copies = new BroadcastCopies(control, BondLimits.COPIES);
    }
    mode = config.mode();
    stations.configure(config);
    balance.configure(config, now);
    pooler.configure(config, now);
    if (!same || !steering.reconfigure(config.balance())) {
      steering = steering(config.balance());
    }
  }

  private Steering steering(BondConfig.Balance config) {
    return switch (mode) {
      // Broadcast: for the frames of which no copies can be made.
      case ACTIVE_BACKUP, BROADCAST -> new OneMember();
      case BALANCE_RR -> new RoundRobin(config.framesPerMember());
      case BALANCE_XOR, LACP -> new HashSteering(config.hashPolicy());
      case BALANCE_TLB -> new TransmitBalance(config);
      case BALANCE_ALB -> new AdaptiveBalance(pooler.newSteering(), balance, stations);
      case FLOWLET ->
          balance.on()
              ? new AdaptiveBalance(new Flowlets(config, true), balance, stations)
              : new Flowlets(config, true);
    };
  }

  private void closeCopies() {
    BroadcastCopies former = copies;
    copies = null;
    if (former != null) {
      former.close();
    }
  }

  /// Returns the frames borrowed from the control pool, and drops waiting ones.
  void close() {
    closeCopies();
    counters.dropResend.add(resends.drop());
  }

  /// A member was removed.
  void left(Member member) {
    steering.left(member);
  }

  /// Takes them all; see [braid.port.Port#send].
  void send(Frame[] frames, int count, long now) {
    turn(now);
    pooler.wake(now);
    if (mode == BondMode.BALANCE_ALB && inUse.size() > 1) {
      inUse.active().out().noteWaiting(now);
    }
    if (copies != null) {
      polled.wakeAll();
    }
    begin();
    for (int from = 0, end; from < count; from = end) {
      end = FrameRuns.endOfSource(frames, from, count);
      if (admits(frames[from], end - from, now)) {
        sendRun(frames, from, end, now);
      } else {
        Frame.release(frames, from, end);
      }
    }
    post();
    polled.carried(count);
  }

  /// Reads the first of a run of `count` frames, and counts them if they are to be dropped.
  private boolean admits(Frame first, int count, long now) {
    int type = Ethernet.type(first);
    if (control(first, type)) {
      counters.dropControl.add(count);
      return false;
    }
    if (type != 0) {
      stations.sent(first, count, now);
      balance.sent(first, type);
    }
    if (inUse.size() == 0) {
      counters.dropNoMember.add(count);
      return false;
    }
    return true;
  }

  private void sendRun(Frame[] frames, int from, int to, long now) {
    long bytes = 0;
    for (int i = from; i < to; i++) {
      bytes += frames[i].length();
    }
    counters.port.txFrames.add(to - from);
    counters.port.txBytes.add(bytes);
    if (mode == BondMode.ACTIVE_BACKUP && resends.size() == 0) {
      pick(frames[from], now).out().queue(frames, from, to, bytes, now);
      return;
    }
    for (int i = from; i < to; i++) {
      if (resends.size() == 0) {
        route(frames[i], now);
      } else if (!resends.append(frames[i])) {
        counters.dropResend.add(1);
        frames[i].release();
      }
    }
  }

  /// A frame of a protocol that the bond itself speaks to the node or the switch; the host must
  /// not.
  private boolean control(Frame frame, int type) {
    if (type == Ethernet.TYPE_SLOW) {
      return mode == BondMode.LACP;
    }
    return type == Ethernet.TYPE_CFM && inUse.size() > 0 && inUse.get(0).checks().claims(frame);
  }

  /// Where [#send] would send `frame`, and why. Nothing is sent, noted or counted.
  BondTrace ask(Frame frame, long now) {
    if (control(frame, Ethernet.type(frame))) {
      return BondTrace.dropped(SendingRule.CONTROL);
    }
    if (inUse.size() == 0) {
      return BondTrace.dropped(SendingRule.NO_MEMBER);
    }
    members.forEach(member -> member.out().look());
    BroadcastCopies made = copies;
    if (made != null && inUse.size() > 1 && made.enough(frame, inUse.size())) {
      List<String> all = members.stream().filter(Member::inUse).map(Member::name).toList();
      return new BondTrace(SendingRule.BROADCAST, all, resends.size() > 0);
    }
    Pick pick = steering.ask(frame, inUse, now);
    boolean waits = resends.size() > 0 || pick.member().out().spare() <= 0;
    return new BondTrace(pick.rule(), List.of(pick.member().name()), waits);
  }

  private void route(Frame frame, long now) {
    BroadcastCopies made = copies;
    if (made != null && inUse.size() > 1) {
      if (made.send(frame, inUse, now)) {
        return;
      }
      counters.dropNoCopy.add(inUse.size() - 1);
    }
    pick(frame, now).out().queue(frame, now);
  }

  /// The member for a frame, ready to queue it.
  private Member pick(Frame frame, long now) {
    Member member = steering.pick(frame, inUse, now);
    if (polled.wake(member)) {
      member.out().begin();
    }
    return member;
  }

  private void begin() {
    List<Member> visited = polled.list();
    for (int i = 0; i < visited.size(); i++) {
      visited.get(i).out().begin();
    }
  }

  private void post() {
    List<Member> visited = polled.list();
    for (int i = 0; i < visited.size(); i++) {
      visited.get(i).out().post();
    }
  }

  /// Takes back the frames that `dead` has not completed and sends them on other members; except
  /// its probes, which concern only itself, and broadcast copies of which another member has one.
  /// Frames without room there wait, and hold back the host ([#room]).
  ResendCount resend(Member dead, long now) {
    ResendCount tally = new ResendCount();
    resends.begin(now);
    int got = dead.port().recall(batch, batch.length);
    while (got > 0) {
      for (int i = 0; i < got; i++) {
        resend(batch[i], dead, tally);
      }
      got = dead.port().recall(batch, batch.length);
    }
    while (dead.out().held() > 0) {
      resend(dead.out().takeHeld(), dead, tally);
    }
    resends.end();
    turn(now);
    counters.resent.add(tally.resent);
    counters.dropResend.add(tally.dropped);
    return tally;
  }

  private void resend(Frame recalled, Member dead, ResendCount tally) {
    Frame frame = BroadcastCopies.recalled(recalled);
    if (frame == null) {
      return;
    }
    balance.unsign(frame, dead);
    if (dead.probed(frame)) {
      frame.release();
    } else if (resends.insert(frame)) {
      tally.resent++;
    } else {
      tally.dropped++;
      frame.release();
    }
  }

  /// The members, those in use or the active one have changed.
  void changed(long now) {
    polled.wakeAll();
    balance.changed(now);
    pooler.changed(now);
  }

  /// Sends waiting frames as far as there is room now. Frames of a dead member that wait for too
  /// long are dropped.
  void turn(long now) {
    pooler.turn(now);
    balance.turn(now);
    if (resends.size() == 0 && held() == 0) {
      return;
    }
    begin();
    while (resends.size() > 0 && inUse.size() > 0) {
      Frame frame = resends.first();
      Member member = pick(frame, now);
      if (member.out().spare() <= ProbeFrames.CONTROL_ROOM) {
        balance.unsign(frame, member);
        break;
      }
      resends.removeFirst(now);
      member.out().queue(frame, now);
    }
    post();
    if (now >= resends.deadline()) {
      counters.dropResend.add(resends.drop());
    }
  }

  /// A member that rests holds none.
  private int held() {
    List<Member> visited = polled.list();
    int sum = 0;
    for (int i = 0; i < visited.size(); i++) {
      sum += visited.get(i).out().held();
    }
    return sum;
  }

  /// When [#turn] must be called at the latest.
  long deadline() {
    return Math.min(resends.deadline(), Math.min(pooler.deadline(), balance.requests.deadline()));
  }

  /// Frames that wait here.
  int pending() {
    return resends.size() + held();
  }

  /// Frames that can be taken: as many as the member with most room takes. Without a member in use
  /// there is room: frames are dropped and counted rather than kept until they are old.
  int room() {
    if (resends.size() > 0) {
      return 0;
    }
    return inUse.size() == 0
        ? BondLimits.BATCH
        : Math.max(0, inUse.room() - ProbeFrames.CONTROL_ROOM);
  }
}
