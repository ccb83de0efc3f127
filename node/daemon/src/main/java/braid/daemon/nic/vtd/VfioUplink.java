package braid.daemon.nic.vtd;

import braid.daemon.config.ConfigException;
import braid.daemon.host.rights.NodeRights;
import braid.daemon.host.rights.VfioAccess;
import braid.daemon.nic.driver.DriverUplink;
import braid.daemon.runtime.ClosingStack;
import braid.daemon.runtime.NodeThreads;
import braid.guest.DmaMapping;
import braid.guest.DmaMemory;
import braid.guest.DriverPort;
import braid.guest.TransportException;
import braid.guest.VfioNics;
import braid.host.dma.DmaUpdates;
import braid.host.dma.MappedPages;
import braid.host.memory.Region;
import braid.kernel.LinuxException;
import braid.kernel.vfio.PciFunction;
import braid.port.LinkState;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A PCI network device that this node drives itself, through VFIO; the kernel has no interface of
/// it meanwhile.
///
/// The device can read and write a few MiB of memory of ours ([DmaMemory]), where received frames
/// arrive, and read the memory of guests that is lent to it ([MappedPages]): of a guest's frame the
/// first bytes are copied, as for any port, and the device fetches the rest from the guest's pages.
/// The IOMMU stops all else.
///
/// **Thread**: a [Port]'s; [#open], [#giveBack] and [#follow] others, as they say.
public final class VfioUplink extends DriverUplink implements DmaUpdates.Nic {
  private static final Logger LOG = LoggerFactory.getLogger("braid.node");

  private final DriverPort driver;
  private final VfioNics owner;
  private final MappedPages<DmaMapping> lent;
  private final NodeThreads threads;

  private VfioUplink(
      NodeThreads threads,
      DriverPort driver,
      VfioNics owner,
      DmaMemory memory,
      Consumer<LinkState> changed) {
    super(threads, driver, memory, changed);
    this.threads = threads;
    this.driver = driver;
    this.owner = owner;
    this.lent = new MappedPages<>("nic " + driver.name(), new Device());
  }

  /// Starts the device, which only root takes from its driver; the control thread.
  ///
  /// @param name    the NIC's
  /// @param address of the PCI function
  /// @param changed told of each change of the link, on the worker
  /// @throws ConfigException                when we cannot drive it, or lack the rights
  /// @throws braid.kernel.LinuxException with the remedy; the former driver has it again then
  public static VfioUplink open(
      NodeThreads threads, String name, String address, Consumer<LinkState> changed) {
    PciFunction function = PciFunction.at(PciFunction.SYSFS_PCI, address);
    Path root = Path.of("/");
    VfioAccess.message(VfioAccess.obstacles(root, address, NodeRights.ofThisProcess(root)))
        .ifPresent(message -> {
          throw new ConfigException("nic " + name, message);
        });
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

  @Override
  public boolean follow(Collection<Region> now) {
    return lent.follow(now);
  }

  /// The device for [MappedPages]: its driver is asked on the worker.
  private final class Device implements MappedPages.Reader<DmaMapping> {
    @Override
    public DmaMapping lend(MemorySegment pages) throws MappedPages.RefusedException {
      try {
        return owner.lend(pages);
      } catch (LinuxException | TransportException e) {
        throw new MappedPages.RefusedException(e);
      }
    }

    @Override
    public void takeBack(DmaMapping range) {
      owner.takeBack(range);
    }

    @Override
    public void use(List<DmaMapping> all) {
      threads.run(() -> driver.lend(all));
    }

    @Override
    public boolean reads(DmaMapping range) {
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
}
