package braid.daemon;

import braid.daemon.runtime.ClosingStack;
import braid.guest.DmaMapping;
import braid.guest.DmaMemory;
import braid.guest.DriverPort;
import braid.guest.TransportException;
import braid.guest.VfioNics;
import braid.kernel.process.KernelLog;
import braid.kernel.vfio.PciFunction;
import braid.port.Clock;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.FramePool;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Points a PCI NIC to memory that was never lent to it, and looks whether the IOMMU stops it: the
/// proof that guests' and host's memory are safe from what a NIC's driver gets wrong.
///
/// **Thread**: any.
public final class StrayRead {
  private static final Logger LOG = LoggerFactory.getLogger("braid.node");

  /// I/O addresses at which nothing is mapped.
  private static final DmaMapping NOTHING = new DmaMapping(0x1000, 4096, 0x7ead_0000L);

  private static final int FRAME_BYTES = 128;
  private static final int HEAD_BYTES = 60;
  private static final Duration WAIT = Duration.ofSeconds(5);

  private StrayRead() {}

  /// Tries it. The NIC's driver has it again afterwards.
  ///
  /// @param address of the PCI function; nobody uses it
  /// @return what the kernel says of the fault; empty when it says nothing within seconds
  /// @throws TransportException                 when there is no driver for it here
  /// @throws braid.kernel.LinuxException with the remedy
  public static Optional<String> by(String address) {
    try (ClosingStack undo = new ClosingStack(LOG)) {
      DmaMemory memory = undo.own(DmaMemory.pinned(VfioNics.DRIVER_BYTES));
      PciFunction function = PciFunction.at(PciFunction.SYSFS_PCI, address);
      VfioNics nics = undo.own(VfioNics.open(List.of(function), memory));
      DriverPort port = undo.own(nics.drive(0, "stray", Clock.SYSTEM));
      KernelLog log = undo.own(KernelLog.open());
      port.lend(List.of(NOTHING));
      port.send(new Frame[] {frame(memory)}, 1);
      port.flush();
      return log.await(Long.toHexString(NOTHING.iova()), WAIT);
    }
  }

  /// A frame to nobody, most of which lies where nothing is.
  private static Frame frame(DmaMemory memory) {
    FramePool pool =
        new FramePool(memory.take(FramePool.bytesFor(1, FRAME_BYTES), 64), FRAME_BYTES, 1);
    Frame frame = pool.take();
    if (frame == null) {
      throw new AssertionError("a pool of one frame is empty");
    }
    frame.write(new byte[HEAD_BYTES]);
    frame.putMac(Ethernet.DESTINATION, 1L << 41);
    frame.addPiece(NOTHING.address(), (int) NOTHING.bytes() / 4);
    return frame;
  }
}
