package braid.ssi.silence;

/// The state of a monitor that waits for an answer. The first row that applies is the state, and
/// any answer leads back to the first. Only [#SILENT] is a verdict.
///
/// | state | applies while | evidence |
/// |---|---|---|
/// | WAITING | the monitor's own time is not over | intervals; twice the recent response time |
/// | UNREAD | the answer may be in our receive queue | [ReceiveState] |
/// | IN_TRANSIT | our probe may not be on the wire yet | completions; our own data before it |
/// | PEER_LATE | the far process may only lack a processor | its kernel answers; its lateness |
/// | SILENT | none of these | |
///
/// The monitor's own time stands still while our worker does (`StallMeter`), and starts again while
/// our guest holds every receive buffer ([braid.port.Port#blocked]).
public enum Silence {
  WAITING,
  UNREAD,
  IN_TRANSIT,
  PEER_LATE,
  SILENT;

  /// For a time that a monitor does not have.
  public static final long NONE = Long.MIN_VALUE;

  /// The state at `now`.
  ///
  /// @param dueAt        when the monitor's own time is over
  /// @param read         everything that arrived was read
  /// @param transitUntil until when our probe may be on its way to the wire, or [#NONE]
  /// @param lateUntil    until when the far process may be late, or [#NONE]
  public static Silence of(long now, long dueAt, boolean read, long transitUntil, long lateUntil) {
    if (now < dueAt) {
      return WAITING;
    }
    if (!read) {
      return UNREAD;
    }
    if (now < transitUntil) {
      return IN_TRANSIT;
    }
    return now < lateUntil ? PEER_LATE : SILENT;
  }
}
