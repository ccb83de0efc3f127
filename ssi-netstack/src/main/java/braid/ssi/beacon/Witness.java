package braid.ssi.beacon;

import static braid.ssi.beacon.Schedule.MS;
import static braid.ssi.beacon.Schedule.NEVER;

import braid.ssi.silence.Silence;

/// The replies of one peer or LAN host. Its own time is over after three probes without a reply,
/// each of which gets twice the recent response time; then [Silence] decides.
final class Witness {
  /// The shortest time between two probes without a reply.
  static final long RETRY_NANOS = 4 * MS;

  private static final long RETRY_MAX_NANOS = 100 * MS;
  private static final int TRIES = 3;

  /// How long a peer's process may wait for a processor.
  private static final long PEER_LATE_NANOS = 150 * MS;

  /// Replies that are missing for longer than one retry of ARP are an outage, and no loss.
  private static final long OUTAGE_NANOS = 1_300 * MS;

  /// A kernel replies, not a process; and its probes are scarce, so those after [#TRIES] are far
  /// apart.
  private final boolean host;

  private Silence silence = Silence.WAITING;
  private int misses;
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

  Witness(boolean host) {
    this.host = host;
  }

  /// Forgets the probes without a reply.
  void reset() {
    silence = Silence.WAITING;
    misses = 0;
  }

  /// Forgets the replies, too.
  void clear() {
    reset();
    askedAt = NEVER;
    confirmedAt = NEVER;
  }

  void asked(long now) {
    askedSince = misses == 0 ? now : askedSince;
    repeatedAt = misses == 1 ? now : repeatedAt;
    askedAt = now;
    if (misses < TRIES) {
      misses++;
      dueAt = now + patience();
    }
  }

  /// The probe of time `sentAt` was answered. A slow reply is forgotten by a quarter with each
  /// further one.
  void answered(long sentAt, long now) {
    fastest = known() ? Math.min(fastest, now - sentAt) : now - sentAt;
    delay = now - sentAt - fastest;
    if (!lost()) {
      long took = now - (misses > 0 ? askedSince : sentAt);
      slowest = known() ? Math.max(took, slowest - slowest / 4) : now - sentAt;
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

  /// Whether its first open probe has had its time, or `longest` if that is shorter.
  boolean missedFirst(Schedule turn, long longest) {
    return open() && turn.passed(askedSince + Math.max(transit, Math.min(patience(), longest)));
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
  /// @param transit  how long a probe or its reply may wait behind data
  void judge(Schedule turn, long earliest, boolean read, long transit) {
    this.transit = transit;
    if (misses == TRIES && !lost() && turn.due(Math.max(dueAt, earliest))) {
      long lateUntil = host ? Silence.NONE : askedSince + PEER_LATE_NANOS;
      Silence next = Silence.of(turn.now(), dueAt, read, askedSince + transit, lateUntil);
      silence = next.compareTo(silence) > 0 ? next : silence;
      lostAt = turn.now();
    }
  }

  /// When a probe without a reply is to be repeated.
  ///
  /// @param whileLost the interval once it is lost
  long retryAt(long whileLost) {
    if (lost()) {
      return askedAt + whileLost;
    }
    return misses < TRIES ? dueAt : askedAt + (host ? RETRY_MAX_NANOS : 3 * RETRY_NANOS);
  }

  /// A probe has no reply yet.
  boolean open() {
    return misses > 0;
  }

  /// When the first probe without a reply was sent, once it had to be repeated; otherwise
  /// [Schedule#NEVER].
  long overdueSince() {
    return misses > 1 ? askedSince : NEVER;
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
