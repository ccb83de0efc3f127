package braid.fabric;

import braid.port.Frame;
import braid.port.LinkState;
import braid.port.Port;
import braid.port.PortCounters;
import braid.port.time.GraceSource;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Another node's NIC as a port, or, on the NIC's own node, the remote user's end of that session.
///
/// **Out.** [#send] accepts frames as far as the far end gave credit ([#room]); each is copied once
/// and held until the far NIC has taken it, so a guest gets its buffer back when the far NIC has
/// the frame. [#recall] takes back frames that are not acknowledged yet. Without a connection there
/// is no room. A frame that is held beyond the [braid.port.hold.HoldLimit] is released, and a copy
/// takes its place.
///
/// **In.** Frames lie in this port's own memory until released, and the release is acknowledged to
/// the far end: so hold a received frame only as long as the NIC needs it.
///
/// **Continuity checks** (untagged frames of EtherType 0x8902, up to 128 bytes) overtake all
/// queues, need no credit and are released as soon as they are sent.
///
/// **Link**: that of the far NIC while [#connected], otherwise down.
///
/// **Thread**: the worker's, also for the methods that [Port] does not have; [#name] and
/// [#counters] any.
public final class FabricPort implements Port, GraceSource, PathDialer.Outcome {
  private final String name;
  private final PortCounters counters;
  private final SessionContext context;
  private final FabricSession session;

  /// The session, or its [SessionQueues].
  private Port traffic;

  private @Nullable QueueDialer further;

  private FabricPort(
      String name,
      SessionContext context,
      MemorySegment memory,
      PortCounters counters,
      Function<FabricPort, SessionNames> parties) {
    this.name = name;
    this.session = new FabricSession(parties.apply(this), context, memory, counters);
    this.context = context;
    this.counters = counters;
    this.traffic = session;
  }

  /// The end that dials. [Fabric#connect] makes it over TLS; a simulation has its own dialer.
  ///
  /// @param user   on whose behalf
  /// @param memory for received frames, [Window#memoryBytes] long; outlives them
  public static FabricPort dialing(
      String user, RemoteNic remote, SessionContext context, MemorySegment memory, Dialer dialer) {
    Names.check("user", user);
    return new FabricPort(
        remote + " (" + user + ")",
        context,
        memory,
        new PortCounters(),
        port ->
            new SessionNames(remote.node(), user, remote.nic(), () -> dialer.dial(remote, port)));
  }

  /// The end that dials, which can use several paths ([#paths(List)]); at first it has that of
  /// `remote`.
  ///
  /// @param user   on whose behalf
  /// @param memory for received frames, [Window#memoryBytes] long; outlives them
  public static FabricPort multipath(
      String user,
      RemoteNic remote,
      SessionContext context,
      MemorySegment memory,
      PathDialer dialer) {
    return multipath(user, remote, context, memory, dialer, 1);
  }

  /// The same with up to so many [SessionQueues], and so many times the memory.
  static FabricPort multipath(
      String user,
      RemoteNic remote,
      SessionContext context,
      MemorySegment memory,
      PathDialer dialer,
      int queues) {
    Names.check("user", user);
    FabricPort first = overPaths(user, remote, context, memory, dialer, new PortCounters());
    if (queues > 1) {
      first.further =
          new QueueDialer(
              first,
              queues,
              number ->
                  overPaths(
                      user,
                      new RemoteNic(
                          remote.node(), SessionQueues.nic(remote.nic(), number), remote.address()),
                      context,
                      memory.asSlice(number * stride(context.window())),
                      dialer,
                      first.counters));
    }
    return first;
  }

  /// Bytes from one queue's memory to the next.
  static long stride(Window window) {
    return (window.memoryBytes() + 63) & ~63L;
  }

  private static FabricPort overPaths(
      String user,
      RemoteNic remote,
      SessionContext context,
      MemorySegment memory,
      PathDialer dialer,
      PortCounters counters) {
    PathSet paths = new PathSet(remote, context, dialer);
    return new FabricPort(
        remote + " (" + user + ")",
        context,
        memory,
        counters,
        port ->
            new SessionNames(remote.node(), user, remote.nic(), () -> paths.dialOnly(port), paths));
  }

  /// The end that answers, for [FabricSessions].
  static FabricPort answering(
      PeerInfo peer, SessionContext context, MemorySegment memory, PortCounters counters) {
    return new FabricPort(
        peer.nic() + " (" + peer.node() + "/" + peer.user() + ")",
        context,
        memory,
        counters,
        port -> new SessionNames(peer.node(), peer.user(), peer.nic(), null));
  }

  FabricSession session() {
    return session;
  }

  /// Sets one of its further [SessionQueues]; null for none.
  void queue(int number, @Nullable FabricPort port) {
    SessionQueues queues =
        traffic instanceof SessionQueues present
            ? present
            : new SessionQueues(session, context.clock());
    queues.set(number, port == null ? null : port.session);
    traffic = queues;
  }

  /// The dialer has made a connection, which the session owns from now on.
  @Override
  public void dialed(Connection connection) {
    session.dialed(connection);
  }

  /// The dialer could not make one: there will be another attempt.
  @Override
  public void failed(CloseReason why) {
    session.failed(why);
  }

  /// Sets the paths to the other node. The session uses the best that works, keeps the others
  /// ready, and moves between them without losing a frame and without its link going down.
  ///
  /// @param paths 1 to [FabricPath#MAX] with different addresses; among equal ranks the earlier is
  ///              preferred. Several only to a node that publishes several addresses
  /// @throws IllegalStateException unless the port is of [#multipath] or [Fabric#connect]
  public void paths(List<FabricPath> paths) {
    session.paths(paths);
    if (further != null) {
      further.paths(paths);
    }
  }

  /// The paths, best first; none on the end that answers.
  public List<FabricPath.Status> paths() {
    return session.paths();
  }

  /// Sets the state of the NIC behind this end, which is sent to the far end with the next [#flush]
  /// if connected, and with each greeting. Until it is called, a NIC is down and a user is up.
  public void announce(LinkState state) {
    session.announce(state);
  }

  /// Tells the user, with the next [#flush], that the session is about to end. It carries frames
  /// until then. A [#ping] after this is answered when the user knows.
  public void announceLeaving() {
    session.announceLeaving();
  }

  /// Whether the far end has announced the end of the session. That lasts until the connection ends
  /// or, in a takeover, until the far node's new process has answered or had its time.
  public boolean peerLeaving() {
    return session.peerLeaving();
  }

  /// Sets what runs when [#peerLeaving] has changed. It runs inside this port's methods, so it must
  /// not use the port.
  public void onLeaving(Runnable listener) {
    session.onLeaving(listener);
  }

  /// Frames that [#send] accepted and that neither reached the far NIC nor were taken back.
  public int inFlight() {
    return traffic.pending();
  }

  /// Frames that [#receive] gave out and that are not released: while there are any, the memory
  /// must stay.
  public int outstanding() {
    return session.out()
        + (further == null ? 0 : further.all().mapToInt(FabricPort::outstanding).sum());
  }

  /// The session is established, or waits up to 3 s for a process that takes the far node over. The
  /// far NIC may still be without carrier.
  public boolean connected() {
    return session.connected();
  }

  /// Whether its frames go through shared memory now, and not over its active path.
  public boolean sharesMemory() {
    return session.sharesMemory();
  }

  /// The last measured time there and back of a small record, in nanoseconds; 0 while unknown.
  public long roundTripNanos() {
    return session.roundTrip();
  }

  /// Asks the far node for a sign of life; with the next [#flush] the question is on its way.
  ///
  /// @return the time there and back in nanoseconds; not completed as long as no answer comes
  public CompletableFuture<Long> ping() {
    return session.ping();
  }

  /// Ends the session for good: sends a goodbye, and drops and counts unacknowledged frames (recall
  /// them first to send them another way) and received ones that were not taken.
  ///
  /// @param reason sent to the peer, one clause
  public void close(String reason) {
    close(new Goodbye(Goodbye.CLOSED, reason));
  }

  void close(Goodbye bye) {
    if (further != null) {
      further.all().forEach(port -> port.close(bye));
    }
    if (session.state() != SessionState.CLOSED) {
      session.close(bye);
    }
  }

  /// Closed for good: by [#close], or, on the NIC's own node, because the user has gone.
  public boolean closed() {
    return session.state() == SessionState.CLOSED;
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public int receive(Frame[] into, int max) {
    int count = traffic.receive(into, max);
    if (further != null) {
      further.turn();
    }
    return count;
  }

  @Override
  public void send(Frame[] frames, int count) {
    traffic.send(frames, count);
  }

  @Override
  public int room() {
    return traffic.room();
  }

  @Override
  public int byteRoom() {
    return traffic.byteRoom();
  }

  @Override
  public void flush() {
    traffic.flush();
  }

  @Override
  public LinkState link() {
    return traffic.link();
  }

  @Override
  public boolean arm() {
    return traffic.arm();
  }

  @Override
  public long deadline() {
    return traffic.deadline();
  }

  @Override
  public int recall(Frame[] into, int max) {
    return traffic.recall(into, max);
  }

  @Override
  public int pending() {
    return inFlight();
  }

  @Override
  public int sinceOldestPending() {
    return traffic.sinceOldestPending();
  }

  @Override
  public boolean blocked() {
    return traffic.blocked();
  }

  @Override
  public long graceUntil(long patience) {
    return session.graceUntil(patience);
  }

  @Override
  public PortCounters counters() {
    return counters;
  }

  @Override
  public String toString() {
    return "FabricPort[" + name + ", " + session.state() + "]";
  }
}
