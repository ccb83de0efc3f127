package braid.host;

import braid.host.memory.GuestMemory;
import braid.host.memory.Region;
import braid.host.memory.RingPlace;
import braid.kernel.Mapping;
import braid.kernel.MemFd;
import braid.kernel.uring.IoUring;
import braid.port.Clock;
import braid.port.Frame;
import braid.virtio.Feature;
import braid.virtio.Features;
import braid.virtio.ProtocolException;
import braid.virtio.ring.Burst;
import braid.virtio.ring.DriverQueue;
import braid.virtio.ring.RingAreas;
import braid.virtio.ring.RingFormat;
import java.lang.foreign.MemorySegment;
import java.util.List;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/// Frames that a guest sends and gets back, device and driver's rings on one thread: what the
/// device costs when the guest's processor is near and only instructions count.
@State(Scope.Thread)
public class DeviceBenchmark {
  private static final int BATCH = 64;
  private static final int SIZE = 256;
  private static final long GUEST = 1L << 30;
  private static final long BYTES = 4 << 20;

  // From one ring to the next, and to its second and third part.
  private static final long RING_SPAN = 0x1_0000;
  private static final long DRIVER = 0x1000;
  private static final long DEVICE = 0x2000;
  private static final long BUFFERS = 0x10_0000;
  private static final long STRIDE = 2176;
  private static final int BUFFER_BYTES = 2048;

  /// Split or packed.
  @Param({"SPLIT", "PACKED"})
  public RingFormat format;

  /// Length of the frames.
  @Param({"60", "252"})
  public int bytes;

  private final MemFd file = MemFd.create("bench-guest", BYTES);
  private final Mapping map = file.map();
  private final IoUring ring = new IoUring(BATCH);
  private final VhostNetDevice device = new VhostNetDevice("guest", Clock.SYSTEM, ring);
  private final DriverQueue[] queues = new DriverQueue[2];
  private final Burst burst = new Burst(SIZE);
  private final Frame[] batch = new Frame[BATCH];

  /// A guest with all of its buffers offered.
  @Setup
  public void open() throws ProtocolException {
    ring.start();
    device.attach(PortListener.NOBODY);
    device.memory(
        GuestMemory.of(List.of(Region.map(new Region.Place(GUEST, BYTES, GUEST, 0), file.fd()))));
    long features =
        Features.of(Feature.VERSION_1, Feature.CSUM, Feature.GUEST_CSUM, Feature.MRG_RXBUF)
            | (format == RingFormat.PACKED ? Feature.RING_PACKED.mask() : 0);
    for (int i = 0; i < queues.length; i++) {
      long at = i * RING_SPAN;
      MemorySegment all = map.segment();
      RingAreas areas =
          format.ring(
              SIZE,
              all.asSlice(at, format.descriptorBytes(SIZE)),
              all.asSlice(at + DRIVER, format.driverBytes(SIZE)),
              all.asSlice(at + DEVICE, format.deviceBytes(SIZE)));
      queues[i] = format.driver(areas, features, null);
      RingPlace place =
          new RingPlace(format, SIZE, GUEST + at, GUEST + at + DRIVER, GUEST + at + DEVICE);
      device.start(i, new QueueSetup(place, features, format.firstBase, null, null));
      device.enable(i, true);
    }
    offer(0, SIZE / 2, 0, BUFFER_BYTES);
    offer(1, BATCH, SIZE, Frame.HEADER_BYTES + bytes);
  }

  private void offer(int queue, int count, int first, int length) {
    for (int i = 0; i < count; i++) {
      burst.offer(i, first + i, address(first + i), length);
    }
    queues[queue].add(burst, count, queue == 0);
    queues[queue].publish();
  }

  private static long address(int buffer) {
    return GUEST + BUFFERS + buffer * STRIDE;
  }

  /// There and back.
  @Benchmark
  @OperationsPerInvocation(BATCH)
  public int echo() {
    QueuePair pair = device.pair(0);
    int count = pair.receive(batch, Math.min(BATCH, pair.room()));
    pair.send(batch, count);
    pair.flush();
    again(1, Frame.HEADER_BYTES + bytes);
    again(0, BUFFER_BYTES);
    if (count != BATCH) {
      throw new AssertionError(count + " frames came");
    }
    return count;
  }

  /// Offers the buffers anew that came back.
  private void again(int queue, int length) {
    int count = queues[queue].poll(burst, SIZE);
    for (int i = 0; i < count; i++) {
      burst.offer(i, burst.head(i), address(burst.head(i)), length);
    }
    queues[queue].add(burst, count, queue == 0);
    queues[queue].publish();
  }

  /// Gives everything back.
  @TearDown
  public void close() {
    device.detach();
    ring.close();
    map.close();
    file.close();
  }
}
