package braid.daemon.frontend;

import braid.kernel.Mapping;
import braid.nic.KernelPort;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;

/// The memory into which the front-end reads the frames of its interface. Devices send them from
/// there, without a copy.
final class InterfaceMemory {
  /// The most frames that one device holds.
  static final int DEVICE_FRAMES = 64;

  /// A device that hangs keeps its frames, and the others must still get some.
  static final long BYTES = KernelPort.memoryFor(3 * DEVICE_FRAMES);

  private static final long HUGE_PAGE = 2 << 20;

  private InterfaceMemory() {}

  /// Memory in huge pages if the kernel has them, because the back-end has to ask the IOMMU once
  /// for each page. It is unmapped when nothing refers to it.
  static MemorySegment allocate() {
    long bytes = (BYTES + HUGE_PAGE - 1) & -HUGE_PAGE;
    Mapping pages = Mapping.transparentHuge(bytes);
    // Devices may only read it, and VFIO would pin the shared zero page for a page never written.
    pages.segment().fill((byte) 0);
    return MemorySegment.ofAddress(pages.address())
        .reinterpret(bytes, Arena.ofAuto(), _ -> pages.close());
  }
}
