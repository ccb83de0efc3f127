package braid.daemon.vtd;

import braid.daemon.config.ConfigException;
import braid.daemon.datapath.SoftwareOffload;
import braid.daemon.runtime.ClosingStack;
import braid.daemon.runtime.LinkWatch;
import braid.daemon.runtime.NodeThreads;
import braid.guest.DmaMemory;
import braid.guest.DriverPort;
import braid.guest.Lent;
import braid.guest.TransportException;
import braid.guest.VfioNics;
import braid.host.memory.Region;
import braid.kernel.net.Wire;
import braid.kernel.vfio.PciFunction;
import braid.nic.UplinkPort;
import braid.port.FramePool;
import braid.port.LinkState;
import braid.port.ThroughPort;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A PCI network device that this node drives itself, through VFIO; the kernel has no interface of
/// it meanwhile.
///
/// The device can read and write a few MiB of memory of ours ([DmaMemory]), where received frames
/// arrive, and read the memory of guests that is lent to it ([LentPages]): of a guest's frame the
/// first bytes are copied, as for any port, and the device fetches the rest from the guest's pages.
/// The IOMMU stops all else.
///
/// **Thread**: a [Port]'s; [#open], [#giveBack] and [#follow] others, as they say.
public final class VfioUplink extends ThroughPort implements UplinkPort, Wire {
  private static final Logger LOG = LoggerFactory.getLogger("braid.node");
  private static final int SEGMENTS = 512;

  /// For a segment at an ordinary MTU, with two tags.
  private static final int SEGMENT_BYTES = 1600;

  private final DriverPort driver;
  private final VfioNics owner;
  private final LentPages lent;
  private final MemorySegment memory;
  private final LinkWatch watch;
  private final NodeThreads threads;
  private boolean gone;

  private VfioUplink(
      NodeThreads threads,
      DriverPort driver,
      VfioNics owner,
      DmaMemory memory,
      Consumer<LinkState> changed) {
    super(new SoftwareOffload(driver, driver::offloads, segments(memory)));
    this.threads = threads;
    this.driver = driver;
    this.owner = owner;
    this.lent = new LentPages("nic " + driver.name(), new Device());
    this.watch = new LinkWatch(driver, changed);
    // Frames may be out when the NIC is gone: it is unmapped when nobody refers to it any more.
    this.memory =
        MemorySegment.ofAddress(memory.memory().address())
            .reinterpret(memory.memory().byteSize(), Arena.ofAuto(), _ -> memory.close());
  }

  private static FramePool segments(DmaMemory memory) {
    return new FramePool(
        memory.take(FramePool.bytesFor(SEGMENTS, SEGMENT_BYTES), 64), SEGMENT_BYTES, 0);
  }

  /// Takes the device from its driver and starts it; the control thread.
  ///
  /// @param name    the NIC's
  /// @param address of the PCI function
  /// @param changed told of each change of the link, on the worker
  /// @throws ConfigException                when it is no device that we can drive
  /// @throws braid.kernel.LinuxException with the remedy; the former driver has it again then
  public static VfioUplink open(
      NodeThreads threads, String name, String address, Consumer<LinkState> changed) {
    PciFunction function = PciFunction.at(PciFunction.SYSFS_PCI, address);
    ClosingStack undo = new ClosingStack(LOG);
    try {
      DmaMemory memory = undo.own(DmaMemory.pinned(VfioNics.DRIVER_BYTES));
      VfioNics owner = undo.own(VfioNics.open(List.of(function), memory));
      DriverPort driver = undo.own(owner.drive(0, name, threads.clock()));
      return new VfioUplink(threads, driver, owner, memory, changed);
    } catch (TransportException e) {
      undo.close();
      throw new ConfigException("nic " + name, String.valueOf(e.getMessage()));
    } catch (RuntimeException e) {
      undo.close();
      throw e;
    }
  }

  /// From now on the device wakes the worker.
  @Override
  public void begin() {
    driver.watch(threads.ring());
    threads.worker().add(watch);
  }

  /// The device's memory, in which received frames lie.
  public MemorySegment memory() {
    return memory;
  }

  /// The memory that guests have now: it is lent to the device. Any thread but the worker, one at a
  /// time; may take seconds.
  ///
  /// @return false when this is to be called again soon
  boolean follow(Collection<Region> now) {
    return lent.follow(now);
  }

  /// The device for [LentPages]: its driver is asked on the worker.
  private final class Device implements LentPages.Reader {
    @Override
    public Lent lend(MemorySegment pages) {
      return owner.lend(pages);
    }

    @Override
    public void takeBack(Lent range) {
      owner.takeBack(range);
    }

    @Override
    public void use(List<Lent> all) {
      threads.run(() -> driver.lend(all));
    }

    @Override
    public boolean reads(Lent range) {
      return threads.call(() -> driver.reads(range));
    }
  }

  /// The kernel's driver gets the device again, which may take a second.
  @Override
  public void giveBack() {
    lent.close();
    try {
      owner.close();
    } catch (RuntimeException e) {
      LOG.warn("nic {} does not go back to its driver: {}", name(), e.getMessage());
    }
  }

  /// The device itself knows its link.
  @Override
  public void setLink(LinkState state) {}

  @Override
  public boolean gone() {
    return gone;
  }

  @Override
  public int outstanding() {
    return driver.heldBuffers();
  }

  @Override
  public void close() {
    if (!gone) {
      gone = true;
      threads.worker().remove(watch);
      driver.close();
    }
  }
}
