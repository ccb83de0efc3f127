package braid.fabric;

import braid.kernel.Mapping;
import braid.port.PortCounters;
import braid.port.Pump;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The NICs of this node that others may use, and their sessions: takes connections that were made
/// to us, reads the greeting, finds or begins the session.
///
/// There is one session for each user of each node on each NIC. A greeting with another session id
/// from the same user replaces it: the user's process was restarted and does not know the old one.
///
/// It is a pump of the worker for its timers only (greetings that do not come, users that do not
/// come back); traffic goes through the cables of the ports. **Thread**: the worker's.
public final class FabricSessions implements Pump {
  /// Connections that may wait for their greeting; more are refused.
  private static final int STRANGERS_MAX = 64;

  /// Connections that other nodes may keep ready on further paths; more are closed.
  private static final int STANDBYS_MAX = 1024;

  private final SessionContext context;
  private final int sessionsMax;
  private final Map<String, SessionHandler> served = new HashMap<>();
  private final List<AcceptedSession> lodgings = new ArrayList<>();
  private final List<PendingConnection> pending = new ArrayList<>();
  private final List<AcceptedSession> leaving = new ArrayList<>();
  private final Outbox outbox = new Outbox();
  private final MemorySegment scratch = Arena.ofAuto().allocate(Records.HELLO_MAX, Long.BYTES);

  private int standbys;
  private boolean closed;

  /// A session with its memory.
  private static final class AcceptedSession {
    final PeerInfo peer;
    final SessionHandler handler;
    final FabricPort port;
    private final Mapping memory;

    AcceptedSession(PeerInfo peer, SessionHandler handler, SessionContext context) {
      this.peer = peer;
      this.handler = handler;
      // An arena would write zeroes into every page, and frames wait meanwhile.
      this.memory = Mapping.anonymous(context.window().memoryBytes());
      this.port =
          FabricPort.answering(
              peer,
              context,
              memory.segment(),
              handler instanceof FurtherQueue queue ? queue.first.counters() : new PortCounters());
    }

    boolean of(Hello hello) {
      return peer.nic().equals(hello.nic())
          && peer.node().equals(hello.node())
          && peer.user().equals(hello.user());
    }

    /// Frees the memory when the last frame is back.
    boolean emptied() {
      if (port.outstanding() > 0) {
        return false;
      }
      memory.close();
      return true;
    }
  }

  /// Adds a session to the [SessionQueues] of its user's first one.
  private record FurtherQueue(FabricPort first, int number) implements SessionHandler {
    @Override
    public void opened(FabricPort session, PeerInfo peer) {
      first.queue(number, session);
    }

    @Override
    public void closed(FabricPort session, PeerInfo peer, String reason) {
      first.queue(number, null);
    }
  }

  /// A connection without a greeting so far.
  private static final class PendingConnection {
    final Connection connection;
    final RecordReader reader;
    long until;

    /// It has sent a probe: it waits until its session needs another path, and may end silently.
    boolean standby;

    PendingConnection(Connection connection, long until) {
      this.connection = connection;
      this.reader = new RecordReader(connection);
      this.until = until;
    }
  }

  /// Serves nothing yet.
  ///
  /// @param sessionsMax for each NIC
  public FabricSessions(SessionContext context, int sessionsMax) {
    this.context = context;
    this.sessionsMax = sessionsMax;
  }

  /// See [Fabric#serve].
  public void serve(String nic, SessionHandler handler) {
    Names.check("NIC", nic);
    if (served.putIfAbsent(nic, handler) != null) {
      throw new IllegalArgumentException("NIC " + nic + " is served already: names are unique");
    }
  }

  /// See [Fabric#withdraw].
  public boolean withdraw(String nic, String reason) {
    return withdraw(nic, new Goodbye(Goodbye.CLOSED, reason));
  }

  private boolean withdraw(String nic, Goodbye bye) {
    if (served.remove(nic) == null) {
      return false;
    }
    for (int i = lodgings.size() - 1; i >= 0; i--) {
      if (lodgings.get(i).peer.nic().equals(nic)) {
        end(lodgings.get(i), bye);
      }
    }
    return true;
  }

  /// The sessions of one NIC, for `status`.
  public List<FabricPort> sessions(String nic) {
    return lodgings.stream().filter(l -> l.peer.nic().equals(nic)).map(l -> l.port).toList();
  }

  /// A session of this number is established.
  boolean established(long number) {
    return lodgings.stream()
        .map(lodging -> lodging.port.session())
        .anyMatch(session -> session.id() == number && session.state() == SessionState.UP);
  }

  /// Ends everything.
  public void close(String reason) {
    close(new Goodbye(Goodbye.CLOSED, reason));
  }

  void close(Goodbye bye) {
    closed = true;
    for (String nic : List.copyOf(served.keySet())) {
      withdraw(nic, bye);
    }
    for (PendingConnection waiting : pending) {
      waiting.connection.abort();
    }
    pending.clear();
  }

  /// Another node has connected and TLS has proven its names.
  public void accepted(Connection connection) {
    if (closed) {
      connection.abort();
      return;
    }
    if (pending.size() - standbys >= STRANGERS_MAX) {
      connection.abort();
      refused(connection, "", "", "too many connections without a greeting");
      return;
    }
    pending.add(
        new PendingConnection(connection, context.clock().nanos() + context.timing().hello()));
  }

  @Override
  public int pump() {
    int moved = 0;
    for (int i = pending.size() - 1; i >= 0; i--) {
      if (settled(pending.get(i))) {
        standbys -= pending.remove(i).standby ? 1 : 0;
        moved++;
      }
    }
    for (int i = lodgings.size() - 1; i >= 0; i--) {
      Goodbye why = why(lodgings.get(i));
      if (why != null) {
        end(lodgings.get(i), why);
        moved++;
      }
    }
    if (!leaving.isEmpty()) {
      leaving.removeIf(AcceptedSession::emptied);
    }
    return moved;
  }

  /// Reads a greeting if it is there.
  ///
  /// @return true when the connection belongs to a session, or was ended
  private boolean settled(PendingConnection waiting) {
    Connection connection = waiting.connection;
    connection.awake();
    CloseReason ending = connection.ending();
    waiting.reader.look();
    int type = waiting.reader.next();
    for (; type == Records.PROBE; type = waiting.reader.next()) {
      if (!keep(waiting)) {
        connection.abort();
        return true;
      }
    }
    if (type == RecordReader.NONE) {
      waiting.reader.done();
      if (waiting.standby && (ending != null || context.clock().nanos() >= waiting.until)) {
        connection.abort();
        return true;
      }
      if (ending != null) {
        connection.abort();
        event(ending.kind(), connection, "", "", ending.detail());
        return true;
      }
      if (context.clock().nanos() >= waiting.until) {
        connection.abort();
        event(FabricEvent.Kind.HUNG, connection, "", "", "connected and sent no greeting");
        return true;
      }
      return false;
    }
    if (type != Records.HELLO) {
      refuse(
          connection, "", "", new Goodbye(Goodbye.PROTOCOL, "the first record is not a greeting"));
      return true;
    }
    connection.incoming().copy(waiting.reader.body(), scratch.address(), waiting.reader.length());
    Hello hello = Hello.read(scratch.address(), waiting.reader.length());
    waiting.reader.done();
    if (hello == null) {
      refuse(connection, "", "", new Goodbye(Goodbye.PROTOCOL, "a malformed greeting"));
    } else {
      greeted(connection, hello, waiting.standby);
    }
    return true;
  }

  /// Answers a probe, and keeps its connection as a standby.
  ///
  /// @return false when there are too many
  private boolean keep(PendingConnection waiting) {
    if (!waiting.standby) {
      if (standbys == STANDBYS_MAX) {
        return false;
      }
      waiting.standby = true;
      standbys++;
    }
    Timing timing = context.timing();
    waiting.until = context.clock().nanos() + timing.hung() + timing.hello() + timing.session();
    Probes.send(waiting.connection, waiting.reader.length());
    return true;
  }

  private void greeted(Connection connection, Hello hello, boolean standby) {
    SessionHandler handler = handlerOf(hello);
    Goodbye refusal = refusal(connection, hello);
    if (refusal != null || handler == null) {
      refuse(connection, hello.user(), hello.nic(), refusal);
      return;
    }
    AcceptedSession old = find(hello);
    if (old != null) {
      FabricSession session = old.port.session();
      if (session.id() == hello.session() && session.over() == null) {
        if (!session.attach(connection, hello, true, standby)) {
          refuse(
              connection,
              hello.user(),
              hello.nic(),
              new Goodbye(Goodbye.RESUME, "the session cannot go on from there: begin a new one"));
        }
        return;
      }
      replace(old, connection);
    }
    PeerInfo peer = new PeerInfo(hello.node(), hello.user(), hello.nic(), connection.address());
    AcceptedSession lodging = new AcceptedSession(peer, handler, context);
    lodgings.add(lodging);
    FabricPort port = lodging.port;
    handler.opened(port, peer);
    if (port.closed()) {
      connection.abort(); // the handler refused it
    } else {
      port.session().attach(connection, hello, false, standby);
    }
  }

  private @Nullable SessionHandler handlerOf(Hello hello) {
    int number = SessionQueues.number(hello.nic());
    for (AcceptedSession first : lodgings) {
      PeerInfo peer = first.peer;
      if (number > 0
          && served.containsKey(peer.nic())
          && SessionQueues.nic(peer.nic(), number).equals(hello.nic())
          && peer.node().equals(hello.node())
          && peer.user().equals(hello.user())) {
        return served.getOrDefault(hello.nic(), new FurtherQueue(first.port, number));
      }
    }
    return served.get(hello.nic());
  }

  private @Nullable AcceptedSession find(Hello hello) {
    for (AcceptedSession lodging : lodgings) {
      if (lodging.of(hello)) {
        return lodging;
      }
    }
    return null;
  }

  private @Nullable Goodbye refusal(Connection connection, Hello hello) {
    if (hello.lowest() > Records.VERSION || hello.highest() < Records.VERSION) {
      return new Goodbye(
          Goodbye.VERSION,
          String.format(
              "%s speaks fabric version %d, the peer %d to %d: update the older node",
              context.node(), Records.VERSION, hello.lowest(), hello.highest()));
    }
    if (!connection.names().contains(hello.node())) {
      return new Goodbye(
          Goodbye.NAME,
          "the peer calls itself "
              + hello.node()
              + ", its certificate is for "
              + String.join(", ", connection.names())
              + ": issue one with its name");
    }
    if (handlerOf(hello) == null) {
      return new Goodbye(Goodbye.NO_NIC, context.node() + " offers no NIC " + hello.nic());
    }
    long others =
        lodgings.stream().filter(l -> l.peer.nic().equals(hello.nic()) && !l.of(hello)).count();
    return others >= sessionsMax
        ? new Goodbye(Goodbye.FULL, hello.nic() + " has " + others + " sessions already")
        : null;
  }

  private void replace(AcceptedSession old, Connection by) {
    event(
        FabricEvent.Kind.REPLACED,
        by,
        old.peer.user(),
        old.peer.nic(),
        "a new session from "
            + by.address()
            + " replaces that from "
            + old.peer.address()
            + "; if both run, two nodes have the same name");
    end(old, new Goodbye(Goodbye.REPLACED, "replaced by a newer session"));
  }

  private void end(AcceptedSession lodging, Goodbye bye) {
    // Its further queues came later, so the indices before its own stay.
    for (AcceptedSession other : List.copyOf(lodgings)) {
      if (other.handler instanceof FurtherQueue queue && queue.first.equals(lodging.port)) {
        end(other, bye);
      }
    }
    lodgings.remove(lodging);
    lodging.handler.closed(lodging.port, lodging.peer, bye.text());
    lodging.port.close(bye);
    leaving.add(lodging);
  }

  /// Why a session has to end, null when it need not.
  private @Nullable Goodbye why(AcceptedSession lodging) {
    FabricSession session = lodging.port.session();
    if (session.state() == SessionState.UP) {
      return null;
    }
    String over = session.over();
    if (over != null) {
      return new Goodbye(Goodbye.CLOSED, over);
    }
    if (lodging.port.closed()) {
      return new Goodbye(Goodbye.CLOSED, "closed by its owner");
    }
    if (context.clock().nanos() - session.downAt() >= context.timing().session()) {
      PeerInfo peer = lodging.peer;
      String detail = "its user did not come back: the session ends";
      context
          .events()
          .event(
              new FabricEvent(
                  FabricEvent.Kind.EXPIRED, peer.node(), peer.user(), peer.nic(), detail));
      return new Goodbye(Goodbye.CLOSED, "its user did not come back");
    }
    return null;
  }

  private void refuse(Connection connection, String user, String nic, @Nullable Goodbye bye) {
    Goodbye said = bye == null ? new Goodbye(Goodbye.NO_NIC, "no such NIC") : bye;
    outbox.bye(connection.outgoing(), said);
    connection.hangUp();
    refused(connection, user, nic, said.text());
  }

  private void refused(Connection connection, String user, String nic, String detail) {
    event(FabricEvent.Kind.REFUSED, connection, user, nic, detail);
  }

  private void event(
      FabricEvent.Kind kind, Connection from, String user, String nic, String detail) {
    String who = String.join(",", from.names());
    context
        .events()
        .event(new FabricEvent(kind, who, user, nic, detail + " (from " + from.address() + ")"));
  }

  @Override
  public boolean arm() {
    boolean more = false;
    for (int i = 0; i < pending.size(); i++) {
      more |= pending.get(i).connection.arm(pending.get(i).reader.rest(), false);
    }
    return more;
  }

  @Override
  public long deadline() {
    long at = Long.MAX_VALUE;
    for (int i = 0; i < pending.size(); i++) {
      at = Math.min(at, pending.get(i).until);
    }
    for (int i = 0; i < lodgings.size(); i++) {
      FabricSession session = lodgings.get(i).port.session();
      if (session.over() != null) {
        return context.clock().nanos();
      }
      if (session.state() == SessionState.IDLE) {
        at = Math.min(at, session.downAt() + context.timing().session());
      }
    }
    return at;
  }
}
