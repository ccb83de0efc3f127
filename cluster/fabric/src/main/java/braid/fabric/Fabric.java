package braid.fabric;

import braid.fabric.shm.SharedMemory;
import braid.fabric.shm.ShmException;
import braid.pki.NodeIdentity;
import braid.port.Waiter;
import braid.port.Worker;
import java.lang.foreign.MemorySegment;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// A node's part in the fabric: reaches NICs of other nodes, lets other nodes reach its own.
///
/// One TLS connection for each user, remote node and remote NIC. Netty moves the bytes on threads
/// of its own ([SocketPump]); the protocol runs on the worker ([FabricSession]). Between them are
/// two rings of bytes and a flag for each direction ([Connection]).
///
/// Where processors are few, Netty only makes the connections, and the worker moves their bytes
/// ([SocketWire]). With nodes that map the same memory, the bytes go through that ([SharedWire]).
///
/// Besides the copies of TLS and the kernel, bytes are copied twice from a guest's pages to a NIC:
/// into the ring, and out of the far ring into the frame. An I/O thread adds a third, out of
/// Netty's buffer into that ring.
public final class Fabric implements AutoCloseable {
  private final FabricSettings settings;
  private final Worker worker;
  private final SessionContext environment;
  private final EventLog log;
  private final FabricSessions sessions;
  private final @Nullable SharedMemory memory;
  private final WorkerWires wires;

  /// The other workers, and the connections that they carry.
  private final Map<Worker, WorkerWires> carriers = new LinkedHashMap<>();

  private final Sockets sockets;
  private final List<FabricPort> dialing = new ArrayList<>();
  private boolean closed;

  private Fabric(
      FabricSettings settings,
      Worker worker,
      Waiter waiter,
      List<Worker> others,
      RandomGenerator random,
      FabricListener events) {
    this.settings = settings;
    this.worker = worker;
    this.wires = new WorkerWires(others.stream().map(this::carrier).toList());
    this.log =
        new EventLog(
            worker.clock(),
            event -> {
              if (SessionQueues.number(event.nic()) == 0) {
                events.event(event);
              }
            });
    this.environment =
        new SessionContext(
            settings.node(), settings.window(), settings.timing(), worker.clock(), random, log);
    this.sessions = new FabricSessions(environment, settings.sessions());
    this.memory = shared(settings, random);
    WorkerSide side =
        new WorkerSide(worker.clock(), waiter, wire -> worker.submit(() -> wires.add(wire)));
    try {
      this.sockets = new Sockets(settings, side, new Landing(), links(side), !others.isEmpty());
    } catch (RuntimeException e) {
      if (memory != null) {
        memory.close();
      }
      throw e;
    }
  }

  private WorkerSide carrier(Worker other) {
    WorkerWires its = new WorkerWires(List.of());
    carriers.put(other, its);
    return new WorkerSide(other.clock(), other.waiter(), wire -> other.submit(() -> its.add(wire)));
  }

  private static @Nullable SharedMemory shared(FabricSettings settings, RandomGenerator random) {
    ShmSettings shm = settings.shm();
    try {
      return shm == null
          ? null
          : SharedMemory.open(shm.file(), settings.node(), shm.coherent(), random);
    } catch (ShmException e) {
      throw new FabricException(String.valueOf(e.getMessage()), e);
    }
  }

  private @Nullable MemoryLinks links(WorkerSide side) {
    SharedMemory open = memory;
    ShmSettings shm = settings.shm();
    if (open == null || shm == null) {
      return null;
    }
    return new MemoryLinks(open, shm, side, settings.timing().hello());
  }

  /// Reads the certificates, starts the I/O threads and, if the settings say so, listens.
  ///
  /// @param settings how
  /// @param worker   owns all ports of this fabric; may have started or not
  /// @param waiter   where that worker sleeps: woken when bytes arrive
  /// @param random   spreads the attempts to connect
  /// @param events   called for events, on the worker
  /// @throws braid.pki.PkiException naming the TLS file that cannot be used
  /// @throws FabricException naming the address or transport that cannot be used
  public static Fabric open(
      FabricSettings settings,
      Worker worker,
      Waiter waiter,
      RandomGenerator random,
      FabricListener events) {
    return open(settings, worker, waiter, List.of(), random, events);
  }

  /// The same with `others`, running workers that wait in an io_uring. A port then has a connection
  /// for each worker, 8 at most, which that worker encrypts. Only the first one's events are passed
  /// on.
  public static Fabric open(
      FabricSettings settings,
      Worker worker,
      Waiter waiter,
      List<Worker> others,
      RandomGenerator random,
      FabricListener events) {
    Fabric made = new Fabric(settings, worker, waiter, others, random, events);
    made.carriers.forEach((other, its) -> other.submit(() -> other.add(its)));
    worker.submit(() -> worker.add(made.wires)); // first, so that sessions see bytes at once
    worker.submit(() -> worker.add(made.sessions));
    try {
      made.sockets.listen();
    } catch (FabricException e) {
      made.close();
      throw e;
    }
    return made;
  }

  /// Connects to another node's NIC, and again after each loss until the port is closed. On the
  /// worker, or before it starts.
  ///
  /// @param user   on whose behalf: the name of a bond; with the remote NIC it names the session
  /// @param remote the NIC
  /// @param memory for received frames, [#memoryBytes] long, 64-byte aligned; native, and
  ///               alive until all frames are back ([FabricPort#outstanding])
  /// @return a port that is down until the session is established; the cable that it is connected
  ///     to drives it
  public FabricPort connect(String user, RemoteNic remote, MemorySegment memory) {
    FabricPort port =
        FabricPort.multipath(user, remote, environment, memory, sockets::dial, queues());
    dialing.removeIf(FabricPort::closed);
    dialing.add(port);
    return port;
  }

  /// Bytes of memory for [#connect].
  public long memoryBytes() {
    return (queues() - 1) * FabricPort.stride(settings.window()) + settings.window().memoryBytes();
  }

  private int queues() {
    return Math.min(SessionQueues.MAX, carriers.size() + 1);
  }

  /// Lets other nodes use a NIC of ours. On the worker, or before it starts.
  ///
  /// @throws IllegalArgumentException when it is served already
  public void serve(String nic, SessionHandler handler) {
    sessions.serve(nic, handler);
  }

  /// Ends all sessions of a NIC of ours and takes no new ones. On the worker.
  ///
  /// @param reason sent to the peers
  /// @return false when it was not served
  public boolean withdraw(String nic, String reason) {
    return sessions.withdraw(nic, reason);
  }

  /// The sessions of other nodes on a NIC of ours. On the worker.
  public List<FabricPort> sessions(String nic) {
    return sessions.sessions(nic);
  }

  /// Shows another certificate of this node in connections made from now on; the others go on,
  /// except those of peers in its [NodeIdentity#revocations]. Any thread.
  public void renew(NodeIdentity identity) {
    sockets.renew(identity);
  }

  /// Lets new connections use TCP's BBR if `ownAddress` accepts their local address. That keeps the
  /// queues on their path short, but can cost throughput on a fast one. Any thread.
  ///
  /// @param ownAddress called on an I/O thread; it must not wait
  public void paceFrom(Predicate<InetAddress> ownAddress) {
    sockets.paceFrom(ownAddress);
  }

  /// Where it listens, with the port number that was chosen if 0 was asked for; null if it does
  /// not.
  public @Nullable InetSocketAddress address() {
    List<InetSocketAddress> all = addresses();
    return all.isEmpty() ? null : all.getFirst();
  }

  /// All addresses at which it listens. Any thread.
  public List<InetSocketAddress> addresses() {
    return sockets.listeners().addresses();
  }

  /// Listens at these addresses from now on, and at no others; established connections go on. Any
  /// thread but the worker's: it waits for the I/O threads.
  ///
  /// @return those that cannot be used now, with the reason; the next call tries them again
  public Map<InetSocketAddress, String> listenAt(Collection<InetSocketAddress> addresses) {
    return sockets.listeners().listenAt(addresses);
  }

  /// The transport in use, never [TransportKind#AUTO].
  public TransportKind transport() {
    return sockets.transport();
  }

  /// Connections whose bytes the worker carries itself. On the worker.
  int carried() {
    return wires.size();
  }

  /// Ends the sessions in both directions with a goodbye, and takes no new ones. On the worker.
  ///
  /// @param takeover another process of this node is about to listen, and users are to wait for it
  public void endSessions(boolean takeover) {
    String reason =
        "node " + settings.node() + (takeover ? " hands over to a new process" : " shuts down");
    sessions.close(new Goodbye(takeover ? Goodbye.TAKEOVER : Goodbye.CLOSED, reason));
    dialing.forEach(port -> port.close(reason));
    dialing.clear();
  }

  /// Sends a goodbye to all peers, closes all connections and waits for them, then ends the
  /// threads. Any thread but the worker's, while the worker runs or after its end. Frames of its
  /// ports that are still out may be released afterwards.
  @Override
  public void close() {
    if (closed) {
      return;
    }
    closed = true;
    on(worker, this::farewell);
    if (worker.ended()) {
      wires.close(); // nobody moves their bytes any more
    }
    sockets.close();
    removeWires(worker, wires);
    carriers.forEach(Fabric::removeWires);
    if (memory != null) {
      memory.close();
    }
  }

  private static void on(Worker worker, Runnable action) {
    try {
      worker.run(action::run);
    } catch (IllegalStateException e) {
      action.run(); // the worker has ended: no other thread is here
    }
  }

  private static void removeWires(Worker worker, WorkerWires wires) {
    on(
        worker,
        () -> {
          worker.remove(wires);
          wires.close();
        });
  }

  private void farewell() {
    worker.remove(sessions);
    endSessions(false);
  }

  /// Passes the results of the I/O threads to the worker as commands.
  private final class Landing implements Sockets.Landing {
    @Override
    public void dialed(PathDialer.Outcome port, Connection connection) {
      worker.submit(() -> port.dialed(connection));
    }

    @Override
    public void failed(PathDialer.Outcome port, CloseReason why) {
      worker.submit(() -> port.failed(why));
    }

    @Override
    public void accepted(Connection connection) {
      worker.submit(() -> sessions.accepted(connection));
    }

    @Override
    public void lifeline(long session, Runnable answer) {
      worker.submit(() -> {
        if (sessions.established(session)) {
          answer.run();
        }
      });
    }

    @Override
    public void refused(String host, CloseReason why) {
      worker.submit(() -> log.event(new FabricEvent(why.kind(), host, "", "", why.detail())));
    }
  }
}
