package braid.daemon.host.snapshot;

import braid.kernel.EventFd;
import braid.kernel.LinuxException;
import braid.kernel.Poll;
import braid.kernel.net.BridgeDatabase;
import braid.kernel.net.Netlink;
import braid.kernel.net.NetlinkEvents;
import braid.port.thread.Threads;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;

/// Produces the [HostSnapshot]s of the network namespace in which it was started.
///
/// Its thread sleeps until the kernel reports a change. It also reads the FDB entries of newly
/// selected ports, one port at a time and without the lock, because the kernel needs seconds for an
/// FDB with many VLANs.
///
/// Any thread may call its methods.
public final class HostMonitor implements AutoCloseable {
  /// Names the bridge ports whose stations are wanted.
  @FunctionalInterface
  public interface PortSelector {
    /// Returns interface indexes. It must depend only on the snapshot's links, and must not block.
    Set<Integer> ports(HostSnapshot host);
  }

  /// The pause after a batch of notifications. It limits how often the tables are copied.
  private static final int BATCH_MILLIS = 10;

  /// poll(2): there is data to read.
  private static final int POLLIN = 1;

  private final NetlinkEvents events;
  private final Netlink netlink;
  private final Runnable pause;
  private final EventFd wake = EventFd.create();
  private final Map<Object, PortSelector> selectors = new ConcurrentHashMap<>();
  private final AtomicBoolean selectorsChanged = new AtomicBoolean();
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
  private final Map<Object, Runnable> portListeners = new ConcurrentHashMap<>();
  private final Thread thread = Threads.restarting("host-monitor", this::run);
  private volatile HostSnapshot latest = HostSnapshot.EMPTY;
  private volatile boolean running = true;

  // Guarded by this object's lock.
  private final StationCache stations = new StationCache();
  private final HostTables tables;
  private boolean inSync;
  private long fullReads;
  private long portReads;

  private HostMonitor(Runnable pause) {
    this.pause = pause;
    events = new NetlinkEvents();
    netlink = new Netlink();
    tables = new HostTables(netlink, selectors.values(), stations);
  }

  /// Reads the host, and starts to follow it.
  ///
  /// @throws LinuxException when the kernel refuses
  public static HostMonitor start() {
    return start(() -> {});
  }

  /// The same, with a `pause` that its thread runs before each update. That may wait for more
  /// urgent work, and does not delay [#current].
  public static HostMonitor start(Runnable pause) {
    HostMonitor monitor = new HostMonitor(pause);
    try {
      monitor.update();
    } catch (RuntimeException e) {
      monitor.close();
      throw e;
    }
    monitor.thread.start();
    return monitor;
  }

  /// The last snapshot, which is usually at most 10 ms old. This never blocks.
  public HostSnapshot latest() {
    return latest;
  }

  /// A snapshot with every change that the kernel reported before this call, and so with the
  /// caller's own. If nothing has changed, this costs one system call.
  ///
  /// @throws LinuxException when the kernel refuses
  public synchronized HostSnapshot current() {
    update();
    if (stations.hasUnread()) {
      wake.signal();
    }
    return latest;
  }

  /// Calls `listener` whenever [HostSnapshot#version] has grown, on any thread. It must not block.
  public void onChange(Runnable listener) {
    listeners.add(listener);
  }

  /// Keeps the stations of some ports, in place of those that `owner` selected before. This never
  /// blocks; [BridgeEntries#read] tells when the stations are there.
  public void select(Object owner, PortSelector selector) {
    selectors.put(owner, selector);
    selectorsChanged.set(true);
    wake.signal();
  }

  /// Calls `listener` whenever the settings of some bridge or bridge port, or some tc filters, may
  /// have changed; on any thread. It must not block.
  public void onPortChange(Object owner, Runnable listener) {
    portListeners.put(owner, listener);
  }

  /// Ends the selection of `owner`, and the calls of its [#onPortChange].
  public void deselect(Object owner) {
    portListeners.remove(owner);
    selectors.remove(owner);
    selectorsChanged.set(true);
    wake.signal();
  }

  /// How often everything was read: once at the start, and once after each overflow.
  synchronized long fullReads() {
    return fullReads;
  }

  /// How often the FDB entries of one port were read.
  synchronized long portReads() {
    return portReads;
  }

  private synchronized void update() {
    // The flag stays false if anything throws, so that the next call reads everything again.
    boolean complete = inSync;
    inSync = false;
    if (selectorsChanged.getAndSet(false)) {
      tables.selectorsChanged();
    }
    long portChanges = tables.portChanges();
    complete &= events.drain(tables);
    if (!complete) {
      fullReads++;
      tables.readAll();
    }
    HostSnapshot before = latest;
    latest = tables.snapshot();
    inSync = true;
    if (latest.version() != before.version()) {
      listeners.forEach(Runnable::run);
    }
    if (tables.portChanges() != portChanges) {
      portListeners.values().forEach(Runnable::run);
    }
  }

  private void run() {
    while (running) {
      pause.run();
      wake.drain();
      Optional<StationCache.BridgePort> unread = updateAndBeginRead();
      if (unread.isPresent()) {
        read(unread.get());
      } else if (running && !wake.await(BATCH_MILLIS)) {
        Poll.any(-1, POLLIN, wake.fd(), events.fd());
      }
    }
  }

  private synchronized Optional<StationCache.BridgePort> updateAndBeginRead() {
    update();
    return stations.beginRead();
  }

  private void read(StationCache.BridgePort port) {
    List<BridgeDatabase.FdbEntry> found =
        new BridgeDatabase(netlink, port.bridge()).stations(List.of(port.port()));
    synchronized (this) {
      portReads++;
      stations.endRead(port, found);
    }
  }

  /// Stops the thread, and waits for it.
  @Override
  public void close() {
    running = false;
    wake.signal();
    try {
      thread.join();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    events.close();
    netlink.close();
    wake.close();
  }
}
