package braid.fabric;

import braid.port.Clock;
import braid.port.Frame;
import braid.port.LinkState;
import braid.port.Port;
import braid.port.PortCounters;
import braid.port.hold.CopyPool;
import braid.port.hold.HoldLimit;
import braid.port.time.GraceSource;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// One end of a session: outlives the connections that carry it.
///
/// **Theory of operation.** Its state is a [SessionState]. Everything happens in [#turn] (bytes in,
/// timers) and [#flush] (bytes out), which the port's cable calls; time comes from the clock, bytes
/// from two rings, so a simulation runs the same code.
///
/// **A cut.** Frames that the far NIC has not taken stay held; received frames that were not taken
/// here are discarded, because the peer sends them again. The greetings of the next connection
/// contain the number from which each side goes on ([Records]). So a frame is delivered once and in
/// order, however often the connection is cut. Frames held for too long without a connection are
/// dropped and counted; before that a bond may take them back and send them another way.
///
/// **A move** to another path ([PathSet]) is a cut whose next connection is there already. The link
/// stays up meanwhile, and the old connection stays open until the peer has answered on the new
/// one, so that the peer sees no cut at all.
///
/// **A takeover** of the peer ends the session, but the link stays up and frames wait until the
/// peer's new process answers, for [#SUCCESSOR_NANOS] at most.
///
/// **Thread**: the worker's. **Never**: an exception because of a peer's data.
final class FabricSession implements Port {
  /// A connection that lasted this many initial back-offs resets the back-off.
  private static final int GOOD = 10;

  static final long SUCCESSOR_NANOS = 3_000_000_000L;

  /// After a move or a takeover the peer may be late for so long without evidence. The new
  /// connection gets the traffic at once, before it has a [Lifeline], and the last continuity
  /// checks were lost with the old one.
  static final long GRACE_NANOS = 1_000_000_000L;

  private static final long NEVER = Long.MAX_VALUE;

  private final SessionNames names;
  private final PortCounters counters;
  private final @Nullable PathSet paths;
  private final SessionContext context;
  private final Clock clock;
  private final Timing timing;
  private final Redial redial;
  private final Liveness liveness;
  private final Transmitter transmitter;
  private final HoldLimit hold;
  private final Receiver receiver;
  private final Outbox outbox = new Outbox();
  private final MemorySegment scratch = Arena.ofAuto().allocate(Records.HELLO_MAX, Long.BYTES);

  private SessionState state = SessionState.IDLE;
  private @Nullable Connection connection;
  private @Nullable RecordReader reader;

  /// The connection that a move is leaving.
  private @Nullable Connection left;

  /// How far the outgoing ring was written at the last [#flush].
  private long flushed;

  private long id;

  /// The peer has answered a greeting with this id: the session can go on.
  private boolean begun;

  private LinkState announced;
  private LinkState link = LinkState.DOWN;

  /// See [#queuesOffered].
  private int queuesOffered;

  private long redialAt;
  private long greetBy;
  private long upAt;
  private long downAt;

  /// Set when the peer ended the session for good: why.
  private @Nullable String over;

  /// The peer has closed an established session, and no other has begun since.
  private boolean peerClosed;

  private boolean announcedLeaving;
  private boolean peerLeaving;
  private Runnable leavingChanged = () -> {};

  /// Until when the link stays up for the peer's next process.
  private long successorBy = NEVER;

  private long graceUntil = Long.MIN_VALUE;

  FabricSession(
      SessionNames names, SessionContext context, MemorySegment memory, PortCounters counters) {
    this.names = names;
    this.counters = counters;
    this.paths = names.paths();
    this.context = context;
    this.clock = context.clock();
    this.timing = context.timing();
    this.redial = new Redial(timing, context.random());
    long now = clock.nanos();
    this.liveness = new Liveness(timing, now);
    this.transmitter = new Transmitter(context.window().frames(), counters);
    CopyPool reserve = CopyPool.reserve();
    this.hold = names.dial() == null ? HoldLimit.ofReceiver(reserve) : HoldLimit.ofUplink(reserve);
    this.receiver = new Receiver(context.window(), memory, counters);
    // A user is always up; the owner of a NIC sets its state.
    this.announced = names.dial() == null ? LinkState.DOWN : LinkState.UP;
    this.id = context.random().nextLong();
    this.redialAt = now;
    this.downAt = now;
  }

  // The port's methods

  @Override
  public int receive(Frame[] into, int max) {
    turn();
    return receiver.receive(into, max);
  }

  @Override
  public void send(Frame[] frames, int count) {
    transmitter.send(frames, count);
  }

  @Override
  public int room() {
    return transmitter.room();
  }

  @Override
  public int byteRoom() {
    return transmitter.byteRoom();
  }

  @Override
  public String name() {
    return names.nic();
  }

  @Override
  public PortCounters counters() {
    return counters;
  }

  @Override
  public int recall(Frame[] into, int max) {
    return transmitter.recall(into, max);
  }

  @Override
  public LinkState link() {
    return link;
  }

  /// See [GraceSource#graceUntil].
  long graceUntil(long patience) {
    Connection at = connection;
    long now = clock.nanos();
    if (at == null) {
      return GraceSource.NO_GRACE;
    }
    boolean moving = left != null || (paths != null && paths.leaving());
    return moving || now < graceUntil ? now + patience : at.graceUntil(patience, now);
  }

  /// Writes the records that are due into the ring and calls the I/O thread, once.
  @Override
  public void flush() {
    transmitter.enforce(hold, clock.nanos());
    Connection to = connection;
    if (to == null) {
      return;
    }
    if (state == SessionState.UP) {
      transmitter.write();
      long now = clock.nanos();
      outbox.flush(to.outgoing(), receiver, now);
      if (paths != null && flushed != to.outgoing().mark()) {
        flushed = to.outgoing().mark();
        paths.sent(now);
      }
    }
    to.flush();
  }

  @Override
  public boolean arm() {
    boolean standby = paths != null && paths.arm();
    return armConnection() || standby;
  }

  private boolean armConnection() {
    Connection at = connection;
    if (at == null || reader == null) {
      return receiver.waiting();
    }
    if (state == SessionState.UP && receiver.answerDue()) {
      outbox.answer(at.outgoing(), receiver);
      at.flush();
    }
    return at.arm(
            reader.rest(), transmitter.ringFull() || (state == SessionState.UP && byteRoom() <= 0))
        || receiver.waiting();
  }

  @Override
  public long deadline() {
    long at =
        switch (state) {
          case IDLE -> canDial() ? redialAt : Long.MAX_VALUE;
          case DIALING, CLOSED -> Long.MAX_VALUE;
          case GREETING -> greetBy;
          case UP -> Math.min(liveness.deadline(), outbox.deadline());
        };
    if (paths != null && paths.probing()) {
      at = Math.min(at, paths.deadline(state == SessionState.UP));
    }
    at = Math.min(at, Math.min(successorBy, transmitter.deadline(hold)));
    boolean expires = state != SessionState.UP && transmitter.held() > 0;
    return expires ? Math.min(at, downAt + timing.retain()) : at;
  }

  private boolean canDial() {
    return (paths != null && paths.probing()) ? paths.ready() : names.dial() != null;
  }

  // State

  void paths(List<FabricPath> offered) {
    if (paths == null) {
      throw new IllegalStateException("this end of a session has no choice of paths");
    }
    if (state != SessionState.CLOSED) {
      paths.offer(offered);
    }
  }

  List<FabricPath.Status> paths() {
    return paths == null ? List.of() : paths.status(connected());
  }

  SessionState state() {
    return state;
  }

  /// Established, or moving to another path or to another process of the peer.
  boolean connected() {
    return state == SessionState.UP || left != null || successorBy != NEVER;
  }

  boolean sharesMemory() {
    return connection != null && connection.shared();
  }

  /// How many [SessionQueues] the peer takes, as of its last greeting; 0 for this session alone.
  int queuesOffered() {
    return queuesOffered;
  }

  /// When the present connection was established.
  long upAt() {
    return upAt;
  }

  long id() {
    return id;
  }

  /// Frames that are sent and not acknowledged.
  @Override
  public int pending() {
    return transmitter.held();
  }

  /// Received frames that are still out.
  int out() {
    return receiver.out();
  }

  /// Frames that are out leave the far end no credit for another.
  @Override
  public boolean blocked() {
    return receiver.blocked();
  }

  long roundTrip() {
    return outbox.roundTrip();
  }

  CompletableFuture<Long> ping() {
    return outbox.ask();
  }

  /// Since when there is no connection; meaningless while there is one.
  long downAt() {
    return downAt;
  }

  /// Why the peer ended the session for good, null while it has not; only after all frames that it
  /// sent before were taken, or never will be.
  @Nullable String over() {
    return receiver.waiting() && clock.nanos() - downAt < timing.retain() ? null : over;
  }

  void announce(LinkState now) {
    if (!now.equals(announced)) {
      announced = now;
      outbox.status(now);
    }
  }

  void announceLeaving() {
    announcedLeaving = true;
    outbox.leaving();
  }

  boolean peerLeaving() {
    return peerLeaving;
  }

  void onLeaving(Runnable listener) {
    leavingChanged = listener;
  }

  private void setPeerLeaving(boolean leaving) {
    if (peerLeaving != leaving) {
      peerLeaving = leaving;
      leavingChanged.run();
    }
  }

  // A turn

  void turn() {
    long now = clock.nanos();
    liveness.turn(now);
    Connection from = connection;
    if (from != null && reader != null) {
      from.awake();
      read(from, reader, now);
    }
    if (paths != null && paths.probing()) {
      choosePath(paths, now);
    }
    if (state != SessionState.UP || liveness.due(now)) {
      timers(now);
    }
  }

  private void choosePath(PathSet among, long now) {
    CloseReason fault = among.turn(now);
    if (fault != null) {
      event(fault.kind(), fault.detail());
    }
    if (state == SessionState.IDLE && now >= redialAt) {
      Connection standby = among.take(now);
      if (standby != null) {
        begin(standby);
      }
    } else if (state == SessionState.UP) {
      if (among.check(now)) {
        outbox.ping();
        flush();
      }
      Connection better = among.move(now);
      if (better != null) {
        left = connection;
        transmitter.detach();
        receiver.cut();
        downAt = now;
        begin(better);
      }
    }
  }

  private void timers(long now) {
    if (now >= successorBy) {
      linkDown();
    }
    switch (state) {
      case IDLE -> {
        if (names.dial() != null && now >= redialAt && (paths == null || !paths.probing())) {
          state = SessionState.DIALING;
          names.dial().run();
        }
      }
      case GREETING -> {
        if (now >= greetBy) {
          lose(FabricEvent.Kind.HUNG, "no greeting in time: the peer's worker hangs", false);
        }
      }
      case UP -> watch(now);
      case DIALING, CLOSED -> {}
    }
    if (state != SessionState.UP && transmitter.held() > 0 && now >= downAt + timing.retain()) {
      int count = transmitter.expire();
      event(
          FabricEvent.Kind.EXPIRED,
          count + " frames without an answer dropped: no connection for too long");
    }
  }

  private void watch(long now) {
    Connection at = connection;
    if (at == null) {
      return;
    }
    long silence = liveness.tick(at.outgoing(), now);
    if (silence >= timing.hung()) {
      String heard =
          "nothing heard for " + silence / 1_000_000 + " ms though the connection is open";
      lose(
          FabricEvent.Kind.HUNG, heard + ": the peer hangs or the network drops everything", false);
      return;
    }
    if (liveness.pingDue(silence)) {
      outbox.ping();
    }
    int change = liveness.blockedChange(at.outgoing());
    if (change > 0) {
      event(
          FabricEvent.Kind.BLOCKED,
          "the socket takes nothing: the network or the peer is slower than the traffic");
    } else if (change < 0) {
      event(FabricEvent.Kind.UNBLOCKED, "the socket takes bytes again");
    }
  }

  // Bytes in

  private void read(Connection from, RecordReader records, long now) {
    // Before the look at the ring: all bytes were published before the end.
    CloseReason reason = from.ending();
    int incomplete = records.rest();
    int arrived = records.look() - incomplete;
    if (arrived > 0) {
      liveness.heard(now);
      if (paths != null) {
        paths.heard(arrived);
      }
    }
    for (int type = records.next(); type != RecordReader.NONE; type = records.next()) {
      String fault =
          type == RecordReader.BAD
              ? records.fault()
              : record(type, from, records.body(), records.length());
      if (fault != null) {
        misbehaved(fault);
        return;
      }
      if (connection != from) {
        return;
      }
    }
    records.done();
    if (reason != null) {
      lose(reason.kind(), reason.detail(), false);
    }
  }

  /// Handles one record.
  ///
  /// @return how the peer broke the protocol, or null
  private @Nullable String record(int type, Connection from, int body, int length) {
    ByteRing ring = from.incoming();
    if (state != SessionState.UP && type != Records.HELLO && type != Records.BYE) {
      return "a record before the greeting";
    }
    switch (type) {
      case Records.FRAME -> {
        return receiver.frame(ring, body, length);
      }
      case Records.CONTROL -> receiver.control(ring, body, length);
      case Records.PROBE -> {
        return "a probe after the greeting";
      }
      case Records.ACK -> {
        long bytes = ring.getLong(body + 8);
        if (!transmitter.answered(ring.getInt(body), ring.getInt(body + 4), bytes)) {
          return "an acknowledgement of frames that were not sent";
        }
        if (paths != null) {
          paths.confirmed();
        }
      }
      case Records.STATUS -> status(ring.getInt(body) != 0, ring.getInt(body + 4));
      case Records.PING -> outbox.pong(ring.getLong(body));
      case Records.PONG -> {
        outbox.answered(ring.getLong(body), clock.nanos());
        if (paths != null) {
          paths.confirmed();
          paths.measured(outbox.roundTrip());
        }
      }
      case Records.BYE -> {
        ring.copy(body, scratch.address(), length);
        goodbye(Goodbye.read(scratch.address(), length));
      }
      default -> {
        ring.copy(body, scratch.address(), length);
        return hello(from, Hello.read(scratch.address(), length));
      }
    }
    return null;
  }

  private void status(boolean carrier, int speed) {
    if (!carrier && speed == Records.LEAVING) {
      setPeerLeaving(true);
    } else {
      link = carrier && speed >= 0 ? new LinkState(true, speed) : LinkState.DOWN;
    }
  }

  private void goodbye(Goodbye bye) {
    boolean wasUp = state == SessionState.UP;
    boolean forGood = bye.code() != Goodbye.PROTOCOL;
    if (forGood) {
      over = bye.text();
      renew();
    }
    if (wasUp && bye.code() == Goodbye.TAKEOVER && names.dial() != null) {
      successorBy = clock.nanos() + SUCCESSOR_NANOS;
      setPeerLeaving(true);
    }
    // A NIC that its node has withdrawn is asked for until the directory tells of that.
    peerClosed = wasUp || (peerClosed && bye.code() == Goodbye.NO_NIC);
    // The frames that it sent before the goodbye are kept: they will not come again.
    lose(
        peerClosed ? FabricEvent.Kind.PEER_CLOSED : FabricEvent.Kind.REFUSED,
        "the peer says: " + bye.text(),
        forGood);
    if (bye.code() == Goodbye.REPLACED) {
      // Two nodes with one name must not replace each other at full speed.
      redialAt = clock.nanos() + timing.redialMost();
    }
  }

  /// The next greeting is for a new session.
  private void renew() {
    id = context.random().nextLong();
    begun = false;
  }

  // Connections

  /// The dialled connection was made.
  void dialed(Connection to) {
    if (state != SessionState.DIALING) {
      to.abort();
      return;
    }
    begin(to);
  }

  private void begin(Connection to) {
    state = SessionState.GREETING;
    use(to);
    greetBy = clock.nanos() + timing.hello();
    greet(to, begun);
  }

  /// No connection could be made.
  void failed(CloseReason why) {
    if (state == SessionState.DIALING) {
      state = SessionState.IDLE;
      redialAt = clock.nanos() + redial.next();
      event(why.kind(), why.detail());
      if (paths != null) {
        paths.lost(why, clock.nanos());
      }
    }
  }

  private void greet(Connection to, boolean known) {
    if (!known) {
      receiver.begin();
    }
    receiver.greet();
    outbox.hello(to.outgoing(), Hello.of(id, receiver, known, announced, context.node(), names));
    to.flush();
  }

  /// The answer to our greeting.
  private @Nullable String hello(Connection from, @Nullable Hello hello) {
    if (state != SessionState.GREETING) {
      return "a second greeting";
    }
    String fault = Hello.fault(hello, id, names.peer());
    if (hello == null || fault != null) {
      return fault;
    }
    boolean known = begun && hello.known();
    if (!known) {
      receiver.begin();
      transmitter.begin(from.outgoing(), hello);
    } else if (!transmitter.resume(from.outgoing(), hello)) {
      renew();
      return "a session that continues from a number that never was";
    }
    up(from, hello, known);
    if (from.queue() == 0) {
      from.established(id);
    }
    return null;
  }

  /// Takes the greeting of a dialling peer, whose names [FabricSessions] has checked; this session
  /// owns the connection from now on.
  ///
  /// @param known the peer continues this session; otherwise it begins
  /// @param standby the connection was a standby: the peer moves to another path, which is no fault
  /// @return false when the session cannot go on as the peer wants
  boolean attach(Connection to, Hello hello, boolean known, boolean standby) {
    if (connection != null && standby) {
      disconnect(false);
    } else if (connection != null) {
      lose(FabricEvent.Kind.LOST, "the peer came back on a new connection", false);
    }
    if (!known) {
      id = hello.session();
      transmitter.begin(to.outgoing(), hello);
    } else if (!transmitter.resume(to.outgoing(), hello)) {
      return false;
    }
    use(to);
    greet(to, known);
    up(to, hello, known);
    return true;
  }

  private void use(Connection to) {
    connection = to;
    reader = new RecordReader(to);
  }

  private void up(Connection at, Hello hello, boolean known) {
    long now = clock.nanos();
    state = SessionState.UP;
    begun = true;
    over = null;
    upAt = now;
    link = hello.link();
    peerClosed = false;
    if (left != null || successorBy != NEVER) {
      graceUntil = now + GRACE_NANOS;
    }
    successorBy = NEVER;
    setPeerLeaving(peerLeaving && known);
    if (announcedLeaving) {
      outbox.leaving();
    }
    queuesOffered = at.shared() ? 0 : hello.queues();
    at.queue(SessionQueues.number(names.nic()));
    liveness.begin(now);
    outbox.ping();
    String what = known ? "the session goes on" : "a session begins";
    if (paths != null) {
      paths.established(at.shared());
      if (left != null) {
        what = "the session moved to " + paths.address();
        dropLeft();
      }
    }
    context.events().event(names.event(FabricEvent.Kind.CONNECTED, what, at.shared()));
  }

  private void dropLeft() {
    if (left != null) {
      left.abort();
      left = null;
    }
  }

  private void misbehaved(String fault) {
    Connection from = connection;
    if (from != null) {
      outbox.bye(from.outgoing(), new Goodbye(Goodbye.PROTOCOL, fault));
      from.hangUp();
      connection = null;
    }
    lose(
        FabricEvent.Kind.MISBEHAVED,
        "broke the protocol: " + fault + "; do both nodes run the same version?",
        false);
  }

  /// Gives the connection up.
  ///
  /// @param keep received frames that were not taken yet stay
  private void lose(FabricEvent.Kind kind, String detail, boolean keep) {
    disconnect(keep);
    event(kind, detail);
    if (paths != null && state != SessionState.CLOSED) {
      paths.lost(new CloseReason(kind, detail), clock.nanos());
    }
  }

  private void disconnect(boolean keep) {
    dropLeft();
    if (connection != null) {
      connection.abort();
      connection = null;
    }
    transmitter.detach();
    if (!keep) {
      receiver.cut();
    }
    long now = clock.nanos();
    if (state == SessionState.UP && now - upAt >= GOOD * timing.redialFirst()) {
      redial.reset();
    }
    downAt = state == SessionState.UP ? now : downAt;
    if (successorBy == NEVER) {
      linkDown();
    }
    state = SessionState.IDLE;
    redialAt = now + redial.next();
  }

  private void linkDown() {
    link = LinkState.DOWN;
    successorBy = NEVER;
    setPeerLeaving(false);
  }

  /// Ends the session; see [FabricPort#close].
  void close(Goodbye bye) {
    dropLeft();
    if (paths != null) {
      paths.close();
    }
    Connection old = connection;
    if (old != null) {
      if (state == SessionState.UP) {
        transmitter.write();
        outbox.answer(old.outgoing(), receiver);
      }
      outbox.bye(old.outgoing(), bye);
      old.hangUp();
      connection = null;
    }
    transmitter.detach();
    transmitter.expire();
    receiver.cut();
    linkDown();
    state = SessionState.CLOSED;
  }

  private void event(FabricEvent.Kind kind, String detail) {
    context.events().event(names.event(kind, detail, false));
  }
}
