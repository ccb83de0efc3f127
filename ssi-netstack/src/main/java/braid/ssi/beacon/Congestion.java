package braid.ssi.beacon;

import static braid.ssi.beacon.Schedule.MS;
import static braid.ssi.beacon.Schedule.NEVER;
import static braid.ssi.beacon.Schedule.SECOND;

/// Tells a port that is only overloaded from one that is broken. A full queue delays the probes
/// that it does not drop, and a bad cable does not.
///
/// **Thread**: the worker. Nothing is allocated.
final class Congestion {
  /// The longest that a probe or its reply is expected to wait in a queue.
  static final long PATIENCE_NANOS = 500 * MS;

  /// A reply that is this much slower than its witness's fastest has waited in a queue.
  private static final long QUEUED_NANOS = 2 * MS;

  /// Nobody waits for the failover of an idle port, and traffic may just be filling its queue.
  private static final long IDLE_NANOS = 200 * MS;

  /// A port that answers again so soon after its traffic has left it was probably overloaded.
  private static final long FALSE_ALARM_NANOS = SECOND;

  private static final long AFTER_FALSE_ALARM_NANOS = 300 * SECOND;
  private static final long AFTER_DROP_NANOS = 15 * SECOND;

  private long overloadedUntil = NEVER;
  private long patientUntil = NEVER;

  /// When ARP requests last seemed dropped, and how many of their replies are still missing.
  private long arpDroppedAt = NEVER;

  private int arpDropped;

  /// The port carries half of its line rate, or the monitor's own socket has a backlog.
  void overloaded(long now) {
    overloadedUntil = now + SECOND;
  }

  /// Whether a reply, and the loss before it, says something about the cable.
  ///
  /// @param missed probes before it without a reply
  /// @param delay  by how much it was slower than the fastest of its witness
  boolean measures(int missed, long delay, long now) {
    boolean congested = congested(delay, now);
    if (congested && missed > 0) {
      patientUntil = Math.max(patientUntil, now + AFTER_DROP_NANOS);
    }
    return !congested;
  }

  /// The same for an ARP reply. It does not name its request, so the others may only be late.
  boolean measuresArp(int missed, long delay, long now) {
    boolean congested = congested(delay, now);
    if (congested && missed > 0) {
      patientUntil = patientUntil();
      arpDroppedAt = now;
      arpDropped = missed;
    }
    return !congested;
  }

  /// Counts a further reply of the host that has answered in [#measuresArp].
  void lateArp(long now) {
    if (arpDropped > 0 && now - arpDroppedAt < PATIENCE_NANOS) {
      arpDropped--;
    }
  }

  private boolean congested(long delay, long now) {
    return delay > QUEUED_NANOS || now < overloadedUntil;
  }

  private long patientUntil() {
    return arpDropped > 0 ? Math.max(patientUntil, arpDroppedAt + AFTER_DROP_NANOS) : patientUntil;
  }

  /// The port answers again, `silence` after it was found silent.
  void recovered(long silence, long now) {
    if (silence < FALSE_ALARM_NANOS) {
      patientUntil = now + AFTER_FALSE_ALARM_NANOS;
    }
  }

  /// How long replies may be missing before that counts.
  ///
  /// @param delay of the last replies, at the least delayed witness
  /// @param lossy the port has lately lost probes
  long patience(long delay, boolean busy, boolean lossy, long now) {
    if (lossy || now < patientUntil()) {
      return PATIENCE_NANOS;
    }
    return Math.clamp(8 * delay, busy ? 0 : IDLE_NANOS, PATIENCE_NANOS);
  }
}
