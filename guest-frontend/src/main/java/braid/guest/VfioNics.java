package braid.guest;

import braid.kernel.EventFd;
import braid.kernel.LinuxException;
import braid.kernel.uring.IoUring;
import braid.kernel.vfio.PciFunction;
import braid.kernel.vfio.VfioContainer;
import braid.kernel.vfio.VfioDevice;
import braid.kernel.vfio.VfioGroup;
import braid.port.Clock;
import java.lang.foreign.MemorySegment;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Network functions taken from the kernel: bound to vfio-pci, in one I/O address space, with the
/// DMA memory mapped for all of them.
///
/// With one address space each device can access the frames of the others. They all belong to the
/// same host, so this adds no risk.
///
/// **Thread**: one control thread; [#lend] and [#takeBack] any; [#watchRequest] the worker.
///
/// **Order at the end**: ports (each closes its transport), this, the DMA memory.
public final class VfioNics implements AutoCloseable {
  /// Memory that a driver of [#drive] needs, with some to spare for its caller.
  public static final long DRIVER_BYTES = 8L << 20;

  /// For a NIC of a host, which serves many guests.
  private static final VirtioNetPort.Options MANY =
      new VirtioNetPort.Options(256, 256, VirtioNetPort.Options.DEFAULT.mendNanos());

  private final List<PciFunction> functions;
  private final DmaMemory memory;
  private final List<VfioDevice> devices = new ArrayList<>();
  private final Deque<Runnable> undo = new ArrayDeque<>();

  private @Nullable VfioContainer space;
  private IovaSpace free = new IovaSpace(List.of());

  private VfioNics(List<PciFunction> functions, DmaMemory memory) {
    this.functions = List.copyOf(functions);
    this.memory = memory;
  }

  /// Takes the functions over. If one fails, all are given back. None is taken from the kernel
  /// unless all are behind an IOMMU and VFIO is there.
  ///
  /// @param functions at least one
  /// @param memory    mapped for them at [DmaMemory#IOVA] until [#close]
  /// @throws braid.kernel.LinuxException with the remedy
  public static VfioNics open(List<PciFunction> functions, DmaMemory memory) {
    VfioNics nics = new VfioNics(functions, memory);
    try {
      nics.take();
      return nics;
    } catch (RuntimeException e) {
      nics.close();
      throw e;
    }
  }

  private void take() {
    // The IOMMU comes first: without it, no advice about modules helps.
    List<Integer> groupNumbers = functions.stream().map(PciFunction::iommuGroup).toList();
    VfioContainer container = VfioContainer.open();
    undo.push(container::close);
    for (PciFunction function : functions) {
      // This checks that vfio-pci is loaded before it unbinds anything.
      PciFunction.Loan loan = function.lendToVfio();
      undo.push(() -> giveBack(loan));
    }
    Map<Integer, VfioGroup> groups = new HashMap<>();
    List<VfioGroup> groupOf = new ArrayList<>();
    for (int number : groupNumbers) {
      groupOf.add(groups.computeIfAbsent(number, n -> enter(container, n)));
    }
    // After the first group, because the address space exists only then.
    container.map(memory.memory(), DmaMemory.IOVA);
    free = new IovaSpace(container.iovaRanges());
    space = container;
    for (int i = 0; i < functions.size(); i++) {
      VfioDevice device = groupOf.get(i).device(functions.get(i).address());
      undo.push(device::close);
      devices.add(device);
    }
  }

  /// A function that was unplugged has no driver to return to.
  private static void giveBack(PciFunction.Loan loan) {
    try {
      loan.close();
    } catch (LinuxException e) {
      if (present(loan.function())) {
        throw e;
      }
    }
  }

  private static boolean present(PciFunction function) {
    try {
      function.vendor();
      return true;
    } catch (LinuxException gone) {
      return false;
    }
  }

  private VfioGroup enter(VfioContainer container, int number) {
    VfioGroup group = container.group(number);
    undo.push(group::close);
    return group;
  }

  /// One for each function, in the order given to [#open]. Its port closes it; if there is none, it
  /// is closed here.
  public List<VfioDevice> devices() {
    return List.copyOf(devices);
  }

  /// Starts the driver for a function.
  ///
  /// @param number of the function as given to [#open], from 0
  /// @param name   of the port, unique within the process
  /// @param clock  of its worker
  /// @return to be closed before this
  /// @throws TransportException when there is no driver for it here, or it lacks what that needs
  public DriverPort drive(int number, String name, Clock clock) {
    PciFunction function = functions.get(number);
    VfioDevice device = devices.get(number);
    if (function.vendor() == E1000Port.VENDOR && function.device() == E1000Port.DEVICE) {
      return new E1000Port(name, device, memory, clock);
    }
    if (function.vendor() != PciFunction.VENDOR_VIRTIO) {
      throw new TransportException(
          "%s is a device %04x:%04x, and there are drivers here only for virtio-net and for an Intel"
                  .formatted(function, function.vendor(), function.device())
              + " 82574L");
    }
    return opened(
        new VirtioNetPort(name, new VirtioPciTransport(device, memory), memory, clock, MANY)
            .withOffloads());
  }

  /// Starts the driver for a virtio-net function, with its control queue and as many of its queue
  /// pairs as allowed. It takes [VirtioNetPort#memoryBytes] of the DMA memory.
  ///
  /// @param number   of the function as given to [#open], from 0
  /// @param name     of the port, unique within the process
  /// @param clock    of its worker
  /// @param pairsMax 1 to [VirtioNetPort#PAIRS_MAX]
  /// @return to be closed before this
  /// @throws TransportException when it is not a modern virtio-net device behind the IOMMU
  public VirtioNetPort driveVirtio(
      int number, String name, Clock clock, VirtioNetPort.Options options, int pairsMax) {
    VirtioTransport transport = new VirtioPciTransport(devices.get(number), memory);
    try {
      return opened(
          new VirtioNetPort(name, transport, memory, clock, options, pairsMax).withOffloads());
    } catch (IllegalArgumentException | IllegalStateException noPort) {
      transport.close();
      throw noPort;
    }
  }

  private static VirtioNetPort opened(VirtioNetPort port) {
    try {
      port.open();
      return port;
    } catch (RuntimeException e) {
      port.close();
      throw e;
    }
  }

  /// Runs `asked` on the worker when the kernel wants a function back, because it is being
  /// unplugged or unbound from vfio-pci. The kernel waits until the function's port is closed, and
  /// asks again every ten seconds. Call this on the worker, before that port is closed.
  ///
  /// @param number of the function as given to [#open], from 0
  /// @param ring   where the worker waits
  /// @return to be closed on the worker, or when it has ended; `asked` may close it
  /// @throws LinuxException when the kernel refuses
  public IoUring.Watch watchRequest(int number, IoUring ring, Runnable asked) {
    EventFd event = EventFd.create();
    try {
      devices.get(number).signalRequests(event);
      IoUring.Watch watch = ring.watch(event.fd(), asked);
      return () -> {
        watch.close();
        event.close();
      };
    } catch (RuntimeException e) {
      event.close();
      throw e;
    }
  }

  /// Lets the devices read memory of others. Its pages are brought in and stay: for gigabytes this
  /// takes seconds. The ports are told by [VirtioNetPort#lend].
  ///
  /// @param memory whole pages; it stays mapped until [#takeBack] or [#close]
  /// @throws LinuxException     when the kernel refuses, as beyond the limit for locked memory
  /// @throws TransportException when the IOMMU has no addresses left
  public synchronized DmaMapping lend(MemorySegment memory) {
    VfioContainer container = space;
    if (container == null) {
      throw new IllegalStateException("the NICs were given back");
    }
    long iova = free.take(memory.address(), memory.byteSize());
    if (iova == 0) {
      throw new TransportException(
          "the IOMMU has no range of " + memory.byteSize() + " bytes left for devices");
    }
    try {
      container.mapToRead(memory, iova);
      return new DmaMapping(memory.address(), memory.byteSize(), iova);
    } catch (LinuxException e) {
      free.free(iova);
      throw e;
    }
  }

  /// Ends what [#lend] began, after the ports were told.
  public synchronized void takeBack(DmaMapping lent) {
    VfioContainer container = space;
    if (container != null) {
      container.unmap(lent.iova(), lent.bytes());
      free.free(lent.iova());
    }
  }

  /// Unmaps the memory and gives every function that still exists back to the driver that had it.
  @Override
  public synchronized void close() {
    @Nullable RuntimeException first = null;
    space = null;
    while (!undo.isEmpty()) {
      try {
        undo.pop().run();
      } catch (RuntimeException e) {
        // The others are still given back.
        first = first == null ? e : first;
      }
    }
    if (first != null) {
      throw first;
    }
  }
}
