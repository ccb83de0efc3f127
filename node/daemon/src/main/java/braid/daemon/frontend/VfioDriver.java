package braid.daemon.frontend;

import braid.daemon.runtime.ClosingStack;
import braid.daemon.runtime.NodeThreads;
import braid.guest.DmaMemory;
import braid.guest.Lent;
import braid.guest.Offloads;
import braid.guest.VfioNics;
import braid.guest.VirtioNetPort;
import braid.kernel.net.Link;
import braid.kernel.uring.IoUring;
import braid.kernel.vfio.PciFunction;
import braid.port.Port;
import java.lang.foreign.MemorySegment;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A device that our own virtio driver has, through VFIO.
///
/// Each device has an I/O address space of its own, so that it can come and go alone. It writes
/// only its own buffers, and reads the interface's frames in place.
final class VfioDriver implements DeviceDriver {
  private static final Logger LOG = LoggerFactory.getLogger("braid.guest");

  /// Pairs of queues that are used if the device has them. Each takes 1.25 MiB.
  private static final int PAIRS_MAX = 4;

  private final NodeThreads threads;
  private final DmaMemory memory;
  private final VfioNics owner;
  private final VirtioNetPort port;

  /// The keys keep the memory mapped while the device may read it.
  private final Map<MemorySegment, Lent> lent = new HashMap<>();

  /// The kernel waits for the device, because it is being unplugged.
  private volatile boolean requested;

  /// Of the kernel's request for the device; the worker's.
  private IoUring.@Nullable Watch request;

  private VfioDriver(NodeThreads threads, DmaMemory memory, VfioNics owner, VirtioNetPort port) {
    this.threads = threads;
    this.memory = memory;
    this.owner = owner;
    this.port = port;
  }

  /// Takes the function from the kernel's driver and starts it. After a failure the kernel's driver
  /// has it again.
  ///
  /// @param unplugged runs on the worker when the kernel asks for the device
  /// @param announce  runs on the worker when the device asks for announcements
  /// @throws braid.guest.TransportException when the device lacks what the driver needs
  static VfioDriver open(
      NodeThreads threads,
      String name,
      PciFunction function,
      Runnable unplugged,
      Runnable announce) {
    ClosingStack undo = new ClosingStack(LOG);
    try {
      VirtioNetPort.Options options = VirtioNetPort.Options.DEFAULT;
      DmaMemory memory = undo.own(DmaMemory.pinned(VirtioNetPort.memoryBytes(options, PAIRS_MAX)));
      VfioNics owner = undo.own(VfioNics.open(List.of(function), memory));
      VirtioNetPort port =
          undo.own(owner.driveVirtio(0, name, threads.clock(), options, PAIRS_MAX));
      VfioDriver driver = new VfioDriver(threads, memory, owner, port);
      threads.run(() -> driver.watch(unplugged, announce));
      return driver;
    } catch (RuntimeException e) {
      undo.close();
      throw e;
    }
  }

  private void watch(Runnable unplugged, Runnable announce) {
    port.onAnnounce(announce);
    port.watch(threads.ring());
    request =
        owner.watchRequest(
            0,
            threads.ring(),
            () -> {
              requested = true;
              unplugged.run();
            });
  }

  @Override
  public Port port() {
    return port;
  }

  @Override
  public long mac() {
    return port.config().mac();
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
    if (lent.size() == frames.size() && lent.keySet().containsAll(frames)) {
      return;
    }
    List<Lent> current =
        frames.stream().map(memory -> lent.computeIfAbsent(memory, owner::lend)).toList();
    threads.run(() -> port.lend(current));
    for (Map.Entry<MemorySegment, Lent> old : Map.copyOf(lent).entrySet()) {
      if (!frames.contains(old.getKey()) && !threads.call(() -> port.reads(old.getValue()))) {
        owner.takeBack(old.getValue());
        lent.remove(old.getKey());
      }
    }
  }

  @Override
  public void close() {
    threads.run(
        () -> {
          Objects.requireNonNull(request).close();
          port.close();
        });
    threads.retire(memory.memory(), () -> port.heldBuffers() == 0, memory::close);
    owner.close();
  }
}
