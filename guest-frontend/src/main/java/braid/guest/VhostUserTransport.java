package braid.guest;

import braid.kernel.EventFd;
import braid.kernel.LinuxException;
import braid.kernel.socket.UnixSocket;
import braid.kernel.uring.IoUring;
import braid.port.thread.Threads;
import braid.virtio.DeviceStatus;
import braid.virtio.Feature;
import braid.virtio.Features;
import braid.virtio.ProtocolException;
import braid.virtio.net.NetConfig;
import braid.virtio.ring.RingAreas;
import braid.virtio.vhostuser.VhostUserRequest;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A device behind a vhost-user socket, with this process as the front-end: the driver does here
/// for itself what QEMU does for a guest. There is no virtual machine in between.
///
/// **Theory of operation.** vhost-user moves only rings; the device model stays with the front-end.
/// So this object *is* the device as the driver sees it: it keeps the status, the accepted features
/// and the places of the rings, and it has a MAC address and a link. The back-end is started when
/// all of that is known and there is a connection, in either order:
/// ```
///   driver:      reset ──► features ──► queues ──► DRIVER_OK ─┐
///                                                             ├─► start the rings ──► link up
///   connection:  lost ───► connected, features known ─────────┘
/// ```
/// A lost connection is link down, as it is for QEMU's guest. The driver then resets; only after
/// that may a new back-end start, since its rings begin at 0. If one connects before that, the
/// status has NEEDS_RESET: the driver may have seen no change of the link.
///
/// A back-end that offers CONFIG has the configuration (MAC, MTU, link status) itself and reports
/// changes on its own channel. For one that does not, such as DPDK's, the MAC given here is used.
/// Such a back-end expects the front-end to serve the control queue, so the device then has no
/// control queue and one pair.
///
/// **Memory.** A back-end has the memory from the start of its rings until it has confirmed their
/// stop, or has closed the connection. One that fails in between is hung up on, and the device is
/// [#busy] until that back-end has hung up too: a stopped process may go on at any time.
///
/// **Threads**: only a connector thread of its own talks to the back-end, and never with this
/// object's lock. The driver's calls note what is to be done, so its worker never waits.
public final class VhostUserTransport implements VirtioTransport {
  /// Longest wait for an answer.
  static final Duration ANSWER = Duration.ofSeconds(2);

  private static final Logger LOG = LoggerFactory.getLogger(VhostUserTransport.class);
  private static final long RETRY_NANOS = 20_000_000;
  private static final long RETRY_AFTER_FAULT_NANOS = 1_000_000_000;
  private static final String UNANSWERED =
      "it does not answer. It may be stopped, or serve another driver";
  private static final int QUEUE_SIZE_MAX = 1024;

  private static final int QUEUES_MAX = 2 * DriverQueues.DEVICE_PAIRS_MAX + 1;

  /// Features that depend on the back-end's configuration space: only with CONFIG.
  private static final long CONFIG_FEATURES =
      Features.of(Feature.MAC, Feature.STATUS, Feature.MTU, Feature.CTRL_VLAN)
          | Negotiation.CONTROL_FEATURES
          | Negotiation.MULTIQUEUE_FEATURES;

  /// The part of the configuration that decides how a driver lays out its queues.
  private record QueueLimits(int pairs, NetConfig.Scaling scaling) {
    static final QueueLimits ONE_PAIR = new QueueLimits(1, NetConfig.Scaling.NONE);
  }

  /// What a back-end says of itself when it is greeted.
  private record Offer(long features, @Nullable NetConfig config) {}

  /// The driver's settings when the rings are started.
  private record Start(
      long features, int status, SortedMap<Integer, RingAreas> rings, List<EventFd> kick) {}

  private enum Step {
    START,
    STOP,
    READ_CONFIG,
    END
  }

  private final Path path;
  private final DmaMemory memory;
  private final long mac;
  private final Executor worker;

  /// One for each queue that was ever set up. Only the driver's calls add to it, under the lock.
  private final List<EventFd> kick = new ArrayList<>();

  /// Queues with even and with odd numbers share one each.
  private final EventFd[] call = {EventFd.create(), EventFd.create()};

  private final List<IoUring.Watch> watches = new ArrayList<>();
  private final CountDownLatch firstConnection = new CountDownLatch(1);

  // All fields below are guarded by this object's lock.
  private final SortedMap<Integer, RingAreas> rings = new TreeMap<>();
  private @Nullable VhostUserChannel channel;
  private @Nullable Events events;

  /// Of the back-end that connected last, so that the device keeps its address without one.
  private @Nullable NetConfig backendConfig;

  private long offered;
  private long taken;
  private int status;

  /// Of the back-end that connected last.
  private QueueLimits backendLimits = QueueLimits.ONE_PAIR;

  /// What the driver is told. It changes only at a reset, although back-ends come and go.
  private QueueLimits limits = QueueLimits.ONE_PAIR;

  /// The rings were in use by a back-end that is gone; the driver has not reset them yet.
  private boolean stale;

  /// A back-end was greeted, and has not failed since.
  private boolean connected;

  /// A back-end may be using the rings.
  private boolean held;

  private boolean started;
  private boolean stopWanted;
  private boolean configWanted;
  private boolean closed;
  private String problem = UNANSWERED;

  /// Why the last start or stop has failed; empty if it has not.
  private String failure = "";

  private VhostUserTransport(Path path, DmaMemory memory, long mac, Executor worker) {
    this.path = path;
    this.memory = memory;
    this.mac = mac;
    this.worker = worker;
  }

  /// Connects to the socket of a back-end, and again whenever the connection is lost.
  ///
  /// @param memory [DmaMemory#shared]
  /// @param mac    MAC address, low 48 bits, of a device whose back-end has none
  /// @param worker the driver's worker, for events
  /// @param wait   how long to wait for the first connection
  /// @throws TransportException when there is none in that time
  public static VhostUserTransport connect(
      Path path, DmaMemory memory, long mac, Executor worker, Duration wait) {
    VhostUserTransport transport = connectLater(path, memory, mac, worker);
    String why;
    try {
      if (transport.firstConnection.await(wait.toNanos(), TimeUnit.NANOSECONDS)) {
        return transport;
      }
      why = " within " + wait.toSeconds() + " s: " + transport.problem();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      why = " before the wait was interrupted";
    }
    transport.close();
    throw new TransportException("no vhost-user back-end at " + path + why);
  }

  /// The same without waiting: it is [#busy] until its first connection.
  ///
  /// @throws TransportException when no socket can have this path
  public static VhostUserTransport connectLater(
      Path path, DmaMemory memory, long mac, Executor worker) {
    if (path.toString().getBytes(StandardCharsets.UTF_8).length > UnixSocket.PATH_BYTES_MAX) {
      throw new TransportException(
          "a socket's path has %d bytes at most. Choose a shorter one than %s"
              .formatted(UnixSocket.PATH_BYTES_MAX, path));
    }
    var transport = new VhostUserTransport(path, memory, mac, worker);
    Threads.restarting("vhost-user " + path.getFileName(), transport::keepConnected).start();
    return transport;
  }

  // The connector thread.

  private void keepConnected() {
    while (!isClosed()) {
      UnixSocket socket = nextSocket();
      LockSupport.parkNanos(socket == null ? RETRY_NANOS : serve(socket));
    }
  }

  private synchronized boolean isClosed() {
    return closed;
  }

  private @Nullable UnixSocket nextSocket() {
    try {
      return UnixSocket.connect(path, ANSWER);
    } catch (LinuxException e) {
      problem(
          switch (e.errorName()) {
            case "EAGAIN" -> UNANSWERED;
            case "ENOENT", "ECONNREFUSED" ->
                Files.isRegularFile(path) || Files.isDirectory(path)
                    ? "this file is no socket. Name the one at which the back-end listens"
                    : Files.exists(path)
                        ? "nothing listens there, so start it first"
                        : "there is no such file. Check the path, or start it first";
            default -> String.valueOf(e.getMessage());
          });
      return null;
    }
  }

  /// One connection, from its first message to its end.
  ///
  /// @return the nanoseconds to pause before the next one
  private long serve(UnixSocket socket) {
    VhostUserChannel fresh = new VhostUserChannel(socket, this::configChanged, this::wake);
    try {
      fresh.open();
      if (adopt(fresh)) {
        greeted(greet(fresh));
        follow(fresh);
      }
      return 0;
    } catch (ProtocolException | TransportException | LinuxException | IllegalStateException e) {
      // The last one comes from a descriptor that the driver has closed meanwhile.
      boolean alive = !fresh.ended();
      if (!failed(String.valueOf(e.getMessage()))) {
        return RETRY_NANOS;
      }
      tellDriver();
      fresh.hangUp();
      return alive ? RETRY_AFTER_FAULT_NANOS : RETRY_NANOS;
    } finally {
      fresh.close();
      if (lost()) {
        tellDriver();
      }
    }
  }

  private synchronized boolean adopt(VhostUserChannel fresh) {
    channel = fresh;
    problem = UNANSWERED;
    return !closed;
  }

  private Offer greet(VhostUserChannel fresh) throws ProtocolException {
    fresh.negotiate();
    // Addresses are not translated here, and dirty pages not logged.
    long features = fresh.features() & ~Features.of(Feature.ACCESS_PLATFORM, Feature.LOG_ALL);
    if (!fresh.hasMultiqueue()) {
      features &= ~Negotiation.MULTIQUEUE_FEATURES;
    }
    if (!fresh.hasConfig()) {
      return new Offer(
          (features & ~CONFIG_FEATURES) | Features.of(Feature.MAC, Feature.STATUS), null);
    }
    try {
      return new Offer(features, fresh.config(features));
    } catch (ProtocolException e) {
      // The device is still usable if only the fields of these features are missing or wrong.
      LOG.debug("{}: {}", path, e.getMessage());
      features &= ~(Negotiation.MULTIQUEUE_FEATURES | Feature.SPEED_DUPLEX.mask());
      return new Offer(features, fresh.config(features));
    }
  }

  private void greeted(Offer offer) {
    synchronized (this) {
      NetConfig told = offer.config;
      offered = offer.features;
      backendConfig = told;
      backendLimits =
          told == null ? QueueLimits.ONE_PAIR : new QueueLimits(told.maxPairs(), told.scaling());
      if (status == 0) {
        limits = backendLimits;
      }
      connected = true;
      problem = "";
    }
    firstConnection.countDown();
    tellDriver();
  }

  /// Makes the back-end follow the driver, until the connection or this object ends.
  private void follow(VhostUserChannel present) throws ProtocolException {
    int queues = 0;
    while (true) {
      switch (nextStep(present)) {
        case START -> queues = start(present);
        case STOP -> {
          present.stop(queues);
          stopped();
        }
        case READ_CONFIG -> readConfig(present);
        case END -> {
          return;
        }
      }
      tellDriver();
    }
  }

  private synchronized Step nextStep(VhostUserChannel present) {
    while (!present.ended() && (held || !closed)) {
      if (stopWanted) {
        return Step.STOP;
      } else if (startable()) {
        return Step.START;
      } else if (configWanted) {
        configWanted = false;
        return Step.READ_CONFIG;
      }
      try {
        wait();
      } catch (InterruptedException _) {
        // Nobody else knows this thread, which ends with this object.
      }
    }
    if (!closed) {
      LOG.info("{}: back-end hung up", path);
    }
    return Step.END;
  }

  /// Starts the rings, and returns how many they are.
  private int start(VhostUserChannel present) throws ProtocolException {
    Start with = beginStart();
    if (with == null) {
      return 0;
    }
    present.setFeatures(with.features);
    present.setMemory(memory);
    for (Map.Entry<Integer, RingAreas> ring : with.rings.entrySet()) {
      int queue = ring.getKey();
      present.setQueue(queue, ring.getValue(), with.kick.get(queue).fd(), call[queue % 2].fd());
    }
    present.enable(with.rings.size(), with.status);
    // A back-end need not report what changed before it knew the driver's features.
    readConfig(present);
    // For buffers that were offered before the back-end started.
    with.rings.keySet().forEach(queue -> with.kick.get(queue).signal());
    synchronized (this) {
      started = !stopWanted;
      notifyAll();
    }
    return with.rings.size();
  }

  /// Returns null when the driver has been reset meanwhile.
  private synchronized @Nullable Start beginStart() {
    if (!startable()) {
      return null;
    }
    held = true;
    failure = "";
    return new Start(taken, status, new TreeMap<>(rings), List.copyOf(kick));
  }

  private synchronized void stopped() {
    held = false;
    stopWanted = false;
    notifyAll();
  }

  private void readConfig(VhostUserChannel present) throws ProtocolException {
    if (present.hasConfig()) {
      NetConfig told = present.config(deviceFeatures());
      synchronized (this) {
        backendConfig = told;
      }
    }
  }

  /// The back-end has refused a request, or has not answered it.
  ///
  /// @return whether it may still be using the rings
  private boolean failed(String why) {
    boolean news;
    boolean holds;
    synchronized (this) {
      news = !closed && !why.equals(failure);
      // A back-end that serves another driver leaves the first request unanswered.
      problem = why.endsWith(VhostUserRequest.GET_FEATURES.toString()) ? UNANSWERED : why;
      failure = why;
      holds = held;
      started = false;
      stale |= held && !stopWanted;
      connected = false;
      notifyAll();
    }
    if (news) {
      LOG.warn("{}: {}", path, why);
    }
    return holds;
  }

  /// The connection has ended. Returns whether the driver has known of it.
  private synchronized boolean lost() {
    boolean known = connected || held;
    stale |= held && !stopWanted;
    problem = connected ? "the back-end has hung up" : problem;
    channel = null;
    connected = false;
    started = false;
    stopped();
    return known;
  }

  /// The back-end reports a changed configuration; on a thread of the channel.
  private synchronized void configChanged() {
    configWanted = true;
    notifyAll();
  }

  private synchronized void wake() {
    notifyAll();
  }

  private synchronized void problem(String why) {
    problem = why;
  }

  private void tellDriver() {
    worker.execute(() -> {
      Events told;
      synchronized (this) {
        told = events;
      }
      if (told != null) {
        told.changed();
      }
    });
  }

  // Starting and stopping the back-end.

  /// The present back-end cannot go on with the driver's rings, or supports less than was agreed.
  private synchronized boolean needsReset() {
    boolean otherQueues =
        (taken & Negotiation.MULTIQUEUE_FEATURES) != 0 && !limits.equals(backendLimits);
    return connected && (stale || (taken & ~offered) != 0 || otherQueues);
  }

  private synchronized boolean startable() {
    boolean ready = (status & DeviceStatus.DRIVER_OK_BIT) != 0 && rings.size() >= 2;
    return ready && connected && !held && !needsReset();
  }

  private synchronized boolean startsOrStops() {
    return held ? !started : startable();
  }

  @Override
  public synchronized void reset() {
    stopWanted = held;
    failure = held ? failure : "";
    started = false;
    stale = false;
    status = 0;
    taken = 0;
    rings.clear();
    limits = backendLimits;
    notifyAll();
  }

  @Override
  public synchronized boolean busy() {
    return startsOrStops() || (firstConnection.getCount() > 0 && !closed);
  }

  /// Each request to the back-end takes [#ANSWER] at most. An interrupt is kept for later.
  @Override
  public synchronized void awaitIdle() {
    boolean interrupted = false;
    while (startsOrStops() && (failure.isEmpty() || (channel != null && channel.ended()))) {
      try {
        wait();
      } catch (InterruptedException _) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
    if (!failure.isEmpty() && (held || stale)) {
      throw new TransportException(path + ": " + failure);
    }
  }

  @Override
  public synchronized String problem() {
    return problem;
  }

  // The device as the driver sees it.

  @Override
  public String name() {
    return path.toString();
  }

  @Override
  public synchronized long deviceFeatures() {
    return offered;
  }

  @Override
  public long requiredFeatures() {
    return 0;
  }

  @Override
  public synchronized void driverFeatures(long features) {
    taken = features;
  }

  @Override
  public synchronized int status() {
    return needsReset() ? status | DeviceStatus.NEEDS_RESET : status;
  }

  @Override
  public synchronized void status(int bits) {
    status = bits;
    if ((bits & DeviceStatus.FEATURES_OK_BIT) != 0 && (taken & ~offered) != 0) {
      status &= ~DeviceStatus.FEATURES_OK_BIT;
    }
    notifyAll();
  }

  @Override
  public int queueSizeMax(int queue) {
    return queue < QUEUES_MAX ? QUEUE_SIZE_MAX : 0;
  }

  @Override
  public synchronized void queue(int queue, RingAreas ring) {
    rings.put(queue, ring);
    while (kick.size() <= queue) {
      kick.add(EventFd.create());
    }
  }

  @Override
  public void notifyQueue(int queue) {
    kick.get(queue).signal();
  }

  @Override
  public synchronized NetConfig config() {
    NetConfig told = backendConfig;
    // With a new back-end the link is there again; the driver has to begin anew to use it.
    boolean there = started || (stale && connected);
    int up = there ? NetConfig.LINK_UP : 0;
    QueueLimits queues =
        (taken & Negotiation.MULTIQUEUE_FEATURES) != 0 ? limits : QueueLimits.ONE_PAIR;
    if (told == null) {
      told = new NetConfig(mac, up, 1, 1500, NetConfig.UNKNOWN_SPEED, NetConfig.UNKNOWN_DUPLEX);
    }
    boolean speed = Feature.SPEED_DUPLEX.in(taken);
    int announce = started && Feature.GUEST_ANNOUNCE.in(taken) ? NetConfig.ANNOUNCE : 0;
    return new NetConfig(
        told.mac(),
        told.status() & (up | announce),
        queues.pairs,
        told.mtu(),
        speed ? told.speed() : NetConfig.UNKNOWN_SPEED,
        speed ? told.duplex() : NetConfig.UNKNOWN_DUPLEX,
        queues.scaling);
  }

  @Override
  public long deviceAddress(long address) {
    return address + memory.iovaDelta();
  }

  @Override
  public void watch(IoUring ring, Events told) {
    listen(told);
    watches.add(ring.watch(call[0].fd(), told::used));
    watches.add(ring.watch(call[1].fd(), told::used));
  }

  /// Reports changes to `told` on the worker, but no interrupts: for a worker that never sleeps.
  synchronized void listen(Events told) {
    events = told;
  }

  /// It does not wait: the connector stops the rings, and then ends the connection.
  @Override
  public void close() {
    watches.forEach(IoUring.Watch::close);
    synchronized (this) {
      closed = true;
      reset();
      if (channel != null && !held) {
        channel.close();
      }
    }
    kick.forEach(EventFd::close);
    for (EventFd each : call) {
      each.close();
    }
  }
}
