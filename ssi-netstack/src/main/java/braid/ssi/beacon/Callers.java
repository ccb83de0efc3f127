package braid.ssi.beacon;

import static braid.ssi.beacon.Schedule.MS;
import static braid.ssi.beacon.Schedule.NEVER;

import braid.ssi.beacon.PeerTable.Peer;
import java.util.ArrayList;
import java.util.List;

/// Serves the peers that probe this NIC, so that they can tell a full port from a broken one.
///
/// A reply that the host's send queue drops is sent again. And when a busy peer's probes stop, it
/// is probed out of turn. If its port can only receive, those probes arrive at once, which shows it
/// that no queue holds its replies.
///
/// **Thread**: the worker. Nothing is allocated.
final class Callers {
  /// Further peers only get their replies.
  private static final int MOST = 16;

  /// A peer is busy after so many probes in a row, each within [#BUSY_NANOS] of the one before.
  private static final int BUSY_PROBES = 5;

  private static final long BUSY_NANOS = PeerTable.WITNESSES * PeerTable.BUSY_NANOS + 5 * MS;

  /// The probes out of turn. They are too few to make this NIC look busy in return.
  private static final int REMINDERS = 2;

  private static final long REMINDER_NANOS = 15 * MS;

  /// How long a reply is sent again.
  private static final long REPLY_NANOS = 100 * MS;

  /// Two clocks drift apart by less than one part in so many.
  private static final int DRIFT = 5_000;

  /// Sends a reply.
  interface Replier {
    /// Answers the plain probe of [Peer#probedAt].
    ///
    /// @return its [BeaconSender#ticket]
    long reply(Peer peer);
  }

  /// What is known of one peer's probes.
  static final class Calls {
    private long heardAt = NEVER;
    private int inRow;
    private int reminders;

    /// The least recent difference between our clock and the time in a probe.
    private long offset;

    /// One of those probes came through an empty queue. Otherwise all may have been equally late.
    private boolean calibrated;

    /// When its last probe is to be answered again; NEVER if it has been.
    private long replyAt = NEVER;
  }

  private final PeerTable.Prober prober;
  private final Replier replier;
  private final List<Peer> served = new ArrayList<>(MOST);

  Callers(PeerTable.Prober prober, Replier replier) {
    this.prober = prober;
    this.replier = replier;
  }

  /// Answers the plain probe of [Peer#probedAt].
  ///
  /// @param queueEmpty the switch's queue for this port is known to be empty
  /// @return whether that probe has waited in no queue
  boolean answer(Peer peer, boolean queueEmpty, long now) {
    Calls calls = peer.calls;
    long offset = now - peer.probedAt;
    long elapsed = now - calls.heardAt;
    boolean first = calls.heardAt == NEVER;
    boolean prompt = calls.calibrated && offset - calls.offset <= Congestion.QUEUED_NANOS;
    calls.offset = first ? offset : Math.min(offset, calls.offset + elapsed / DRIFT);
    calls.calibrated |= queueEmpty;
    calls.inRow = elapsed <= BUSY_NANOS ? Math.min(BUSY_PROBES, calls.inRow + 1) : 1;
    calls.reminders = calls.inRow == BUSY_PROBES ? REMINDERS : 0;
    calls.heardAt = now;
    reply(peer, now);
    if (!done(calls) && served.size() < MOST && !served.contains(peer)) {
      served.add(peer);
    }
    return prompt;
  }

  private void reply(Peer peer, long now) {
    boolean again =
        replier.reply(peer) == BeaconSender.DROPPED && now - peer.calls.heardAt < REPLY_NANOS;
    peer.calls.replyAt = again ? now + BeaconSender.RESEND_NANOS : NEVER;
  }

  private static boolean done(Calls calls) {
    return calls.reminders == 0 && calls.replyAt == NEVER;
  }

  /// Sends what is due.
  void serve(Schedule turn) {
    for (int i = served.size() - 1; i >= 0; i--) {
      Peer peer = served.get(i);
      Calls calls = peer.calls;
      if (calls.replyAt != NEVER && turn.due(calls.replyAt)) {
        reply(peer, turn.now());
      }
      long remindAt = calls.heardAt + BUSY_NANOS + (REMINDERS - calls.reminders) * REMINDER_NANOS;
      if (calls.reminders > 0 && turn.due(remindAt)) {
        calls.reminders--;
        prober.probe(peer, 0, 0);
      }
      if (done(calls)) {
        served.remove(i);
      }
    }
  }
}
