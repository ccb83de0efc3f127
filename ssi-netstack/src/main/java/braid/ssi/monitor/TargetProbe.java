package braid.ssi.monitor;

import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.wire.VlanTag;
import braid.ssi.wire.Macs;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Probes one host beyond one NIC, for all members that reach it through that NIC ([TargetWatch]).
/// No I/O; time is an argument.
///
/// **Intervals.** While any of the bonds carries traffic the host is probed each interval, and
/// sooner when data stops ([EarlyLoss]). While none does it is probed each idle interval; a probe
/// without an answer then starts a doubt, in which it is probed as often as with traffic, and the
/// silence that counts as loss begins with the doubt. A lost host is probed each interval for a
/// second, then less often.
///
/// **Limited** ([ArpTarget#limited()]). With traffic too the host is probed rarely, and an
/// unanswered probe starts a doubt, whatever data arrives. When data stops it is probed once, and
/// in a burst if that has no answer. A [ProbeBudget] delays probes, and with them the verdict.
///
/// **Several hosts.** The one that answered last is probed. When it misses two answers the others
/// are probed in turn, and any answer is enough.
///
/// **Who probes.** The first member that finds a probe due: it gets the answer, and it judges.
/// While the host is lost the members take turns, so that the result does not depend on the path of
/// one bond. Probes go to the host's MAC once it is known, and are broadcast after two in a row
/// without an answer.
@SuppressWarnings("ReferenceEquality") // a user is known by identity
public final class TargetProbe {
  /// A member that may send probes.
  public interface User {}

  /// The protocol of the probes.
  sealed interface Question permits ArpProbe, NsProbe {
    /// `frame` of EtherType `type` answers a probe from `probeMac`.
    boolean answers(Frame frame, int type, long probeMac);

    /// The host sent `frame`, and shows its address in it.
    boolean fromHost(Frame frame);

    /// The host's MAC in such an answer.
    long host(Frame frame);

    /// Writes a probe.
    ///
    /// @param to the host's MAC, 0 to broadcast
    void write(Frame frame, long probeMac, long to);
  }

  /// The host's MAC is not known.
  private static final long ALL = 0;

  /// Probes without an answer after which the next one is broadcast.
  private static final int UNICAST_MISSES = 2;

  /// How long a lost host is probed as often as with traffic.
  private static final long EAGER_NANOS = 1_000_000_000;

  /// How often it is probed later, while there is traffic.
  private static final long LOST_NANOS = 100_000_000;

  /// The interval of limited targets. Data that stops is then judged within 25 ms.
  static final long LIMITED_INTERVAL_NANOS = 100_000_000;

  /// Intervals between two limited probes without a doubt.
  private static final int LIMITED_ROUTINE = 5;

  /// As many as Linux's bonding driver takes.
  private static final int HOSTS_MAX = 16;

  private final ProbedHost[] hosts;
  private final long interval;

  /// Between two probes while there is traffic and no doubt.
  private final long routine;

  private final int missed;
  private final boolean limited;
  private final ProbeBudget budget = new ProbeBudget();

  /// In which the NIC received unicast.
  private final BitSet vlans = new BitSet(Ethernet.VLAN_MASK + 1);

  private final long loss;
  private final long idle;
  private final PeriodicCheck beat;
  private final EarlyLoss earlyLoss;
  private final int unicastMisses;
  private final List<User> users = new ArrayList<>();
  private @Nullable User asker;
  private long host = ALL;

  /// Which of [#hosts] answered last.
  private int current;

  private int unanswered;
  private boolean dataSinceProbe;
  private long askedAt;
  private long askedSince;
  private long eagerUntil;
  private long trafficAt = Long.MIN_VALUE / 2;
  private boolean doubtful;
  private long turnedAt = Long.MIN_VALUE;
  private long stalledAt = Long.MIN_VALUE;

  /// @param interval between two probes while there is traffic
  /// @param missed   probes without an answer that count as loss
  /// @param idle     between two probes while there is none; shorter than `interval` means that
  private TargetProbe(
      List<? extends Question> questions,
      List<TargetEvidence> evidence,
      long interval,
      int missed,
      boolean limited,
      long idle) {
    this.interval = interval;
    this.routine = limited ? LIMITED_ROUTINE * interval : interval;
    this.missed = missed + questions.size() - 1;
    this.limited = limited;
    this.loss = this.missed * interval + interval / 2;
    this.idle = Math.max(routine, idle);
    this.hosts = new ProbedHost[questions.size()];
    for (int i = 0; i < hosts.length; i++) {
      hosts[i] = new ProbedHost(questions.get(i), evidence.get(i), hosts.length * this.idle);
    }
    this.unicastMisses = Math.clamp(missed - 1, 1, UNICAST_MISSES);
    this.beat = new PeriodicCheck(interval, loss);
    this.earlyLoss = new EarlyLoss(interval, this.missed);
  }

  static TargetProbe of(ArpTarget target, List<TargetEvidence> evidence, long idle) {
    List<ArpProbe> questions = new ArrayList<>(List.of(new ArpProbe(target)));
    target.others().forEach(other -> questions.add(new ArpProbe(other)));
    return new TargetProbe(
        questions, evidence, target.intervalNanos(), target.missedMax(), target.limited(), idle);
  }

  static TargetProbe of(NsTarget target, List<TargetEvidence> evidence, long idle) {
    List<NsProbe> questions = target.hosts().stream().map(NsProbe::new).toList();
    return new TargetProbe(
        questions, evidence, target.intervalNanos(), target.missedMax(), target.limited(), idle);
  }

  static void checkCount(int hosts) {
    if (hosts > HOSTS_MAX) {
      throw new IllegalArgumentException("at most " + HOSTS_MAX + " targets, not " + hosts);
    }
  }

  // Users

  /// A member can probe from now on, and shares the result. The first one starts the check again.
  public void join(User user, long now) {
    if (users.isEmpty()) {
      reset(now);
    }
    if (!users.contains(user)) {
      users.add(user);
    }
  }

  /// A member cannot probe any more; its last probe does not count.
  public void leave(User user, long now) {
    users.remove(user);
    if (asker == user) {
      asker = null;
      unanswered = 0;
      doubtful = false;
      deaf(now);
    }
  }

  /// The host counts as heard until it has had its time.
  public void trust(long now) {
    if (!beat.hearing()) {
      beat.heard(now);
    }
  }

  private void reset(long now) {
    beat.reset(now);
    earlyLoss.reset(now);
    asker = null;
    unanswered = 0;
    silent(now);
    beat.rhythm(interval, loss);
  }

  private void silent(long now) {
    host = ALL;
    doubtful = false;
    eagerUntil = limited ? now : now + EAGER_NANOS;
    for (ProbedHost each : hosts) {
      each.silent(now);
    }
  }

  /// The member that probed last could receive nothing until now: silence and doubt begin here.
  public void deaf(User user, long now) {
    if (asker == user) {
      deaf(now);
    }
  }

  private void deaf(long now) {
    beat.deaf(now);
    earlyLoss.deaf(now);
    askedSince = now;
  }

  // Receiving

  public boolean hearing() {
    return beat.hearing();
  }

  public long silence(long now) {
    return beat.silence(now);
  }

  /// Takes an answer to a member's probe. Other frames show where to look for a silent host.
  ///
  /// @return false when `frame` is not an answer
  public boolean answered(Frame frame, int type, long probeMac, long now) {
    int inner = VlanTag.typeInVlan(frame);
    if (type == Ethernet.TYPE_VLAN && !Ethernet.group(frame.mac(Ethernet.DESTINATION))) {
      vlans.set(ProbeVlan.vlan(frame));
    }
    if (inner != Ethernet.TYPE_ARP && inner != Ethernet.TYPE_IPV6) {
      return false;
    }
    for (int i = 0; i < hosts.length; i++) {
      if (hosts[i].answers(frame, type, probeMac, beat.hearing() && i == current, now)) {
        answered(i, hosts[i].mac(frame), now);
        return true;
      }
    }
    return false;
  }

  private void answered(int index, long mac, long now) {
    current = index;
    host = Macs.station(mac) ? mac : ALL;
    unanswered = 0;
    doubtful = false;
    if (beat.hearing()) {
      earlyLoss.answered(now);
    } else {
      earlyLoss.found(now);
    }
    beat.heard(now);
  }

  /// Frames for a host of ours came through the NIC.
  public void data(long now) {
    dataSinceProbe = true;
    earlyLoss.data(now);
  }

  /// A turn of the worker begins, `gap` after the one before.
  public void turned(long gap, long now) {
    if (turnedAt != now) {
      turnedAt = now;
      earlyLoss.turned(gap, now);
    }
  }

  /// The worker stood still: `extra` is not counted.
  public void stalled(long extra, long now) {
    if (stalledAt != now) {
      stalledAt = now;
      beat.stalled(extra);
      askedSince += extra;
      askedAt += extra;
    }
  }

  // Sending

  /// Chooses the interval.
  ///
  /// @param traffic when a bond last carried frames
  public void pace(long traffic, long now) {
    trafficAt = Math.max(trafficAt, traffic);
    boolean busy = now - trafficAt < PeriodicCheck.BUSY_NANOS;
    if (beat.hearing() && (limited || !busy) && unanswered > 0 && now >= doubtAt()) {
      doubtful = true;
    }
    long every = interval;
    if (beat.hearing() && !doubtful) {
      every = busy ? routine : idle;
    } else if (!beat.hearing() && now >= eagerUntil) {
      every = busy ? Math.max(routine, Math.min(idle, LOST_NANOS)) : idle;
    }
    boolean sooner = every < beat.everyNanos();
    boolean patient = !busy && idle > interval;
    long enough = patient ? Math.max(loss, PeriodicCheck.IDLE_LOSS_NANOS) : loss;
    // At the idle interval only doubt finds loss.
    beat.rhythm(every, every > interval ? Long.MAX_VALUE / 4 : enough);
    if (sooner) {
      beat.sendAt(now);
      deaf(now);
    }
  }

  private long doubtAt() {
    return askedSince + Math.max(2 * interval, 2 * earlyLoss.slowest());
  }

  /// A probe is due that this member should send.
  public boolean due(User user, long now) {
    return asks(user, now) && (now >= periodicAt() || now >= earlyAt(now));
  }

  private long periodicAt() {
    return limited ? Math.max(beat.nextSend(), budget.freeAt(ProbeBudget.MOST)) : beat.nextSend();
  }

  /// When a probe is due because data has stopped, [Long#MAX_VALUE] for never.
  private long earlyAt(long now) {
    long at = earlyLoss.asksAt(now);
    if (!limited) {
      return at;
    }
    boolean retry = unanswered > 0;
    if (!beat.hearing() || (retry ? earlyLoss.askedEnough() : !dataSinceProbe)) {
      return Long.MAX_VALUE;
    }
    return Math.max(at, budget.freeAt(retry ? ProbeBudget.MOST : ProbeBudget.SUSPICION));
  }

  private boolean asks(User user, long now) {
    return users.contains(user) && (!others(user) || now >= beat.nextSend() + beat.everyNanos());
  }

  /// Another member should probe: the last probe of this one had no answer.
  private boolean others(User user) {
    return user == asker && !beat.hearing() && users.size() > 1;
  }

  /// Writes the next probe.
  public void write(Frame frame, long probeMac, User user, long now) {
    boolean silent = unanswered >= unicastMisses && now - askedSince > 2 * earlyLoss.slowest();
    int index =
        (current + Math.max(0, unanswered + 1 - unicastMisses) % hosts.length) % hosts.length;
    long to = silent || index != current ? ALL : host;
    hosts[index].write(frame, probeMac, to, beat.hearing(), vlans, limited, now);
    asked(user, now);
  }

  /// A probe was sent, or could not be for lack of a frame.
  public void asked(User user, long now) {
    asker = user;
    askedSince = unanswered == 0 ? now : askedSince;
    askedAt = now;
    unanswered++;
    dataSinceProbe = false;
    budget.sent(now);
    beat.sent(now);
    earlyLoss.asked(now);
  }

  /// When the time for an answer is over, by interval or by doubt; [Long#MAX_VALUE] for never.
  public long dueAt(long now) {
    return earlyLoss.lost(now) ? now : lossAt();
  }

  /// Probes that the budget delayed must still be sent, and have their time.
  private long lossAt() {
    if (!limited) {
      return beat.lossAt();
    }
    return unanswered < missed ? Long.MAX_VALUE : Math.max(beat.lossAt(), askedAt + interval / 2);
  }

  /// Detects loss, by interval or by doubt; only after everything that the member received was
  /// handled.
  public void look(User user, long now) {
    if (asker != user) {
      return;
    }
    boolean lost = beat.lost(now);
    if (earlyLoss.lost(now)) {
      beat.lose();
      earlyLoss.reset(now);
      lost = true;
    }
    if (lost) {
      silent(now);
    }
  }

  public long everyNanos() {
    return beat.everyNanos();
  }

  /// The same in a doubt, and with traffic unless the target is limited.
  public long intervalNanos() {
    return interval;
  }

  /// When the first probe without an answer was sent; the past when there is none.
  public long askedSince() {
    return askedSince;
  }

  /// When the next periodic probe is due, [Long#MAX_VALUE] when this member cannot send it.
  public long nextSend(User user) {
    long extra = others(user) ? beat.everyNanos() : 0;
    return users.contains(user) ? periodicAt() + extra : Long.MAX_VALUE;
  }

  /// When [#look], [#pace] or a probe in doubt is due with no frame coming.
  ///
  /// @param from the user will not call [#look] before
  public long changesAt(User user, long from, long now) {
    if (!users.contains(user)) {
      return Long.MAX_VALUE;
    }
    long at =
        asker == user
            ? Math.min(Math.max(lossAt(), from), earlyChangesAt(from, now))
            : earlyAt(now);
    boolean waits = beat.hearing() && beat.everyNanos() > interval && unanswered > 0;
    return waits ? Math.min(at, doubtAt()) : at;
  }

  private long earlyChangesAt(long from, long now) {
    if (!limited) {
      return earlyLoss.changesAt(from, now);
    }
    // The worker stays awake until the verdict, because a long sleep would count as a stall.
    boolean judges = beat.hearing() && unanswered > 0 && earlyLoss.doubts(now);
    return Math.min(
        earlyAt(now), judges ? now + EarlyLoss.hurryNanos(interval) / 2 : Long.MAX_VALUE);
  }
}
