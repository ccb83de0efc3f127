package braid.guest.member;

import braid.guest.DmaMapping;
import braid.guest.DmaMemory;
import braid.guest.Offloads;
import braid.guest.TransportException;
import braid.guest.VfioNics;
import braid.guest.VhostUserTransport;
import braid.guest.VirtioNetPort;
import braid.guest.VirtioPciTransport;
import braid.guest.VirtioTransport;
import braid.kernel.net.Link;
import braid.kernel.uring.IoUring;
import braid.kernel.vfio.PciFunction;
import braid.virtio.Feature;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A device that our own virtio driver has, through VFIO or a vhost-user socket.
///
/// Each PCI function has an I/O address space of its own, so that it can come and go alone. It can
/// access the memory that it was opened with, and read the frames that [#follow] names.
public final class VirtioDriver implements DeviceDriver {
  private static final Logger LOG = LoggerFactory.getLogger("braid.guest");

  /// The limits within which a device is used.
  ///
  /// @param pairsMax       the most queue pairs, each of which takes 1.25 MiB; 0 for one pair and
  ///     no control queue
  /// @param framesInFlight the most transmitted frames that it holds, and keeps when it hangs
  /// @param receiveOffloads whether received frames may lack checksums, or be several packets
  public record Limits(int pairsMax, int framesInFlight, boolean receiveOffloads) {
    /// The memory that such a device needs.
    public long memoryBytes() {
      return VirtioNetPort.memoryBytes(options(), Math.max(1, pairsMax));
    }

    private VirtioNetPort.Options options() {
      var usual = VirtioNetPort.Options.DEFAULT;
      return new VirtioNetPort.Options(usual.queueSize(), framesInFlight, usual.mendNanos());
    }
  }

  /// What a device is opened with.
  ///
  /// @param name   of its port
  /// @param memory with [Limits#memoryBytes] left; the caller frees it once [#memoryUnused]
  public record Setup(String name, DmaMemory memory, Limits limits) {}

  private final DeviceWorker worker;
  private final VirtioTransport transport;
  private final VirtioNetPort port;

  /// Null for a socket.
  private final @Nullable VfioNics owner;

  /// The keys keep the memory mapped while the device may read it.
  private final Map<MemorySegment, DmaMapping> lent = new HashMap<>();

  /// The kernel waits for the device, because it is being unplugged.
  private volatile boolean requested;

  /// Of the kernel's request for the device; the worker's.
  private IoUring.@Nullable Watch request;

  /// The worker's.
  private boolean stopped;

  private CompletableFuture<@Nullable Void> opened = CompletableFuture.completedFuture(null);

  private VirtioDriver(
      DeviceWorker worker, Setup setup, VirtioTransport transport, @Nullable VfioNics owner) {
    this.worker = worker;
    this.transport = transport;
    this.owner = owner;
    var options = setup.limits.options();
    int pairsMax = setup.limits.pairsMax;
    var clock = worker.worker().clock();
    this.port =
        pairsMax == 0
            ? new VirtioNetPort(setup.name, transport, setup.memory, clock, options)
            : new VirtioNetPort(setup.name, transport, setup.memory, clock, options, pairsMax);
    if (setup.limits.receiveOffloads) {
      port.withOffloads();
    }
  }

  /// Takes a function from its driver and starts it. After a failure that driver has it again.
  ///
  /// @param unplugged runs on the worker when the kernel asks for the device
  /// @param announce  runs on the worker when the device asks for announcements
  /// @throws TransportException when the device lacks what the driver needs
  /// @throws braid.kernel.LinuxException when the kernel refuses
  public static VirtioDriver take(
      DeviceWorker worker,
      Setup setup,
      PciFunction function,
      Runnable unplugged,
      Runnable announce) {
    VfioNics owner = VfioNics.open(List.of(function), setup.memory);
    try {
      var transport = new VirtioPciTransport(owner.devices().getFirst(), setup.memory);
      return new VirtioDriver(worker, setup, transport, owner).start(unplugged, announce);
    } catch (RuntimeException e) {
      owner.close();
      throw e;
    }
  }

  /// Connects to a back-end and starts its device. One without an address gets a random one.
  ///
  /// @param timeout  for the first connection
  /// @param announce runs on the worker when the device asks for announcements
  /// @throws TransportException when nobody serves the socket, or the device lacks what is needed
  public static VirtioDriver connect(
      DeviceWorker worker, Setup setup, Path socket, Duration timeout, Runnable announce) {
    VirtioDriver driver = connectLater(worker, setup, socket, announce);
    try {
      awaitAny(List.of(driver), timeout);
      return driver;
    } catch (TransportException e) {
      driver.close();
      throw e;
    }
  }

  /// The same without waiting. The device has no link until its back-end has started it.
  public static VirtioDriver connectLater(
      DeviceWorker worker, Setup setup, Path socket, Runnable announce) {
    long mac = MemberAddresses.of(UUID.randomUUID().toString());
    var transport =
        VhostUserTransport.connectLater(socket, setup.memory, mac, worker.worker()::submit);
    VirtioDriver driver = new VirtioDriver(worker, setup, transport, null);
    driver.port.onAnnounce(announce);
    driver.opened =
        worker.call(() -> {
          driver.watch(() -> {});
          return driver.port.openLater();
        });
    return driver;
  }

  /// Waits until one of these devices has been [#opened].
  ///
  /// @throws TransportException with the reason of each, or when the caller is interrupted
  public static void awaitAny(List<VirtioDriver> drivers, Duration timeout) {
    var one = new CompletableFuture<@Nullable Void>();
    for (VirtioDriver driver : drivers) {
      var _ = driver.opened.thenRun(() -> one.complete(null));
    }
    await(CompletableFuture.anyOf(one, all(drivers)), timeout);
    if (drivers.stream().noneMatch(VirtioDriver::opened)) {
      throw new TransportException(
          drivers.stream().map(it -> it.whyNotOpened(timeout)).collect(Collectors.joining("; ")));
    }
  }

  /// Waits until each of these devices has been [#opened] or has failed, or the time is over.
  ///
  /// @throws TransportException when the caller is interrupted
  public static void awaitAll(List<VirtioDriver> drivers, Duration timeout) {
    await(all(drivers), timeout);
  }

  private static CompletableFuture<?> all(List<VirtioDriver> drivers) {
    return CompletableFuture.allOf(
        drivers.stream().map(it -> it.opened).toArray(CompletableFuture<?>[]::new));
  }

  private static void await(CompletableFuture<?> event, Duration timeout) {
    try {
      event.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (ExecutionException | TimeoutException _) {
      // Each device knows its own state.
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new TransportException("interrupted while waiting for a device");
    }
  }

  private String whyNotOpened(Duration timeout) {
    String why = problem().isEmpty() ? "it does not start the device" : problem();
    return opened.isDone()
        ? why
        : "no vhost-user back-end at %s within %d s: %s"
            .formatted(transport.name(), timeout.toSeconds(), why);
  }

  /// Whether the device has run, so that its address and its offloads are known.
  public boolean opened() {
    return opened.state() == Future.State.SUCCESS;
  }

  /// See [VirtioNetPort#problem].
  public String problem() {
    return port.problem();
  }

  private VirtioDriver start(Runnable unplugged, Runnable announce) {
    try {
      port.open();
      port.onAnnounce(announce);
      worker.run(() -> watch(unplugged));
      return this;
    } catch (RuntimeException e) {
      worker.run(this::stop);
      throw e;
    }
  }

  private void watch(Runnable unplugged) {
    port.watch(worker.ring());
    if (owner != null) {
      request =
          owner.watchRequest(
              0,
              worker.ring(),
              () -> {
                requested = true;
                unplugged.run();
              });
    }
  }

  private void stop() {
    if (request != null) {
      request.close();
    }
    port.close();
    stopped = true;
  }

  @Override
  public VirtioNetPort port() {
    return port;
  }

  @Override
  public long mac() {
    return port.config().mac();
  }

  /// The device's MTU in bytes; 0 if it states none.
  public int mtu() {
    return Feature.MTU.in(port.negotiated()) ? port.config().mtu() : 0;
  }

  @Override
  public Offloads offloads() {
    return port.offloads();
  }

  @Override
  public boolean present(List<Link> links) {
    return !requested;
  }

  @Override
  public void follow(int mtu, List<MemorySegment> frames) {
    if (owner == null || (lent.size() == frames.size() && lent.keySet().containsAll(frames))) {
      return;
    }
    List<DmaMapping> current =
        frames.stream().map(memory -> lent.computeIfAbsent(memory, owner::lend)).toList();
    worker.run(() -> port.lend(current));
    for (Map.Entry<MemorySegment, DmaMapping> old : Map.copyOf(lent).entrySet()) {
      if (!frames.contains(old.getKey()) && !worker.call(() -> port.reads(old.getValue()))) {
        owner.takeBack(old.getValue());
        lent.remove(old.getKey());
      }
    }
  }

  /// Whether it is closed, its device cannot access its memory any more, and no received frame lies
  /// there; on the worker.
  public boolean memoryUnused() {
    return stopped && !transport.busy() && port.heldBuffers() == 0;
  }

  @Override
  public void close() {
    try {
      worker.run(this::stop);
      transport.awaitIdle();
      // A worker that has ended gets no event.
      worker.run(port::changed);
    } catch (TransportException e) {
      LOG.warn("{}. It keeps its memory until it hangs up", e.getMessage());
    } finally {
      if (owner != null) {
        owner.close();
      }
    }
  }
}
