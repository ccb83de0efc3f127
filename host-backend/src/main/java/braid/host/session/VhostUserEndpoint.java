package braid.host.session;

import braid.host.MemoryFaultEvidence;
import braid.host.NetDevice;
import braid.host.NoMemoryException;
import braid.host.SpreadDevice;
import braid.host.VhostNetDevice;
import braid.kernel.LinuxException;
import braid.kernel.process.OtherProcess;
import braid.kernel.socket.SocketAccess;
import braid.kernel.socket.UnixListener;
import braid.kernel.socket.UnixSocket;
import braid.port.Clock;
import braid.port.Counter;
import braid.port.LinkState;
import braid.port.Worker;
import braid.port.thread.Threads;
import braid.virtio.ProtocolException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// Serves one guest's port on a vhost-user socket: one control thread, one session at a time, any
/// number in succession.
///
/// **Theory of operation.** As a server it listens, accepts, serves the session to its end and
/// accepts again; the path exists exactly as long as it accepts. As a client it connects again and
/// again. A session ends when the front-end closes, when it breaks the protocol (one log line with
/// the clause), when its memory goes away, or when we hang up.
///
/// **Link.** What the uplink's carrier means to a guest depends on its front-end. One that takes
/// configuration changes is notified ([VhostUserSession#configChanged]). For the others the socket
/// is the carrier: when the link goes we hang up, and the socket is closed until the link is back
/// or that front-end's process has ended. One that comes while the link is down is served, because
/// a VMM does not boot its guest without a session. Guests that learn of the link in other ways
/// keep their session: `hangUpOnLinkDown` is asked each time.
///
/// **Memory that goes away.** A front-end can make its memory file shorter. The worker's next
/// access then throws; pass the Throwable to [MemoryFaults], which ends only the sessions that
/// caused it.
///
/// **Threads**: [#start], [#link], [#announce], [#close] any; what [MemoryFaults] calls the worker.
@SuppressWarnings("exports") // only the node uses the members with internal types
public final class VhostUserEndpoint implements AutoCloseable {
  /// Where front-ends are, and what they are offered.
  ///
  /// @param name   of the guest, for logs
  /// @param socket path of the Unix socket
  /// @param client connect to it instead of listening there
  /// @param device the card
  public record Settings(String name, Path socket, boolean client, NetDevice device) {}

  /// How often a client tries to connect, and how soon after trouble we listen again.
  private static final long RETRY_MILLIS = 50;

  /// How often a server without link checks whether it may accept. It is woken when the link comes;
  /// each check wakes the worker.
  private static final long LOOK_MILLIS = 1_000;

  /// How long [#close] waits for the control thread. A front-end can block it: closing a descriptor
  /// that it sent may take as long as it likes (SO_LINGER).
  private static final long CLOSE_NANOS = 2_000_000_000;

  private static final Logger LOG = LoggerFactory.getLogger(VhostUserEndpoint.class);

  private final Settings settings;
  private volatile NetDevice offered;
  private final SpreadDevice device;
  private final BooleanSupplier hangUpOnLinkDown;
  private final SessionLog log;
  private final Clock clock;
  private final Counter sessions = new Counter("sessions");
  private final Counter protocolErrors = new Counter("protocol_errors");
  private final Counter refusals = new Counter("requests_refused");
  private final Counter memoryLost = new Counter("memory_lost");
  private final Counter noMemory = new Counter("refused_no_memory");
  private final Owner owner = new SessionOwner();
  private final Thread thread;

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private volatile LinkState link = LinkState.UP;
  private volatile boolean closed;
  private volatile boolean automaticPairs;

  /// We are ending the present session, and its front-end is not to blame.
  private volatile boolean hangingUp;

  private volatile @Nullable VhostUserSession session;
  private @Nullable UnixListener listener;
  private SocketAccess access = SocketAccess.OWN;
  private int changes;
  private final FaultCount faults;
  private final PageFetchers fetchers;

  /// A session that began in another process, to be served first.
  private @Nullable IncomingSession inherited;

  /// Another process is taking the guest over: no new front-end is wanted here.
  private volatile boolean leaving;

  /// The process of the present front-end, or of the last one.
  private volatile OtherProcess frontEnd = new OtherProcess(0);

  /// The front-end that was hung up when the link went; null while the link is up.
  private volatile @Nullable OtherProcess dropped;

  /// A server that has not started, for a device in one piece, which belongs to `worker`.
  public VhostUserEndpoint(
      Settings settings,
      VhostNetDevice device,
      Worker worker,
      Clock clock,
      BooleanSupplier hangUpOnLinkDown) {
    this(settings, new SpreadDevice(device, worker), clock, hangUpOnLinkDown);
  }

  /// A server that has not started.
  ///
  /// @param device           before anything else uses it
  /// @param clock            the system's, for the rate of log lines
  /// @param hangUpOnLinkDown whether to hang up on a front-end that cannot be notified when the
  ///                         link goes; called on the thread that calls [#link], and on the control
  ///                         thread
  public VhostUserEndpoint(
      Settings settings, SpreadDevice device, Clock clock, BooleanSupplier hangUpOnLinkDown) {
    this.settings = settings;
    this.offered = settings.device;
    this.device = device;
    this.hangUpOnLinkDown = hangUpOnLinkDown;
    this.clock = clock;
    this.faults = new FaultCount(clock);
    this.fetchers = new PageFetchers(settings.name);
    this.log = new SessionLog(LOG, clock, settings.name);
    thread = Threads.restarting("vhost " + settings.name, this::run);
  }

  /// Sets the unicast MAC address in the device's configuration for later sessions. The present
  /// session goes on. Any thread.
  public void offer(long mac) {
    offered = new NetDevice(mac, offered.mtu(), offered.pairs(), offered.features());
  }

  private final class SessionOwner implements Owner {
    @Override
    public NetDevice device() {
      return offered;
    }

    @Override
    public boolean automaticPairs() {
      return automaticPairs;
    }

    @Override
    public LinkState link() {
      return link;
    }

    @Override
    public PageFetchers fetchers() {
      return fetchers;
    }

    @Override
    public void refused(String why) {
      refusals.add(1);
      log.line(Level.WARN, "refused: " + why);
    }

    @Override
    public void broken(String why) {
      log.line(Level.WARN, "the guest broke " + why);
    }
  }

  /// Sets who may connect from now on, [SocketAccess#OWN] at first; a connected front-end stays.
  /// Any thread.
  ///
  /// @throws LinuxException when these rights cannot be given
  public void access(SocketAccess next) {
    lock.lock();
    try {
      if (listener != null) {
        // Makes another socket at the same path: another file may lie there by now, and would get
        // the rights.
        stopListening();
        listener = UnixListener.listen(settings.socket, next);
      }
      access = next;
    } finally {
      lock.unlock();
    }
  }

  /// Sets whether front-ends that connect from now on get as many pairs of queues as they set up,
  /// up to [NetDevice#PAIRS_MAX]; off at first. It needs a device that [SpreadDevice#grows], and
  /// applies to front-ends that keep the configuration space and the control queue, as QEMU does.
  /// Others get the card's pairs. Any thread.
  public void automaticPairs(boolean on) {
    automaticPairs = on;
  }

  /// Sets a session that this endpoint goes on with, before [#start].
  public void inherit(IncomingSession session) {
    inherited = session;
  }

  /// Begins. As a server it listens when this returns; call it when the node is ready to answer.
  ///
  /// @throws LinuxException when it cannot listen there
  public VhostUserEndpoint start() {
    if (!settings.client && inherited == null && wantsSession()) {
      listener = UnixListener.listen(settings.socket, access);
    }
    thread.start();
    return this;
  }

  private void run() {
    while (!closed) {
      try {
        IncomingSession first = inherited;
        inherited = null;
        if (first != null) {
          frontEnd = new OtherProcess(first.connection().peerProcess());
          serve(FrontEndStream.of(settings.name, first), first);
          // If it broke while it was told, the other guests must not wait for it.
          boolean _ = first.ours().getAsBoolean();
          continue;
        }
        UnixSocket socket = settings.client ? connect() : accept();
        if (socket != null) {
          frontEnd = new OtherProcess(socket.peerProcess());
          serve(FrontEndStream.of(settings.name, socket), null);
          if (log.delaysNext()) {
            pause();
          }
        }
      } catch (LinuxException e) {
        log.line(Level.WARN, String.valueOf(e.getMessage()));
        pause();
      }
    }
  }

  /// Whether a front-end that was hung up when the link went still runs; any thread.
  public boolean awaitsLink() {
    OtherProcess waiting = dropped;
    return waiting != null && !waiting.ended();
  }

  /// A session may be open, unless a front-end would take it for the link's return.
  private boolean wantsSession() {
    OtherProcess waiting = dropped;
    return !leaving && (waiting == null || waiting.ended() || !hangUpOnLinkDown.getAsBoolean());
  }

  private @Nullable UnixSocket connect() {
    if (!wantsSession()) {
      pause(LOOK_MILLIS);
      return null;
    }
    try {
      return UnixSocket.connect(settings.socket);
    } catch (LinuxException _) {
      // No front-end is there yet, or any more.
      pause();
      return null;
    }
  }

  private @Nullable UnixSocket accept() {
    UnixListener at;
    lock.lock();
    try {
      if (closed || !wantsSession()) {
        stopListening();
        pause(LOOK_MILLIS);
        return null;
      }
      if (listener == null) {
        listener = UnixListener.listen(settings.socket, access);
      }
      at = listener;
    } finally {
      lock.unlock();
    }
    UnixSocket socket = at.accept();
    if (socket == null) {
      lock.lock();
      try {
        listener = listener == at ? null : listener;
      } finally {
        lock.unlock();
      }
    }
    return socket;
  }

  private void stopListening() {
    if (listener != null) {
      listener.close();
      listener = null;
    }
  }

  /// @param from null for a session that begins here
  private void serve(FrontEndStream stream, @Nullable IncomingSession from) {
    sessions.add(1);
    hangingUp = false;
    GuestRings rings =
        new GuestRings(device, offered.pairs(), from == null ? List::of : from.orders());
    try (VhostUserSession now = new VhostUserSession(settings.name, stream, rings, owner, clock)) {
      device.attach(now);
      device.each(part -> {
        part.newDriver(offered.mac());
        part.mtu(offered.mtu());
      });
      if (from != null) {
        device.expect();
      }
      session = now;
      if (closed || !wantsSession()) {
        return;
      }
      log.connected();
      now.run();
      ended(Level.INFO, leaving ? "goes on in another process" : "front-end gone", rings);
    } catch (ProtocolException e) {
      protocolErrors.add(1);
      ended(
          Level.WARN, "session ended, the front-end broke the protocol: " + e.getMessage(), rings);
    } catch (LinuxException e) {
      // Nearly always that the front-end did not wait for our answer.
      ended(Level.INFO, "session ended: " + e.getMessage(), rings);
    } catch (NoMemoryException refused) {
      noMemory.add(1);
      ended(Level.WARN, "session ended: " + refused.getMessage(), rings);
      pause();
    } catch (InternalError gone) {
      // What a command of ours reads on the worker is this guest's.
      memoryLost.add(1);
      ended(Level.WARN, "session ended: the front-end made the guest's memory file shorter", rings);
    } catch (IllegalStateException e) {
      if (!closed) {
        ended(Level.ERROR, "session ended: " + e, rings);
        pause();
      }
    } finally {
      session = null;
    }
  }

  private void ended(Level level, String text, GuestRings rings) {
    if (hangingUp || leaving || closed) {
      log.hungUp(level, text);
    } else {
      log.ended(level, text, level != Level.INFO || !rings.used());
    }
  }

  private void pause() {
    pause(RETRY_MILLIS);
  }

  /// Waits until something changes here, at most this long.
  private void pause(long millis) {
    lock.lock();
    try {
      int seen = changes;
      long left = TimeUnit.MILLISECONDS.toNanos(millis);
      while (!closed && changes == seen && left > 0) {
        left = changed.awaitNanos(left);
      }
    } catch (InterruptedException _) {
      closed = true;
    } finally {
      lock.unlock();
    }
  }

  /// The uplink's carrier came or went, or its speed changed. The same state again does nothing.
  public void link(LinkState state) {
    if (state.equals(link)) {
      return;
    }
    lock.lock();
    try {
      boolean went = link.up() && !state.up();
      link = state;
      dropped = state.up() ? null : dropped;
      VhostUserSession now = session;
      if (now != null && now.takesConfig()) {
        now.configChanged();
      } else if (now != null && went && !leaving && hangUpOnLinkDown.getAsBoolean()) {
        dropped = frontEnd;
        hangUp(now);
        stopListening();
      }
      changes++;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /// Hangs up on a QEMU whose machine seems to have been saved or migrated without a link, if the
  /// link is up. QEMU shows the link when it has connected again. Call it about once a second, on
  /// any thread but a worker.
  public void recoverLink() {
    VhostUserSession now = session;
    if (now == null || !link.up() || leaving || hangingUp || !device.lock().tryLock()) {
      return;
    }
    try {
      if (now.restoredWithoutLink()) {
        log.line(
            Level.INFO, "reconnecting, because the restored machine does not start its device");
        hangingUp = true;
        now.hangUp();
      }
    } finally {
      device.lock().unlock();
    }
  }

  /// The rings stop first: a front-end that sees its socket closed may use their memory at once.
  private void hangUp(@Nullable VhostUserSession now) {
    if (now != null) {
      hangingUp = true;
      device.each(VhostNetDevice::detach);
      now.hangUp();
    }
  }

  /// Asks the guest to announce itself to its network, if it can: after its frames have moved to
  /// another path.
  public void announce() {
    VhostUserSession now = session;
    if (now != null) {
      now.announce();
    }
  }

  /// Lets another process take this guest over: from now on no front-end is accepted, and the
  /// present session stands still soon. [#stay] undoes that.
  ///
  /// @return empty when there is no session that can go
  public Optional<OutgoingSession> depart() {
    lock.lock();
    try {
      leaving = true;
      stopListening();
      VhostUserSession now = session;
      return now == null ? Optional.empty() : now.part();
    } finally {
      lock.unlock();
    }
  }

  /// The guest stays here, and front-ends are accepted again.
  public void stay() {
    lock.lock();
    try {
      leaving = false;
      changes++;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /// Gives a pair of queues to another worker, unless the session is busy; its frames wait
  /// meanwhile.
  ///
  /// @param to index of that worker's part of the device
  /// @return false when it was busy
  public boolean move(int pair, int to) {
    if (!device.lock().tryLock()) {
      return false;
    }
    try {
      VhostUserSession now = session;
      if (now == null) {
        device.move(pair, to);
      } else {
        now.move(pair, to);
      }
      return true;
    } finally {
      device.lock().unlock();
    }
  }

  /// How many front-ends have connected so far, one after the other.
  public long sessions() {
    return sessions.get();
  }

  /// The process ID of the present front-end, or of the last one; 0 when it is not known.
  public int frontEndProcess() {
    return Math.max(0, frontEnd.id());
  }

  /// How the last session ended, while a front-end connects and leaves again and again; otherwise
  /// empty. Any thread.
  public Optional<String> flapping() {
    return log.flapping();
  }

  /// A front-end is connected.
  public boolean connected() {
    return session != null;
  }

  /// What the calling worker can find out about the guest's memory.
  MemoryFaultEvidence memory() {
    return new MemoryFaultEvidence(device.here());
  }

  /// This guest caused a fault that is over. Its session ends when that happens again and again. A
  /// worker.
  void blame() {
    if (faults.tooMany()) {
      lost("session ended: the guest's memory cannot be read again and again");
    }
  }

  /// Ends the session because of the guest's memory. A worker; the other workers let go of it when
  /// the session's thread sees the end.
  void lost(String why) {
    memoryLost.add(1);
    device.here().detach();
    VhostUserSession now = session;
    if (now != null) {
      now.hangUp();
    }
    log.line(Level.WARN, why);
  }

  /// sessions, protocol_errors, requests_refused, memory_lost, refused_no_memory.
  public List<Counter> counters() {
    return List.of(sessions, protocolErrors, refusals, memoryLost, noMemory);
  }

  /// Ends the session, stops listening and ends the thread, unless the front-end blocks it. Call it
  /// before the worker is closed.
  @Override
  public void close() {
    lock.lock();
    try {
      closed = true;
      hangUp(session);
      stopListening();
      changes++;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
    boolean interrupted = false;
    long until = System.nanoTime() + CLOSE_NANOS;
    while (thread.isAlive() && System.nanoTime() - until < 0) {
      try {
        thread.join(100);
      } catch (InterruptedException _) {
        interrupted = true;
      }
      VhostUserSession now = session;
      if (now != null) {
        now.hangUp();
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
