package braid.guest.member;

import braid.guest.DmaMemory;
import braid.guest.TransportException;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// One DMA area for the frames of an interface and the buffers of all its devices. So a device
/// reads every frame in place, also one that another device has received.
///
/// Each device has a slot of the area. A slot is used again once its device is closed and has
/// confirmed its reset, and all frames that it received have been released.
///
/// **Thread**: one control thread at a time.
public final class SharedArea {
  private static final int PAGE = 4096;

  private final DeviceWorker worker;
  private final DmaMemory memory;
  private final MemorySegment frames;
  private final MemorySegment[] slots;
  private final VirtioDriver.Limits limits;

  /// The last user of each slot.
  private final @Nullable VirtioDriver[] users;

  /// @param sockets    whether the devices are behind sockets, and not PCI functions
  /// @param frameBytes the memory for the interface's own frames
  public SharedArea(
      DeviceWorker worker,
      boolean sockets,
      long frameBytes,
      int devicesMax,
      VirtioDriver.Limits limits) {
    long slotBytes = limits.memoryBytes();
    long bytes = frameBytes + devicesMax * (slotBytes + PAGE);
    this.worker = worker;
    this.limits = limits;
    this.memory = sockets ? DmaMemory.shared(bytes) : DmaMemory.pinned(bytes);
    this.frames = memory.take(frameBytes, PAGE);
    this.slots = new MemorySegment[devicesMax];
    Arrays.setAll(slots, _ -> memory.take(slotBytes, PAGE));
    this.users = new VirtioDriver[devicesMax];
  }

  /// The memory for the interface's own frames.
  public MemorySegment frames() {
    return frames;
  }

  /// Opens a device in a free slot.
  ///
  /// @param name of its port
  /// @throws TransportException when no slot is free
  public VirtioDriver open(String name, Function<VirtioDriver.Setup, VirtioDriver> opener) {
    for (int i = 0; i < slots.length; i++) {
      if (isFree(i)) {
        VirtioDriver driver =
            opener.apply(new VirtioDriver.Setup(name, memory.within(slots[i]), limits));
        users[i] = driver;
        return driver;
      }
    }
    throw new TransportException(
        "the stack has memory for %d devices. Remove one, release its frames and end its back-end if that hangs, or build the stack with more spareDevices"
            .formatted(slots.length));
  }

  private boolean isFree(int slot) {
    VirtioDriver user = users[slot];
    return user == null || worker.call(user::memoryUnused);
  }

  /// Whether all slots are free.
  public boolean unused() {
    return IntStream.range(0, slots.length).allMatch(this::isFree);
  }

  /// Unmaps the area, which nothing may access any more.
  public void close() {
    memory.close();
  }
}
