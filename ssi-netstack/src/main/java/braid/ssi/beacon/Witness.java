package braid.ssi.beacon;

import static braid.ssi.beacon.Schedule.MS;
import static braid.ssi.beacon.Schedule.NEVER;

import braid.ssi.silence.Silence;

/// The replies of one peer or LAN host. Its own time is over after three probes without a reply,
/// each of which gets twice the recent response time; then [Silence] decides. A probe does not
/// count as one of the three while [Congestion] explains why its reply is missing.
final class Witness {
  /// The shortest time between two probes without a reply.
  static final long RETRY_NANOS = 4 * MS;

  private static final long RETRY_MAX_NANOS = 100 * MS;
  private static final int TRIES = 3;

  /// A request to a host whose reply may be behind data is repeated after this time, and from then
  /// on as often as the limit for ARP allows.
  private static final long HOST_QUEUED_NANOS = 400 * MS;

  static final long HOST_DROPPED_NANOS = 150 * MS;

  /// How long a peer's process may wait for a processor.
  private static final long PEER_LATE_NANOS = 150 * MS;

  /// Replies that are missing for longer than one retry of ARP are an outage, and no loss.
  private static final long OUTAGE_NANOS = 1_300 * MS;

  /// A kernel replies, not a process; and its probes are scarce, so those after [#TRIES] are far
  /// apart.
  private final boolean host;

  private final Congestion congestion;

  private Silence silence = Silence.WAITING;

  /// The probes without a reply, up to [#TRIES], and those of them that count towards silence.
  private int misses;

  private int tries;

  /// When the first of the [#tries] was sent.
  private long triedSince;

  /// The [BeaconSender#ticket] of the last try.
  private long ticket = BeaconSender.LEFT;

  /// The last try that has waited in the host's send queue has not left it before this time.
  private long leavesAt = NEVER;

  /// See [Congestion#pauseEndsAt].
  private long pauseEndsAt = NEVER;

  /// A queue explains the missing reply, so further probes are no tries for now.
  private boolean queued;

  /// A queue of this port has explained a wait for the next reply, and for the last one.
  private boolean waited;

  private boolean waitedForLast;
  private boolean delayExplained;

  /// The host's send queue has dropped the last probe for lack of room.
  private boolean dropped;

  private long askedSince = NEVER;
  private long askedAt = NEVER;
  private long repeatedAt;
  private long lostAt;
  private long dueAt;
  private long confirmedAt = NEVER;
  private long slowest;
  private long fastest;
  private long delay;
  private long transit;

  Witness(boolean host, Congestion congestion) {
    this.host = host;
    this.congestion = congestion;
  }

  /// Forgets the probes without a reply.
  void reset() {
    silence = Silence.WAITING;
    misses = 0;
    tries = 0;
    ticket = BeaconSender.LEFT;
    queued = false;
    waited = false;
    dropped = false;
  }

  /// Forgets the replies, too.
  void clear() {
    reset();
    askedAt = NEVER;
    confirmedAt = NEVER;
  }

  /// A probe has been sent.
  ///
  /// @param place its [BeaconSender#ticket]
  void asked(long now, long place) {
    askedSince = misses == 0 ? now : askedSince;
    boolean repeatsDropped = dropped;
    dropped = place == BeaconSender.DROPPED && congestion.inSendQueue(place, askedSince, now);
    waited |= dropped;
    askedAt = now;
    if (!repeatsDropped) {
      repeatedAt = misses == 1 ? now : repeatedAt;
      misses = Math.min(TRIES, misses + 1);
    }
    if (tries < TRIES && !queued && !dropped) {
      ticket = place;
      dueAt = now + patience();
      triedSince = tries == 0 ? now : triedSince;
      tries++;
    }
  }

  /// The probe of time `sentAt` was answered. A slow reply is forgotten by a quarter with each
  /// further one, and one that has waited in a queue of this port is not slow.
  void answered(long sentAt, long now) {
    waitedForLast = waited;
    delayExplained = congestion.explains(waited);
    // A port may be full from the start, so that no reply shows the time without a queue.
    long first = delayExplained ? Congestion.QUEUED_NANOS : Long.MAX_VALUE;
    fastest = Math.min(known() ? fastest : first, now - sentAt);
    delay = now - sentAt - fastest;
    if (!lost()) {
      long took = now - (misses > 0 ? askedSince : sentAt);
      took = delayExplained ? Math.min(took, fastest) : took;
      slowest = known() ? Math.max(took, slowest - slowest / 4) : fastest;
    }
    confirmedAt = sentAt;
    reset();
  }

  /// How many probes before the one of time `sentAt` were lost; to be asked before [#answered].
  int missedBefore(long sentAt, long now) {
    if (misses < 2 || sentAt < repeatedAt || !known() || now - askedSince > OUTAGE_NANOS) {
      return 0;
    }
    return sentAt >= askedAt ? misses - 1 : 1;
  }

  /// By how much its last reply was slower than its fastest.
  long delay() {
    return delay;
  }

  /// Whether a queue of this port has explained the wait for its last reply.
  boolean waited() {
    return waitedForLast;
  }

  /// Its [#delay], or 0 if a queue of this port has caused that.
  long unexplainedDelay() {
    return delayExplained ? 0 : delay;
  }

  /// Whether its first open probe has had its time, or `longest` if that is shorter.
  boolean missedFirst(Schedule turn, long longest) {
    long waitedFor = Math.max(triedSince, leavesAt) + Math.min(patience(), longest);
    return tries > 0 && !queued && turn.passed(Math.max(askedSince + transit, waitedFor));
  }

  /// After which time another witness is to answer, to show that the fault is at this one's end;
  /// [Schedule#NEVER] if it is not in doubt.
  long suspectedAt() {
    return lost() ? lostAt : overdueSince();
  }

  private long patience() {
    return known() ? Math.clamp(2 * slowest, RETRY_NANOS, RETRY_MAX_NANOS) : RETRY_MAX_NANOS;
  }

  /// Moves its state, which only a reply takes back.
  ///
  /// @param earliest no silence counts before, because our worker stood still
  /// @param read     everything that arrived was read
  /// @param transit  how long a probe or its reply may wait in a queue that the host cannot see
  void judge(Schedule turn, long earliest, boolean read, long transit) {
    this.transit = transit;
    if (!open() || lost()) {
      return;
    }
    followQueues(turn);
    if (tries == TRIES && !queued && turn.due(Math.max(dueAt, earliest))) {
      long lateUntil = host ? Silence.NONE : triedSince + PEER_LATE_NANOS;
      long nextFrameAt = Math.max(pauseEndsAt, dueAt + congestion.frameInterval());
      long transitUntil = Math.max(askedSince + transit, nextFrameAt);
      Silence next = Silence.of(turn.now(), dueAt, read, transitUntil, lateUntil);
      silence = next.compareTo(silence) > 0 ? next : silence;
      lostAt = turn.now();
    }
  }

  private void followQueues(Schedule turn) {
    long now = turn.now();
    queued = false;
    pauseEndsAt = congestion.pauseEndsAt(now);
    if (congestion.behindArrivals(askedSince, now)) {
      // The queue may have dropped every reply so far, so the tries come after it has emptied. Of a
      // host only the last one must, because the limit for ARP leaves no room for more.
      queued = true;
      tries = host ? Math.min(tries, TRIES - 1) : 0;
      silence = Silence.WAITING;
      dueAt = now;
    } else if (tries > 0 && congestion.inSendQueue(ticket, askedSince, now)) {
      // The time of a try begins when it leaves. On a suspicion, the next does not wait for that.
      leavesAt = now + RETRY_NANOS;
      queued = tries == TRIES || (tries == 1 && congestion.routine(askedSince));
      if (queued) {
        triedSince = tries == 1 ? leavesAt : triedSince;
        dueAt = leavesAt + patience();
      }
      waited = true;
    }
    waited |= queued;
    if (queued || now < leavesAt) {
      turn.passed(now + RETRY_NANOS);
    }
  }

  /// When a probe without a reply is to be repeated.
  ///
  /// @param whileLost   the interval once it is lost
  /// @param whileQueued the interval for a peer while a queue explains its missing replies
  long retryAt(long whileLost, long whileQueued) {
    if (dropped) {
      return askedAt + BeaconSender.RESEND_NANOS; // it has not been on the wire
    }
    if (lost()) {
      return askedAt + whileLost;
    }
    if (queued && host) {
      return Math.max(askedSince + HOST_QUEUED_NANOS, askedAt + HOST_DROPPED_NANOS);
    }
    if (queued) {
      return askedAt + whileQueued;
    }
    if (tries < TRIES) {
      // ARP is scarce, and a further frame of data would make the try worthless.
      return host ? Math.max(dueAt, pauseEndsAt) : dueAt;
    }
    return askedAt + (host ? RETRY_MAX_NANOS : 3 * RETRY_NANOS);
  }

  /// A probe has no reply yet.
  boolean open() {
    return misses > 0;
  }

  /// Further probes must go unanswered before it can be lost.
  boolean triesLeft() {
    return tries < TRIES;
  }

  /// When the first try was sent, once it had to be repeated; otherwise [Schedule#NEVER].
  long overdueSince() {
    return tries > 1 ? triedSince : NEVER;
  }

  /// When the first probe without a reply was sent; [Long#MAX_VALUE] if there is none.
  long missingSince() {
    return open() ? askedSince : Long.MAX_VALUE;
  }

  /// Its replies are missing, if only because its process is late.
  boolean quiet() {
    return silence.compareTo(Silence.PEER_LATE) >= 0;
  }

  boolean lost() {
    return silence == Silence.SILENT;
  }

  /// It has replied at some time.
  boolean known() {
    return confirmedAt != NEVER;
  }

  long askedAt() {
    return askedAt;
  }

  /// When the last probe that it answered was sent.
  long confirmedAt() {
    return confirmedAt;
  }
}
