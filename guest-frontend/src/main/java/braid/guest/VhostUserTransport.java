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
/// **Threads**: a connector thread of its own connects, and connects again; the driver's calls come
/// from its worker. Both hold this object's lock while they talk to the back-end, so a call waits
/// for its answer, [#ANSWER] at most. **Reset** of a back-end that does not answer fails: it still
/// has the memory.
public final class VhostUserTransport implements VirtioTransport {
  /// Longest wait for an answer.
  static final Duration ANSWER = Duration.ofSeconds(2);

  private static final Logger LOG = LoggerFactory.getLogger(VhostUserTransport.class);
  private static final long RETRY_NANOS = 20_000_000;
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

  private final Path path;
  private final DmaMemory memory;
  private final long mac;
  private final Executor worker;

  /// One for each queue that was ever set up. Only the driver's calls add to it, under the lock.
  private final List<EventFd> kick = new ArrayList<>();

  /// Queues with even and with odd numbers share one each.
  private final EventFd[] call = {EventFd.create(), EventFd.create()};

  private final List<IoUring.Watch> watches = new ArrayList<>();
  private final Thread connector;
  private final CountDownLatch firstConnection = new CountDownLatch(1);

  // All fields below are guarded by this object's lock.
  private final SortedMap<Integer, RingAreas> rings = new TreeMap<>();
  private @Nullable VhostUserChannel channel;
  private @Nullable Events events;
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

  private boolean started;
  private boolean closed;

  private VhostUserTransport(Path path, DmaMemory memory, long mac, Executor worker) {
    this.path = path;
    this.memory = memory;
    this.mac = mac;
    this.worker = worker;
    this.connector = Threads.restarting("vhost-user " + path.getFileName(), this::keepConnected);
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
    return new VhostUserTransport(path, memory, mac, worker).begin(wait);
  }

  private VhostUserTransport begin(Duration wait) {
    connector.start();
    boolean connected = false;
    try {
      connected = firstConnection.await(wait.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    if (connected) {
      return this;
    }
    close();
    throw new TransportException(
        "no vhost-user back-end at " + path + " within " + wait.toSeconds() + " s: start it first");
  }

  // The connector thread.

  private void keepConnected() {
    while (!isClosed()) {
      UnixSocket socket = nextSocket();
      if (socket == null) {
        LockSupport.parkNanos(RETRY_NANOS);
        continue;
      }
      serve(socket);
    }
  }

  private synchronized boolean isClosed() {
    return closed;
  }

  private @Nullable UnixSocket nextSocket() {
    try {
      return UnixSocket.connect(path);
    } catch (LinuxException e) {
      return null;
    }
  }

  /// One connection, from its first message to its end.
  private void serve(UnixSocket socket) {
    VhostUserChannel fresh = new VhostUserChannel(socket, this::configChanged);
    try {
      fresh.open();
      synchronized (this) {
        if (closed) {
          return;
        }
        greet(fresh);
        channel = fresh;
        startIfReady();
      }
      firstConnection.countDown();
      tellDriver();
      fresh.awaitEnd();
      LOG.info("{}: back-end hung up", path);
    } catch (LinuxException e) {
      // It hung up before its first answer: it may be shutting down.
      LOG.debug("{}: {}", path, e.getMessage());
      LockSupport.parkNanos(RETRY_NANOS);
    } catch (ProtocolException | TransportException e) {
      LOG.warn("{}: {}", path, e.getMessage());
      LockSupport.parkNanos(RETRY_NANOS);
    } finally {
      fresh.close();
      lost(fresh);
    }
  }

  private synchronized void greet(VhostUserChannel fresh) throws ProtocolException {
    fresh.negotiate();
    long features = fresh.features();
    if (!fresh.hasMultiqueue()) {
      features &= ~Negotiation.MULTIQUEUE_FEATURES;
    }
    if (fresh.hasConfig()) {
      NetConfig told;
      try {
        told = fresh.config(features);
      } catch (ProtocolException e) {
        // The device is still usable if only the fields of these features are missing or wrong.
        LOG.debug("{}: {}", path, e.getMessage());
        features &= ~(Negotiation.MULTIQUEUE_FEATURES | Feature.SPEED_DUPLEX.mask());
        told = fresh.config(features);
      }
      backendConfig = told;
      backendLimits = new QueueLimits(told.maxPairs(), told.scaling());
    } else {
      features = (features & ~CONFIG_FEATURES) | Features.of(Feature.MAC, Feature.STATUS);
    }
    // Addresses are not translated here, and dirty pages not logged.
    offered = features & ~Features.of(Feature.ACCESS_PLATFORM, Feature.LOG_ALL);
  }

  private void lost(VhostUserChannel ended) {
    synchronized (this) {
      if (channel != ended) {
        return;
      }
      channel = null;
      stale |= started;
      started = false;
      backendConfig = null;
    }
    tellDriver();
  }

  /// The back-end reports a changed configuration; on a thread of the channel.
  private void configChanged() {
    synchronized (this) {
      VhostUserChannel present = channel;
      if (present == null) {
        return;
      }
      try {
        readConfig(present);
      } catch (ProtocolException | TransportException | LinuxException e) {
        LOG.warn("{}: configuration not read: {}", path, e.getMessage());
        return;
      }
    }
    tellDriver();
  }

  private synchronized void readConfig(VhostUserChannel present) throws ProtocolException {
    backendConfig = present.config(offered);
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
    return channel != null && (stale || (taken & ~offered) != 0 || otherQueues);
  }

  private synchronized void startIfReady() throws ProtocolException {
    VhostUserChannel present = channel;
    boolean ready = (status & DeviceStatus.DRIVER_OK_BIT) != 0 && !started;
    if (present == null || rings.size() < 2 || !ready || needsReset()) {
      return;
    }
    present.setFeatures(taken);
    present.setMemory(memory);
    for (Map.Entry<Integer, RingAreas> ring : rings.entrySet()) {
      int queue = ring.getKey();
      present.setQueue(queue, ring.getValue(), kick.get(queue).fd(), call[queue % 2].fd());
    }
    present.enable(rings.size(), status);
    started = true;
    if (present.hasConfig()) {
      // A back-end need not report what changed before it knew the driver's features.
      readConfig(present);
    }
    // For buffers that were offered before the back-end started.
    rings.keySet().forEach(this::notifyQueue);
  }

  @Override
  public synchronized void reset() {
    VhostUserChannel present = channel;
    if (started && present != null) {
      try {
        present.stop(rings.size());
      } catch (ProtocolException | LinuxException e) {
        throw new TransportException(path + " does not stop its rings: " + e.getMessage(), e);
      }
    }
    started = false;
    stale = false;
    status = 0;
    taken = 0;
    rings.clear();
    limits = backendLimits;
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
    try {
      startIfReady();
    } catch (ProtocolException e) {
      throw new TransportException(path + " does not start its rings: " + e.getMessage(), e);
    }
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
    boolean there = started || (stale && channel != null);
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

  @Override
  public void close() {
    watches.forEach(IoUring.Watch::close);
    synchronized (this) {
      if (closed) {
        return;
      }
      closed = true;
      events = null;
      if (channel != null) {
        channel.close();
      }
    }
    boolean interrupted = Thread.interrupted();
    try {
      connector.join(ANSWER.toMillis());
    } catch (InterruptedException e) {
      interrupted = true;
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
    kick.forEach(EventFd::close);
    for (EventFd each : call) {
      each.close();
    }
  }
}
