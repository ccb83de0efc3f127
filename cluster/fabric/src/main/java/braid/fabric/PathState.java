package braid.fabric;

import braid.fabric.FabricPath.Use;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One path of a session: dials it, proves it with probes, and holds its connection until the
/// session takes it.
///
/// ```
///   IDLE ──time──► DIALING ──► PROVING ──answer──► STANDBY ──taken──► ACTIVE
///    ▲                └───────────┴──── any fault ────┴─────────────────┘
/// ```
/// The first probes and their answers fill packets, so a path that drops full-sized packets in
/// either direction never becomes a standby.
///
/// **Thread**: the worker's.
final class PathState implements PathDialer.Outcome {
  /// How often a probe is long again: the MTU on the way may change.
  private static final long LONG_EVERY_NANOS = 60_000_000_000L;

  /// While the session has another path, attempts are this many times further apart.
  private static final int RELAXED = 5;

  /// How long a path that failed under the session must work before the session returns to it.
  /// Doubles with each such failure, and starts again after [#HOLD_MAX_NANOS] of use.
  private static final long HOLD_NANOS = 2_000_000_000L;

  private static final long HOLD_MAX_NANOS = 64_000_000_000L;
  private static final long NONE = Long.MAX_VALUE;

  private enum State {
    IDLE,
    DIALING,
    PROVING,
    STANDBY,
    ACTIVE,
    CLOSED
  }

  private final SessionContext context;
  private final Consumer<PathState> dial;
  private final Redial redial;
  private FabricPath path;
  private State state = State.IDLE;
  private @Nullable Connection connection;
  private @Nullable RecordReader reader;
  private @Nullable CloseReason fault;
  private @Nullable CloseReason unreported;
  private long failedAt;
  private long retryNanos;
  private long askedAt = NONE;
  private long answeredAt;
  private long since;
  private long holdNanos;
  private long leastRoundTrip = NONE;
  private long longProbeAt;

  /// @param dial begins an attempt whose outcome comes here
  PathState(FabricPath path, SessionContext context, Consumer<PathState> dial) {
    this.path = path;
    this.context = context;
    this.dial = dial;
    this.redial = new Redial(context.timing(), context.random());
    this.failedAt = context.clock().nanos();
  }

  FabricPath path() {
    return path;
  }

  /// The same address with another rank or other links.
  void path(FabricPath changed) {
    path = changed;
  }

  boolean works() {
    return state == State.STANDBY || state == State.ACTIVE;
  }

  /// It is a standby and has answered its last probe.
  boolean ready() {
    return state == State.STANDBY && askedAt == NONE;
  }

  /// It is ready, and was so for its hold time at its last answer.
  boolean settled() {
    return ready() && answeredAt - since >= holdNanos;
  }

  long answeredAt() {
    return answeredAt;
  }

  /// The shortest time there and back, nanoseconds; 0 while unknown.
  long roundTrip() {
    return leastRoundTrip == NONE ? 0 : leastRoundTrip;
  }

  /// A probe or a ping took so long there and back.
  void measured(long nanos) {
    leastRoundTrip = Math.min(leastRoundTrip, nanos);
  }

  /// The last fault, once.
  @Nullable CloseReason takeFault() {
    CloseReason last = unreported;
    unreported = null;
    return last;
  }

  FabricPath.Status status() {
    if (works()) {
      return new FabricPath.Status(path, state == State.ACTIVE ? Use.ACTIVE : Use.STANDBY, "");
    }
    return fault == null
        ? new FabricPath.Status(path, Use.UNUSED, "")
        : new FabricPath.Status(path, Use.FAILED, fault.detail());
  }

  /// Dials, probes and reads answers, as far as that is due.
  ///
  /// @param relaxed the session has a path
  void turn(boolean relaxed, long now) {
    Connection at = connection;
    if (at != null && reader != null) {
      read(at, reader, now);
    }
    if (now < deadline(relaxed)) {
      return;
    }
    if (state == State.IDLE) {
      state = State.DIALING;
      dial.accept(this);
    } else if (askedAt == NONE) {
      probe(now);
    } else {
      String detail =
          state == State.PROVING
              ? "it connects, but full-sized packets get no answer: unless the peer is"
                  + " overloaded, compare the MTUs on the way"
              : "it stopped answering probes";
      fail(new CloseReason(FabricEvent.Kind.HUNG, detail), now);
    }
  }

  long deadline(boolean relaxed) {
    Timing timing = context.timing();
    return switch (state) {
      case IDLE -> failedAt + (relaxed ? RELAXED * retryNanos : retryNanos);
      // At whole multiples, so that the worker wakes once for all paths.
      case PROVING, STANDBY ->
          askedAt == NONE
              ? (Math.floorDiv(answeredAt, timing.hung()) + 1) * timing.hung()
              : askedAt + timing.hello();
      case DIALING, ACTIVE, CLOSED -> NONE;
    };
  }

  /// As [braid.port.Port#arm].
  boolean arm() {
    return connection != null && reader != null && connection.arm(reader.rest(), false);
  }

  private void read(Connection from, RecordReader records, long now) {
    from.awake();
    CloseReason ending = from.ending();
    records.look();
    for (int type = records.next(); type != RecordReader.NONE; type = records.next()) {
      if (type != Records.PROBE || askedAt == NONE) {
        fail(new CloseReason(FabricEvent.Kind.REFUSED, "the peer takes no standby here"), now);
        return;
      }
      answered(records.length(), now);
    }
    records.done();
    if (ending != null) {
      fail(ending, now);
    }
  }

  private void answered(int bytes, long now) {
    if (bytes == Records.PROBE_LONG && connection != null) {
      askedAt = now;
      Probes.send(connection, Records.PROBE_PACKET);
      return;
    }
    measured(now - askedAt);
    askedAt = NONE;
    answeredAt = now;
    if (state == State.PROVING) {
      state = State.STANDBY;
      since = now;
      fault = null;
    } else {
      redial.reset();
    }
  }

  /// Sends a probe, unless one is under way or there is no standby connection.
  void probe(long now) {
    if (connection != null && askedAt == NONE) {
      askedAt = now;
      boolean padded = now >= longProbeAt;
      longProbeAt = padded ? now + LONG_EVERY_NANOS : longProbeAt;
      Probes.send(connection, padded ? Records.PROBE_LONG : 0);
    }
  }

  @Override
  public void dialed(Connection made) {
    if (state != State.DIALING) {
      made.abort();
      return;
    }
    state = State.PROVING;
    connection = made;
    reader = new RecordReader(made);
    longProbeAt = context.clock().nanos();
    probe(longProbeAt);
  }

  @Override
  public void failed(CloseReason why) {
    if (state == State.DIALING) {
      fail(why, context.clock().nanos());
    }
  }

  /// The session uses this path from now on.
  ///
  /// @return the standby connection, which the caller owns; null when there is none
  @Nullable Connection take(long now) {
    Connection taken = connection;
    connection = null;
    reader = null;
    askedAt = NONE;
    state = State.ACTIVE;
    since = now;
    return taken;
  }

  /// The session's connection on this path has ended, or was given up.
  void lost(CloseReason why, long now) {
    if (now - since >= HOLD_MAX_NANOS) {
      holdNanos = 0;
      redial.reset();
    }
    // A goodbye has arrived, so the path works.
    if (why.kind() != FabricEvent.Kind.PEER_CLOSED) {
      holdNanos = Math.clamp(2 * holdNanos, HOLD_NANOS, HOLD_MAX_NANOS);
    }
    fail(why, now);
    unreported = null; // the session reports its own faults
  }

  private void fail(CloseReason why, long now) {
    disconnect();
    state = State.IDLE;
    fault = why;
    unreported = why;
    failedAt = now;
    retryNanos = redial.next();
  }

  /// It is not needed for now: a later [#turn] dials it again.
  void rest() {
    disconnect();
    fault = null;
    retryNanos = 0;
    if (state != State.DIALING) {
      state = State.IDLE;
    }
  }

  /// Ends it for good.
  void close() {
    disconnect();
    state = State.CLOSED;
  }

  private void disconnect() {
    if (connection != null) {
      connection.abort();
    }
    connection = null;
    reader = null;
    askedAt = NONE;
  }
}
