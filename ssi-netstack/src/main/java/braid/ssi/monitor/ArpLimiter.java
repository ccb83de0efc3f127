package braid.ssi.monitor;

import braid.port.Clock;
import braid.port.Counter;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.Port;
import braid.port.PortCounters;
import braid.port.wrap.ThroughPort;
import org.jspecify.annotations.Nullable;

/// Wraps a NIC, and keeps the ARP probes of all its users, on any node, to 10 in any second.
///
/// It counts only probes without a configured interval ([ArpTarget#limited]), which carry a mark;
/// all other frames pass. A probe that is held back shares the result of the last probe on the wire
/// to the same target: it is answered here as soon as that one is. So users never lose a target
/// because there are many of them, and never hear one that has stopped answering.
///
/// | the target's last probes | a probe goes on the wire, as at most the n-th of its second |
/// |---|---|
/// | answered within a second | 5 |
/// | never answered, or three unanswered | 7, with pauses that grow to 400 ms |
/// | answered earlier | 8 |
/// | one or two unanswered | 10 |
///
/// Beyond 64 targets (an address, a VLAN and a kind of sender each), silent ones make room; beyond
/// 512 waiting probes, further ones get no answer.
///
/// The requests with which pooling tries a port have a limit of their own, see [TrialRequests].
///
/// **Thread**: the worker.
public final class ArpLimiter extends ThroughPort {
  private static final String SHARED = "arp_probes_shared";
  private static final String HELD = "arp_trials_held_back";
  private static final int TARGETS = 64;
  private static final int WAITERS = 512;
  private static final int SEARCH = 7;
  private static final int REFRESH = 8;
  private static final int RETRIES = 3;
  private static final long MS = 1_000_000;

  /// Less than the time between two probes of a burst.
  private static final long RETRY_NANOS = 4 * MS;

  private static final long SEARCH_STEP_NANOS = 20 * MS;
  private static final long SEARCH_MOST_NANOS = 400 * MS;

  /// How long an answer is fresh, and a probe waits for one.
  private static final long FRESH_NANOS = 1000 * MS;

  /// After this time an answer is no longer shared.
  private static final long VALID_NANOS = 5000 * MS;

  private static final class Target {
    long key;
    long mac;
    long asker;
    long sentAt = TargetEvidence.NEVER;
    long answeredAt = TargetEvidence.NEVER;
    int unanswered;

    boolean answers(long now) {
      return unanswered == 0 && now - answeredAt < VALID_NANOS;
    }
  }

  private static final class Waiter {
    long key;
    long mac;
    int ip;
    long since;
  }

  private final FramePool pool;
  private final Clock clock;
  private final ProbeBudget budget = new ProbeBudget();
  private final TrialRequests trials = new TrialRequests();
  private final Target[] targets = new Target[TARGETS];
  private final Waiter[] waiters = new Waiter[WAITERS];
  private PortCounters counted;
  private Counter shared;
  private Counter held;
  private int targetCount;
  private int waiterCount;

  /// A waiter may have an answer.
  private boolean ready;

  /// Wraps `nic`.
  ///
  /// @param pool frames for answers, at least 76 bytes each
  public ArpLimiter(Port nic, FramePool pool, Clock clock) {
    super(nic);
    this.pool = pool;
    this.clock = clock;
    this.counted = nic.counters();
    this.shared = counted.shared(SHARED);
    this.held = counted.shared(HELD);
    for (int i = 0; i < TARGETS; i++) {
      targets[i] = new Target();
    }
    for (int i = 0; i < WAITERS; i++) {
      waiters[i] = new Waiter();
    }
  }

  /// The budget of this port, for probes that reach the wire by another way.
  public ProbeBudget budget() {
    return budget;
  }

  @Override
  public void send(Frame[] frames, int count) {
    int kept = 0;
    for (int i = 0; i < count; i++) {
      Frame frame = frames[i];
      boolean trial = TrialRequests.counts(ArpProbe.mark(frame));
      if (trial
          ? trials.admits(frame, clock.nanos())
          : !ArpProbe.limited(frame) || admits(frame, clock.nanos())) {
        frames[kept++] = frame;
      } else {
        followCounters();
        (trial ? held : shared).add(1);
        frame.release();
      }
    }
    super.send(frames, kept);
  }

  /// The port inside may have been replaced, and its counters with it.
  private void followCounters() {
    if (!counters().equals(counted)) {
      counted = counters();
      shared = counted.shared(SHARED);
      held = counted.shared(HELD);
    }
  }

  private boolean admits(Frame probe, long now) {
    long key = key(ArpProbe.targetIp(probe), ArpProbe.senderIp(probe), probe);
    Target target = findOrAdd(key, now);
    if (target == null) {
      return false;
    }
    if (now < sendsAt(target, now)) {
      await(key, probe, now);
      ready |= target.answers(now);
      return false;
    }
    if (target.unanswered >= RETRIES - 1) {
      // The sender's own broadcast, for a target with a new MAC, may be held back.
      probe.putMac(Ethernet.DESTINATION, Ethernet.BROADCAST);
    }
    target.asker = probe.mac(Ethernet.SOURCE);
    target.sentAt = now;
    target.unanswered++;
    budget.sent(now);
    return true;
  }

  private long sendsAt(Target target, long now) {
    if (silent(target)) {
      long pause = Math.min(SEARCH_MOST_NANOS, target.unanswered * SEARCH_STEP_NANOS);
      return Math.max(budget.freeAt(SEARCH), target.sentAt + pause);
    }
    if (target.unanswered > 0) {
      return Math.max(budget.freeAt(ProbeBudget.MOST), target.sentAt + RETRY_NANOS);
    }
    return budget.freeAt(now - target.answeredAt < FRESH_NANOS ? ProbeBudget.SUSPICION : REFRESH);
  }

  private static boolean silent(Target target) {
    return target.answeredAt == TargetEvidence.NEVER || target.unanswered >= RETRIES;
  }

  /// A target may answer one kind of sender and ignore the other ([ArpSender]).
  private static long key(int host, int asker, Frame frame) {
    return (long) host << 32 | ProbeVlan.vlan(frame) << 1 | (ArpProbe.linkLocal(asker) ? 1 : 0);
  }

  private @Nullable Target find(long key) {
    for (int i = 0; i < targetCount; i++) {
      if (targets[i].key == key) {
        return targets[i];
      }
    }
    return null;
  }

  private @Nullable Target findOrAdd(long key, long now) {
    Target target = find(key);
    if (target != null) {
      return target;
    }
    target = targetCount < TARGETS ? targets[targetCount++] : replaceable(now);
    if (target != null) {
      target.key = key;
      target.sentAt = TargetEvidence.NEVER;
      target.answeredAt = TargetEvidence.NEVER;
      target.unanswered = 0;
    }
    return target;
  }

  /// Of the targets that do not answer, the one that was probed longest ago.
  private @Nullable Target replaceable(long now) {
    Target oldest = null;
    for (Target target : targets) {
      if (now - target.answeredAt >= VALID_NANOS
          && (oldest == null || target.sentAt < oldest.sentAt)) {
        oldest = target;
      }
    }
    return oldest;
  }

  private void await(long key, Frame probe, long now) {
    long mac = probe.mac(Ethernet.SOURCE);
    for (int i = waiterCount - 1; i >= 0; i--) {
      Waiter other = waiters[i];
      if (now - other.since >= FRESH_NANOS || (other.key == key && other.mac == mac)) {
        remove(i);
      }
    }
    if (waiterCount < WAITERS) {
      Waiter waiter = waiters[waiterCount++];
      waiter.key = key;
      waiter.mac = mac;
      waiter.ip = ArpProbe.senderIp(probe);
      waiter.since = now;
    }
  }

  private void remove(int index) {
    Waiter removed = waiters[index];
    waiters[index] = waiters[--waiterCount];
    waiters[waiterCount] = removed;
  }

  @Override
  public int receive(Frame[] into, int max) {
    // First, so that a full receive queue does not delay them.
    int got = ready ? answer(into, max, clock.nanos()) : 0;
    if (got > 0) {
      return got;
    }
    got = super.receive(into, max);
    for (int i = 0; i < got && (targetCount > 0 || trials.awaitsReply()); i++) {
      if (ArpProbe.operation(into[i]) == ArpProbe.REPLY) {
        replied(into[i]);
        trials.replied(into[i], clock.nanos());
      }
    }
    return got;
  }

  private void replied(Frame reply) {
    Target target = find(key(ArpProbe.senderIp(reply), ArpProbe.targetIp(reply), reply));
    if (target != null && reply.mac(Ethernet.DESTINATION) == target.asker) {
      target.mac = ArpProbe.senderMac(reply);
      target.answeredAt = clock.nanos();
      target.unanswered = 0;
      ready |= waiterCount > 0;
    }
  }

  private int answer(Frame[] into, int max, long now) {
    int count = 0;
    int i = waiterCount - 1;
    for (; i >= 0 && count < max; i--) {
      Waiter waiter = waiters[i];
      Target target = find(waiter.key);
      if (target != null && target.answers(now)) {
        Frame frame = now - waiter.since < FRESH_NANOS ? pool.take() : null;
        if (frame != null) {
          ArpProbe.reply(frame, target.mac, (int) (waiter.key >>> 32), waiter.mac, waiter.ip);
          ProbeVlan.insert(frame, (int) waiter.key >>> 1);
          into[count++] = frame;
        }
        remove(i);
      }
    }
    ready = i >= 0;
    return count;
  }

  @Override
  public boolean arm() {
    return super.arm() || ready;
  }
}
