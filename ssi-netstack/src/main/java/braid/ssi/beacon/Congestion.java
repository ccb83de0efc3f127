package braid.ssi.beacon;

import static braid.ssi.beacon.Schedule.MS;
import static braid.ssi.beacon.Schedule.NEVER;
import static braid.ssi.beacon.Schedule.SECOND;

import braid.ssi.silence.RecentMaximum;

/// Tells a port that is only full from one that is broken, by evidence for each queue.
///
/// | queue | it explains a missing reply while |
/// |---|---|
/// | the host's send queue | it holds the probe, or has dropped it, and has lately sent data |
/// | the switch's queue for this port | it still delivers data, and is not known to be empty |
/// | any other on the way | the last replies of all witnesses were late |
///
/// **Thread**: the worker. Nothing is allocated.
final class Congestion {
  /// The longest that a probe or its reply is expected to wait in a queue.
  static final long PATIENCE_NANOS = 500 * MS;

  /// The longest that a queue is expected to drop every probe or reply.
  static final long DROPPING_NANOS = 2 * SECOND;

  /// The same for the many probes to peers that are not full themselves. The other NICs give a
  /// gateway behind this port up not much later.
  private static final long PEERS_DROPPING_NANOS = 800 * MS;

  /// The same on a port without peers, which the plan gives more time anyway.
  private static final long HOSTS_DROPPING_NANOS = SECOND;

  /// So many frames of the monitor cannot all have been lost to queues in that time.
  private static final int ENOUGH_FRAMES = 50;

  /// A frame that passes a queue at once so long after a probe shows that the reply is not in it.
  private static final long OVERTAKEN_NANOS = 10 * MS;

  /// This leaves the reply of a LAN host the rest of [#PATIENCE_NANOS] to pass a queue.
  private static final long DOUBT_NANOS = 150 * MS;

  /// Without a LAN host, all witnesses may be behind queues that have just filled.
  private static final long PEERS_QUEUED_NANOS = 400 * MS;

  /// A reply that is this much slower than its witness's fastest has waited in a queue.
  static final long QUEUED_NANOS = 2 * MS;

  /// The port is full if at least so many replies in a row are late, for [#STANDING_NANOS].
  private static final int STANDING_REPLIES = 4;

  private static final long STANDING_NANOS = 100 * MS;

  /// How long the signs of a full queue count. TCP empties a queue for a moment after each drop.
  private static final long MEMORY_NANOS = 2 * SECOND;

  /// The pauses in a full port's data are known after this time.
  private static final long MEASURED_NANOS = SECOND;

  /// Nobody waits for the failover of an idle port, and traffic may just be filling its queue.
  private static final long IDLE_NANOS = 200 * MS;

  /// The same once light traffic waits. It fills no queue, but others' may have filled one unseen.
  private static final long UNWATCHED_NANOS = 150 * MS;

  /// A port that answers again so soon after its traffic has left it was probably overloaded.
  private static final long FALSE_ALARM_NANOS = SECOND;

  private static final long AFTER_FALSE_ALARM_NANOS = 300 * SECOND;

  private final TrafficMeter traffic;
  private final BeaconSender sender;
  private final SendQueueDelay sendDelay;

  /// The times for which a port with bulk traffic has had no reply.
  private final RecentMaximum gaps = new RecentMaximum(MEMORY_NANOS);

  private long overloadedUntil = NEVER;
  private long patientUntil = NEVER;
  private long droppingUntil = NEVER;
  private long fullSince = NEVER;
  private long fullUntil = NEVER;
  private long lateSince = NEVER;
  private int lateReplies;
  private long repliedAt = NEVER;

  /// When a frame last arrived that had waited in no queue.
  private long promptAt = NEVER;

  /// Since when no probe has had a reply; [Long#MAX_VALUE] if none is open.
  private long waitingSince = Long.MAX_VALUE;

  private boolean hasPeers;
  private boolean peersFull;
  private long acceptedAtReply;

  Congestion(TrafficMeter traffic, BeaconSender sender) {
    this.traffic = traffic;
    this.sender = sender;
    this.sendDelay = new SendQueueDelay(sender);
  }

  /// The port carries half of its line rate, or the monitor's own socket has a backlog.
  void overloaded(long now) {
    overloadedUntil = now + SECOND;
  }

  /// Gathers the evidence for a turn of the monitor.
  ///
  /// @param askedSince when the oldest open probe was sent; [Long#MAX_VALUE] if there is none
  /// @param peers      some witnesses are peers
  /// @param allFull    each of those has said that its port is full
  void follow(long askedSince, boolean peers, boolean allFull, long now) {
    peersFull = peers && allFull;
    hasPeers = peers;
    waitingSince = Math.max(askedSince, repliedAt);
    sendDelay.follow(now);
    traffic.read(now, askedSince <= now - QUEUED_NANOS);
  }

  /// Notes a reply that its witness has just taken.
  ///
  /// @param missed probes before it without a reply
  /// @return whether the reply, and the loss before it, says something about the cable
  boolean replied(Witness witness, int missed, long now) {
    boolean late = witness.delay() > QUEUED_NANOS;
    boolean afterQueue = witness.waited() && (lateReplies > 0 || !traffic.flowing());
    lateSince = lateReplies == 0 ? now : lateSince;
    lateReplies = late ? Math.min(STANDING_REPLIES, lateReplies + 1) : 0;
    promptAt = late ? promptAt : now;
    boolean standing = lateReplies == STANDING_REPLIES && now - lateSince >= STANDING_NANOS;
    if (traffic.bulk() && (standing || (late && missed > 0))) {
      fullSince = full(now) ? fullSince : now;
      fullUntil = now + MEMORY_NANOS;
    }
    if (traffic.flowing() && waitingSince < now) {
      gaps.add(now - waitingSince, now);
    }
    if (missed > 0 && witness.unexplainedDelay() > QUEUED_NANOS) {
      droppingUntil = now + MEMORY_NANOS;
    }
    repliedAt = now;
    acceptedAtReply = sender.accepted();
    waitingSince = Long.MAX_VALUE;
    traffic.replied(witness.confirmedAt());
    return !late && now >= overloadedUntil && !(missed > 0 && (afterQueue || full(now)));
  }

  /// A peer's probe has arrived without waiting in a queue.
  void promptProbe(long now) {
    promptAt = now;
  }

  /// Whether the switch's queue for this port is known to be empty.
  boolean emptyQueue(long now) {
    return !traffic.bulk() || now - OVERTAKEN_NANOS <= promptAt;
  }

  /// Whether the port carries bulk traffic that has lately made replies wait.
  boolean full(long now) {
    return now < fullUntil;
  }

  /// Whether the peers are to expect late replies. A full send queue shows that before any reply.
  boolean delaysPeers(long now) {
    return full(now) || (traffic.sending() && sendDelay.longest(now) >= STANDING_NANOS);
  }

  /// Whether the delay of a reply that comes now is due to a queue of this port.
  ///
  /// @param waited such a queue has explained why it was missing
  boolean explains(boolean waited) {
    return (waited || traffic.flowing()) && !traffic.stale();
  }

  /// Whether the reply to a probe of time `askedAt` may be behind the data that still arrives, or
  /// may have been dropped from among it.
  boolean behindArrivals(long askedAt, long now) {
    if (!traffic.flowing() || now - askedAt >= DROPPING_NANOS) {
      return false;
    }
    long waited = now - Math.min(now, waitingSince) - sendDelay.recent(now);
    long longest =
        !hasPeers ? HOSTS_DROPPING_NANOS : peersFull ? DROPPING_NANOS : PEERS_DROPPING_NANOS;
    if (full(now)) {
      long usual = Math.clamp(8 * gaps.get(now), PATIENCE_NANOS, longest);
      return waited < (hasPeers && !peersFull ? usual : longest);
    }
    // The queue may have filled in an instant, unless a later frame has shown that it is empty.
    return waited < longest && promptAt < Math.min(askedAt, waitingSince) + OVERTAKEN_NANOS;
  }

  /// Whether the host's send queue still holds a frame behind data, or has dropped it for lack of
  /// room. A queue that sends nothing any more has hung, and explains nothing.
  ///
  /// @param ticket     see [BeaconSender#ticket]
  /// @param askedSince when the frame's witness was first asked in vain
  boolean inSendQueue(long ticket, long askedSince, long now) {
    long waited = now - askedSince;
    boolean moving = traffic.sending() || (traffic.stale() && waited < PATIENCE_NANOS);
    boolean enough =
        now - PEERS_DROPPING_NANOS >= waitingSince
            && sender.accepted() - acceptedAtReply >= ENOUGH_FRAMES;
    return moving && !enough && waited < DROPPING_NANOS && !sender.hasLeft(ticket);
  }

  /// Whether no reply was overdue when a probe was sent at `askedAt`.
  boolean routine(long askedAt) {
    return waitingSince >= askedAt - Witness.RETRY_NANOS;
  }

  /// Since when all replies are missing, if a LAN host is to be asked although data still arrives;
  /// otherwise [Schedule#NEVER]. The peers may be full too, and the host's reply needs time.
  long doubtedSince(long now) {
    return traffic.flowing() && now - DOUBT_NANOS >= waitingSince ? waitingSince : NEVER;
  }

  /// How long a reply may wait behind a single frame of the arriving data; 0 if none arrives.
  long frameInterval() {
    return traffic.flowing() ? traffic.usualPause() : 0;
  }

  /// Until when a pause in the arriving data may still end; [Schedule#NEVER] if there is none.
  long pauseEndsAt(long now) {
    boolean measured =
        full(now) && lateReplies == STANDING_REPLIES && now - fullSince >= MEASURED_NANOS;
    return traffic.flowing() ? NEVER : traffic.expectedUntil(full(now), measured);
  }

  /// The port answers again, `silence` after it was found silent.
  void recovered(long silence, long now) {
    if (silence < FALSE_ALARM_NANOS) {
      patientUntil = now + AFTER_FALSE_ALARM_NANOS;
    }
  }

  /// How long replies may be missing because of a queue that the host cannot see.
  ///
  /// @param delay the least [Witness#unexplainedDelay] of the witnesses
  /// @param watched a recent reply has shown the state of such queues
  /// @param lossy the port has lately lost probes
  /// @param onlyPeers all peers owe a reply, and no LAN host could vouch for the port
  long patience(
      long delay, boolean busy, boolean watched, boolean lossy, boolean onlyPeers, long now) {
    if (lossy || now < patientUntil || (now < droppingUntil && delay > QUEUED_NANOS)) {
      return PATIENCE_NANOS;
    }
    boolean light = busy && !traffic.bulk();
    long least;
    if (onlyPeers && !(light && watched)) {
      least = PEERS_QUEUED_NANOS;
    } else if (busy && watched) {
      least = 0;
    } else {
      least = light ? UNWATCHED_NANOS : IDLE_NANOS;
    }
    return Math.clamp(8 * delay, least, PATIENCE_NANOS);
  }
}
