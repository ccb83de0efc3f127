package braid.daemon.nic.driver;

import braid.daemon.datapath.SoftwareOffload;
import braid.daemon.runtime.LinkWatch;
import braid.daemon.runtime.NodeThreads;
import braid.guest.DmaMemory;
import braid.guest.DriverPort;
import braid.kernel.net.Wire;
import braid.nic.UplinkPort;
import braid.port.FramePool;
import braid.port.LinkState;
import braid.port.wrap.ThroughPort;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.function.Consumer;

/// A network device that this node drives itself, as the port of a NIC. Offloads that the device
/// lacks are done in software.
///
/// **Thread**: the worker, except for the constructor and [#giveBack].
public abstract class DriverUplink extends ThroughPort implements UplinkPort, Wire {
  private static final int SEGMENTS = 512;

  /// For a segment at an ordinary MTU, with two tags.
  private static final int SEGMENT_BYTES = 1600;

  private final NodeThreads threads;
  private final DriverPort driver;
  private final MemorySegment memory;
  private final LinkWatch watch;
  private boolean gone;

  /// Takes over a started driver and its memory.
  ///
  /// @param changed told of each change of the link, on the worker
  protected DriverUplink(
      NodeThreads threads, DriverPort driver, DmaMemory memory, Consumer<LinkState> changed) {
    super(new SoftwareOffload(driver, driver::offloads, segments(memory)));
    this.threads = threads;
    this.driver = driver;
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
