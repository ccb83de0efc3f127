package braid.guest.ssi;

import braid.guest.Offloads;
import braid.guest.TransportException;
import braid.guest.discovery.DeviceScan;
import braid.guest.member.ClusterNics;
import braid.guest.member.Device;
import braid.guest.member.DeviceWorker;
import braid.guest.member.DiscardingPump;
import braid.guest.member.Members;
import braid.guest.member.SharedArea;
import braid.guest.member.VirtioDriver;
import braid.kernel.uring.IoUring;
import braid.kernel.vfio.PciFunction;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.Port;
import braid.port.Worker;
import braid.port.thread.Threads;
import braid.ssi.BondMode;
import braid.ssi.ip.IpConfig;
import braid.ssi.ip.IpHost;
import braid.ssi.ip.IpPrefix;
import braid.ssi.view.NicList;
import braid.ssi.wire.Macs;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A guest's virtio-net devices as one [Port], and the cluster's NICs behind them.
///
/// ```java
/// try (SsiStack ssi = SsiStack.builder().sockets(paths).open(worker)) {
///   ssi.onChange(System.out::println);  // [alpha/lan active, beta/lan standby]
///   worker.run(() -> worker.add(new MyPump(ssi.port(), ssi.pool())));
///   ...
/// }
/// ```
/// A server needs no pump of its own: see [#tap] and [#host].
///
/// The port is a bond. It fails over when a device loses its link or its socket, and when a node
/// that has answered its continuity check falls silent. It does so inside [Port#receive], so a pump
/// must call that in every turn, with a `max` of 0 if it has no room. Whatever stops the frames
/// throws at the faulty call, or shows in [#problems].
///
/// **Memory.** All devices share one area with [#pool]. So no frame of that pool is copied, nor one
/// that the port has received and is given back to send.
///
/// **Threads.** Only the worker may use the port and the pool. The methods that change the stack
/// wait for the worker, so they refuse to run on it. Those that only return a value run anywhere.
///
/// **Errors.** Wrong arguments throw [IllegalArgumentException], and a wrong thread or a closed
/// stack [IllegalStateException]. A device that cannot be opened throws [TransportException] or
/// [braid.kernel.LinuxException]. Each message has the remedy. One that fails later is only down.
public final class SsiStack implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger("braid.guest");

  /// No event tells of a plugged NIC, or of a member that a pooling bond begins to use.
  private static final long POLL_MILLIS = 250;

  /// How long opening waits for the members' first checks.
  private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(1);

  /// How often opening waits for a list that may name the address of a device that is down.
  private static final int LIST_WAITS = 3;

  /// A device that hangs can keep frames that another has received, but only half of its buffers.
  private static final int FRAMES_IN_FLIGHT = 128;

  private static final int FRAMES = 1024;
  private static final int FRAME_BYTES = 2048;
  private static final int MTU = 1500;

  /// What a frame of the pool needs besides its payload: both headers, and two VLAN tags.
  private static final int OVERHEAD_BYTES =
      Frame.HEADER_BYTES + Ethernet.HEADER_BYTES + 2 * Ethernet.TAG_BYTES;

  /// The devices get their memory before they tell their MTU, so the default pool has what a TAP
  /// needs, which also holds jumbo frames. Beyond an MTU of 12,000 it has fewer frames.
  private static final long DEFAULT_POOL_BYTES =
      FramePool.bytesFor(StackTap.FRAMES, StackTap.FRAME_BYTES);

  private final DeviceWorker worker;
  private final boolean sockets;
  private final Semaphore changes = new Semaphore(0);
  private final StackBond bond;
  private final Members members;
  private final SharedArea area;
  private final StackDevices devices;
  private final ProgramPort port;
  private final StackState state;
  private final StackProblems problems;

  /// Held for the whole of a change by the program. This object's own lock comes after it, and is
  /// not held while a back-end is awaited, so the state stays current.
  private final Object changing = new Object();

  /// Null if the program names its devices.
  private final @Nullable PciScan scan;

  private volatile Offloads offloads = Offloads.ALL;
  private volatile int mtu = MTU;

  /// Made when the MTU is known, before the program gets the stack.
  private volatile @Nullable FramePool pool;

  private volatile boolean closed;

  /// At most one of them takes the port's frames.
  private @Nullable StackTap tap;

  private @Nullable IpHost host;

  private SsiStack(Builder settings, DeviceWorker worker) {
    this.worker = worker;
    this.sockets = !settings.sockets.isEmpty();
    this.bond = new StackBond(worker, settings.mode, changes::release);
    this.members = new Members(worker, Members.Backend.UNKNOWN, bond);
    this.scan = settings.allPci ? new PciScan(changes::release) : null;
    int found = settings.allPci ? PciFunction.virtioNet().size() : settings.locations.size();
    int slots = Math.min(found + settings.spareDevices, Members.DEVICES_MAX);
    long poolBytes =
        settings.frames == 0
            ? DEFAULT_POOL_BYTES
            : FramePool.bytesFor(settings.frames, settings.frameBytes);
    var limits = new VirtioDriver.Limits(1, FRAMES_IN_FLIGHT, settings.receiveOffloads);
    this.area = new SharedArea(worker, sockets, poolBytes, slots, limits);
    this.devices = new StackDevices(worker, bond, members, area, settings.connectTimeout);
    this.port = new ProgramPort(bond.bond(), worker.worker());
    this.state = new StackState(worker.worker(), port.counters());
    this.problems = new StackProblems(port);
  }

  /// Settings without a device yet.
  public static Builder builder() {
    return new Builder();
  }

  /// The settings of a stack. Its devices are either sockets or PCI functions, 64 at most. One
  /// thread at a time may use it.
  public static final class Builder {
    private static final int FRAME_BYTES_MIN = 128;
    private static final long POOL_BYTES_MAX = 512L << 20;

    private final List<Path> sockets = new ArrayList<>();
    private final List<String> locations = new ArrayList<>();
    private boolean allPci;
    private BondMode mode = BondMode.ACTIVE_BACKUP;
    private long mac;
    private boolean receiveOffloads;

    /// Both are 0 for the default pool.
    private int frames;

    private int frameBytes;
    private int spareDevices = 4;
    private Duration connectTimeout = Duration.ofSeconds(10);

    private Builder() {}

    /// Adds the devices behind vhost-user sockets, at which their back-ends listen.
    public Builder sockets(Collection<Path> paths) {
      for (Path path : paths) {
        name(StackDevices.location(path));
        sockets.add(path);
      }
      return this;
    }

    /// Adds virtio NICs of this machine by their PCI addresses, such as `0000:01:00.0`. They are
    /// taken from the kernel, which needs root, the module vfio-pci, and an IOMMU group for each.
    public Builder pciFunctions(Collection<String> addresses) {
      addresses.forEach(address -> name(StackDevices.location(address)));
      return this;
    }

    private void name(String location) {
      if (locations.contains(location)) {
        throw StackDevices.twice(location);
      }
      locations.add(location);
    }

    /// Takes each virtio NIC of this machine on which a node answers, also one that is plugged in
    /// later. It needs what [#pciFunctions] does, and leaves other NICs alone.
    public Builder allPciDevices() {
      allPci = true;
      return this;
    }

    /// Sets the mode, as [SsiStack#mode] does; the default is active-backup.
    public Builder mode(BondMode chosen) {
      mode = checked(chosen);
      return this;
    }

    /// Sets [SsiStack#mac], as the low 48 bits; a node must allow it. The default is a per-NIC
    /// guest's own address, or else that of the first device that runs.
    public Builder mac(long address) {
      Macs.check(address);
      mac = address;
      return this;
    }

    /// Sets the size of [SsiStack#pool], which has 512 MiB at most.
    ///
    /// @param count of frames; the default is 1,024
    /// @param bytes of each with its 12-byte virtio header, 128 at least; the default is 2,048, or
    ///     what [SsiStack#mtu] needs
    public Builder frames(int count, int bytes) {
      if (count < 1 || bytes < FRAME_BYTES_MIN || (long) count * (bytes + 128L) > POOL_BYTES_MAX) {
        throw new IllegalArgumentException(
            "there can be no pool of %d frames of %d bytes. Give at least 1 frame of 128 bytes, and 512 MiB at most"
                .formatted(count, bytes));
      }
      frames = count;
      frameBytes = bytes;
      return this;
    }

    /// Lets received frames lack their checksums, and hold up to 64 KiB of packets that the program
    /// has to split: see [Frame#needsChecksum] and [Frame#gsoType]. By default the device does both.
    public Builder withOffloads() {
      receiveOffloads = true;
      return this;
    }

    /// Sets for how many further devices memory is reserved, 0 to 64; the default is 4.
    public Builder spareDevices(int count) {
      if (count < 0 || count > Members.DEVICES_MAX) {
        throw new IllegalArgumentException("spareDevices is 0 to 64, not " + count);
      }
      spareDevices = count;
      return this;
    }

    /// Sets how long to wait for the first back-end, or an added one: an hour at most; the default
    /// is 10 s.
    public Builder connectTimeout(Duration timeout) {
      if (!timeout.isPositive() || timeout.toHours() > 0) {
        throw new IllegalArgumentException(
            "connectTimeout is above 0 and below 1 h, not " + timeout);
      }
      connectTimeout = timeout;
      return this;
    }

    /// Opens the devices. Once one of them runs, it waits 3.5 s at most for the others, their lists
    /// and their checks. Sockets that are not served yet are down, and join later. The link may
    /// still be down: see [SsiStack#awaitLink]. After a failure or an interrupt every NIC is with
    /// its former driver again.
    ///
    /// @param worker is started, sleeps in an [IoUring] or its fallback, and stays the caller's
    public SsiStack open(Worker worker) {
      checkDevices();
      if (!(worker.waiter() instanceof IoUring ring)) {
        throw new IllegalArgumentException(
            "the devices cannot wake this worker. Make it with IoUring.withFallback as its waiter");
      }
      checkWorker(worker);
      SsiStack stack = new SsiStack(this, new DeviceWorker(worker, ring));
      try {
        stack.start(this);
        return stack;
      } catch (RuntimeException e) {
        stack.close();
        throw e;
      }
    }

    private void checkDevices() {
      if (locations.isEmpty() && !allPci) {
        throw new IllegalArgumentException(
            "the stack has no device. Call sockets, pciFunctions or allPciDevices");
      }
      if (allPci ? !locations.isEmpty() : !sockets.isEmpty() && sockets.size() < locations.size()) {
        throw new IllegalArgumentException(
            "the stack has devices of two kinds. Call only one of sockets, pciFunctions and allPciDevices");
      }
      if (locations.size() > Members.DEVICES_MAX) {
        throw new IllegalArgumentException(
            "a stack has 64 devices at most, not " + locations.size());
      }
    }
  }

  private static BondMode checked(BondMode mode) {
    return switch (mode) {
      case ACTIVE_BACKUP, BALANCE_ALB, BALANCE_TLB -> mode;
      case BALANCE_RR, BALANCE_XOR, BROADCAST, LACP, FLOWLET ->
          throw new IllegalArgumentException(
              mode
                  + " would send from one address through several NICs. Use active-backup, balance-alb or balance-tlb");
    };
  }

  private static void checkWorker(Worker worker) {
    checkNotOn(worker);
    if (!worker.started() || worker.ended()) {
      throw new IllegalStateException(
          "the stack's worker does not run. Start it first, and close it after the stack",
          worker.failure());
    }
  }

  private static void checkNotOn(Worker worker) {
    if (worker.owns()) {
      throw new IllegalStateException(
          "this call waits for the stack's worker, so it cannot run on it. Make it on another thread");
    }
  }

  private synchronized void start(Builder settings) {
    if (scan != null) {
      takeFirst(scan);
    } else if (sockets) {
      devices.connectAll(settings.sockets);
    } else {
      settings.locations.forEach(devices::take);
    }
    members.awaitLists(members.devices());
    followMtu();
    pool = newPool(settings).confine(worker.worker());
    bond.mac(settings.mac != 0 ? settings.mac : defaultAddress());
    members.join(mac());
    DiscardingPump.runUntil(worker, List.of(port), bond::checked, CHECK_TIMEOUT);
    checkInterrupt();
    worker.run(() -> worker.worker().add(port.keeper()));
    follow();
    state.start();
    Threads.restarting("braid-ssi", this::monitor).start();
  }

  private FramePool newPool(Builder settings) {
    MemorySegment memory = area.frames();
    if (settings.frames > 0) {
      return new FramePool(memory, settings.frameBytes, 0);
    }
    int bytes = Math.max(FRAME_BYTES, mtu + OVERHEAD_BYTES);
    long used = Math.min(memory.byteSize(), FramePool.bytesFor(FRAMES, bytes));
    return new FramePool(memory.asSlice(0, used), bytes, 0);
  }

  private void followMtu() {
    OptionalInt stated =
        members.devices().stream()
            .mapToInt(it -> StackDevices.driver(it).mtu())
            .filter(bytes -> bytes > 0)
            .min();
    mtu = stated.orElse(MTU);
    port.mtu(stated.orElse(Frame.BYTES_MAX));
  }

  private long defaultAddress() {
    List<Device> running =
        members.devices().stream().filter(it -> StackDevices.driver(it).opened()).toList();
    boolean missing = running.size() < members.devices().size();
    for (int i = 1; i < LIST_WAITS && missing && members.guestAddress().isEmpty(); i++) {
      members.awaitLists(running);
    }
    return members.guestAddress().orElse(running.getFirst().mac());
  }

  private static void checkInterrupt() {
    if (Thread.currentThread().isInterrupted()) {
      throw new TransportException("interrupted while waiting for a device");
    }
  }

  private void takeFirst(PciScan from) {
    List<DeviceScan.Found> all = from.first();
    List<Integer> vlans =
        all.stream()
            .map(DeviceScan.Found::list)
            .filter(Objects::nonNull)
            .map(NicList::vlan)
            .toList();
    List<String> obstacles = new ArrayList<>();
    for (DeviceScan.Found found : all) {
      NicList list = found.list();
      devices
          .take(from, found, list != null && list.vlan() != vlans.getFirst())
          .ifPresent(obstacles::add);
    }
    if (members.devices().isEmpty()) {
      throw new TransportException(
          obstacles.stream()
              .findFirst()
              .or(from::whyNotProbed)
              .orElse(
                  "no node answers on a virtio NIC of this machine. Check 'braid status' on the host, or name the devices with sockets or pciFunctions"));
    }
  }

  /// The stack's own thread. It goes on after the worker's end, so a NIC can still be unplugged.
  private void monitor() {
    while (!closed) {
      try {
        changes.tryAcquire(POLL_MILLIS, TimeUnit.MILLISECONDS);
      } catch (InterruptedException _) {
        // Nobody else knows this thread, which ends with the stack.
      }
      changes.drainPermits();
      locked(() -> {
        if (!closed) {
          followPlugs();
          follow();
        }
      });
      if (worker.worker().ended()) {
        closeHost();
      }
    }
  }

  /// A server that waits for its channel's end must not wait for ever. The channel's listeners run
  /// here and may call [#close], so this takes only the lock that comes first.
  private void closeHost() {
    synchronized (changing) {
      if (!closed && host != null) {
        host.close();
      }
    }
  }

  private synchronized void locked(Runnable action) {
    action.run();
  }

  private void followPlugs() {
    for (Device device : members.devices()) {
      if (!device.driver().present(List.of())) {
        devices.close(device);
        if (scan != null) {
          scan.unplugged(device.key());
        }
      }
    }
    if (scan != null) {
      for (DeviceScan.Found found : scan.next()) {
        devices.take(scan, found, members.onOtherVlan(found.list()));
      }
    }
  }

  /// Makes the bond and the status agree with the devices and their lists.
  private void follow() {
    members.join(mac());
    Map<Device, NicList.State> states = members.states();
    List<ClusterNics.Source> sources = new ArrayList<>();
    List<SsiDevice> shown = new ArrayList<>();
    for (Device device : members.devices()) {
      NicList.State use = states.getOrDefault(device, NicList.State.DOWN);
      NicList list = device.list();
      if (list != null) {
        sources.add(new ClusterNics.Source(list, use));
      }
      String node = list == null ? "" : list.node();
      shown.add(new SsiDevice(device.name(), device.key(), NicUse.of(use), node));
    }
    List<ClusterNic> nics = ClusterNics.of(sources).all().stream().map(SsiStack::nic).toList();
    List<Device> all = members.devices();
    offloads = members.offloads();
    followMtu();
    StackTap kernel = tap;
    if (kernel != null) {
      kernel.follow(mtu, offloads);
    }
    worker.run(() -> problems.look(all, pool(), kernel, worker.worker().clock().nanos()));
    state.publish(new StackState.Status(nics, List.copyOf(shown), problems.report()));
  }

  private static ClusterNic nic(ClusterNics.Row row) {
    return row.withoutDevice()
        ? new ClusterNic(row.name(), NicUse.DOWN, row.reason(), 0, row.mtu())
        : new ClusterNic(
            row.name(), NicUse.of(row.state()), row.reason(), row.speedMbps(), row.mtu());
  }

  /// The one port of all devices. Its link is up while a device can be used; without one, and
  /// after [#close], it drops what is sent.
  public Port port() {
    return port;
  }

  /// Makes the stack an interface of the kernel, on which any server can run. It has the stack's MAC
  /// address, follows its MTU, carrier and speed, and goes with [#close]. It takes all frames of
  /// [#port] and the memory of [#pool], which is empty from then on. It needs `CAP_NET_ADMIN`.
  ///
  /// @param name of the interface, 1 to 15 bytes
  /// @param addresses that it gets, such as `10.77.0.50/24`
  public void tap(String name, String... addresses) {
    List<IpPrefix> prefixes = Stream.of(addresses).map(IpPrefix::of).toList();
    change(() ->
        locked(() -> {
          checkUnused();
          if (area.frames().byteSize() < DEFAULT_POOL_BYTES) {
            throw new IllegalStateException(
                "a TAP needs the memory of the default pool. Open the stack without frames(count, bytes)");
          }
          List<Frame> pooled = worker.call(this::takeWholePool);
          try {
            tap = new StackTap(worker, this, area.frames(), name, prefixes);
          } catch (RuntimeException e) {
            worker.run(() -> pooled.forEach(Frame::release));
            throw e;
          }
        }));
  }

  private List<Frame> takeWholePool() {
    if (!pool().balanced()) {
      throw new IllegalStateException(
          "frames of the pool are in use, and a TAP needs their memory. Make it before you send");
    }
    return Stream.generate(pool()::take).limit(pool().size()).toList();
  }

  /// Runs an IP host on the stack until [#close], which takes all frames of [#port]. It needs no
  /// privilege. Netty's channels reach it through [braid.ssi.ip.SsiEventLoop].
  public IpHost host(IpConfig config) {
    synchronized (changing) {
      change(() ->
          locked(() -> {
            checkUnused();
            var clock = worker.worker().clock();
            var random = new SecureRandom();
            IpHost made =
                worker.call(
                    () -> new IpHost(config, port, pool(), mac(), this::mtu, clock, random));
            worker.run(() -> worker.worker().add(made));
            host = made;
          }));
      return Objects.requireNonNull(host);
    }
  }

  private void checkUnused() {
    if (tap != null || host != null) {
      throw new IllegalStateException(
          "the stack has a TAP or an IP host already. Give that one all addresses, or open another stack");
    }
  }

  /// Frames that the devices read in place. After [#close] it is empty.
  public FramePool pool() {
    return Objects.requireNonNull(pool);
  }

  /// The most bytes of payload in a frame: the least MTU that a device states, or else 1,500.
  public int mtu() {
    return mtu;
  }

  /// The source address for the program's frames, as the low 48 bits. After a failover the stack
  /// announces this one, and each other that has sent in the last 300 s and not from the LAN since.
  public long mac() {
    return bond.mac();
  }

  /// The work that frames may leave to the devices, because all of them can do it.
  public Offloads offloads() {
    return offloads;
  }

  /// The cluster's NICs by name; empty unless a node sends a list. A node tells their true names
  /// only if the settings of its guest have `view: on`.
  public List<ClusterNic> nics() {
    return state.status().nics();
  }

  /// The devices, the oldest first.
  public List<SsiDevice> devices() {
    return state.status().devices();
  }

  /// Why frames do not move, each in a sentence whose words may change between releases; empty
  /// while all is well. Each also has a counter of [#port], and a log line. While the worker has
  /// ended or is blocked, all NICs and devices are down as well.
  public List<String> problems() {
    return state.status().problems();
  }

  /// Waits until a device is active; on any thread but the worker.
  ///
  /// @return false when the time is over, the stack is closed or its worker has ended
  public boolean awaitLink(Duration timeout) throws InterruptedException {
    checkNotOn(worker.worker());
    return state.awaitLink(timeout);
  }

  /// Sets who gets [#nics] now, and after each change of them, of [#devices] or of [#problems]. It
  /// replaces the former listener. Changes that follow each other quickly may come as one.
  ///
  /// @param next runs on the stack's own thread, and may change the stack
  public void onChange(Consumer<List<ClusterNic>> next) {
    state.listen(next);
  }

  /// Adds the device behind a socket to a stack of sockets, once its back-end has started it. After
  /// a failure or an interrupt nothing has changed.
  public void addSocket(Path socket) {
    change(() -> {
      checkKind(true);
      VirtioDriver driver;
      synchronized (this) {
        driver = devices.connect(socket);
      }
      devices.await(driver);
      locked(() -> admit(members.add(StackDevices.location(socket), driver)));
    });
  }

  /// Adds a virtio NIC to a stack of PCI functions. After a failure or an interrupt nothing has
  /// changed.
  public void addPciFunction(String address) {
    change(() ->
        locked(() -> {
          checkKind(false);
          Device device = devices.take(address);
          admit(device);
          if (scan != null) {
            scan.taken(device.key());
          }
        }));
  }

  private void admit(Device device) {
    try {
      members.awaitLists(List.of(device));
      checkInterrupt();
    } catch (RuntimeException e) {
      devices.close(device);
      throw e;
    }
  }

  private void checkKind(boolean socket) {
    if (socket != sockets) {
      throw new IllegalArgumentException(
          "a stack has either sockets or PCI functions. Open another one for this device");
    }
  }

  /// Removes a device, also the last one. Frames that it has not completed go through the others,
  /// and a PCI function returns to its former driver.
  ///
  /// @param location as [SsiDevice#location] has it, or as it was given
  public void remove(String location) {
    change(() -> devices.release(detach(location)));
  }

  private synchronized Device detach(String location) {
    String key =
        sockets ? StackDevices.location(Path.of(location)) : StackDevices.location(location);
    Device device =
        devices
            .find(location)
            .or(() -> devices.find(key))
            .orElseThrow(() ->
                new IllegalArgumentException(
                    "the stack has no device %s. It has %s"
                        .formatted(
                            location, devices().stream().map(SsiDevice::location).toList())));
    members.remove(device);
    follow();
    return device;
  }

  /// Changes the mode: active-backup uses one device, balance-tlb sends through all, and
  /// balance-alb [pools][BondMode#BALANCE_ALB] in both directions. Other modes are refused.
  public void mode(BondMode mode) {
    change(() -> bond.mode(checked(mode)));
  }

  private void change(Runnable action) {
    checkWorker(worker.worker());
    synchronized (changing) {
      if (closed) {
        throw new IllegalStateException("the stack is closed. Open a new one");
      }
      action.run();
      locked(this::follow);
    }
  }

  /// Closes the devices, and returns each NIC to its former driver, also if the worker has ended.
  /// The memory is freed unless the program still holds frames. A second call does nothing.
  @Override
  public void close() {
    checkNotOn(worker.worker());
    // An interrupt could end a write to sysfs, and leave the NICs with VFIO.
    boolean interrupted = Thread.interrupted();
    try {
      synchronized (changing) {
        closeOnce();
      }
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private synchronized void closeOnce() {
    if (closed) {
      return;
    }
    closed = true;
    state.close();
    changes.release();
    if (scan != null) {
      scan.close();
    }
    StackTap kernel = tap;
    IpHost own = host;
    worker.run(() -> {
      if (kernel != null) {
        kernel.close();
      }
      if (own != null) {
        own.close();
        worker.worker().remove(own);
      }
      worker.worker().remove(port.keeper());
      bond.bond().close();
    });
    members.devices().reversed().forEach(devices::close);
    boolean allBack =
        worker.call(() -> kernel == null ? emptyPool() : kernel.port().outstanding() == 0);
    if (allBack && area.unused()) {
      area.close();
    } else {
      LOG.warn(
          "the program or a back-end still holds frames of the stack, so its memory stays mapped");
    }
  }

  /// Takes all free frames for good, because a pump that outlives the stack would otherwise write
  /// to unmapped memory.
  ///
  /// @return whether the program holds none
  private boolean emptyPool() {
    FramePool made = pool;
    boolean balanced = made == null || made.balanced();
    while (made != null && made.available() > 0) {
      made.take();
    }
    return balanced;
  }
}
