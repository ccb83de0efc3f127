package braid.guest;

import braid.kernel.uring.IoUring;
import braid.port.Clock;
import braid.port.Frame;
import braid.port.Memory;
import braid.virtio.DeviceStatus;
import braid.virtio.Feature;
import braid.virtio.Features;
import braid.virtio.net.NetConfig;
import braid.virtio.ring.AddressSpace;
import braid.virtio.ring.Burst;
import braid.virtio.ring.Chain;
import braid.virtio.ring.DeviceQueue;
import braid.virtio.ring.IndirectScratch;
import braid.virtio.ring.RingAreas;
import braid.virtio.ring.RingFormat;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/// Frames that our driver gets and sends back, driver and device's rings on one thread: what the
/// driver costs when the device's processor is near and only instructions count.
@State(Scope.Thread)
public class DriverBenchmark {
  private static final int BATCH = 64;
  private static final int SIZE = 256;
  private static final int FRAME_BYTES = 60;
  private static final int NUM_BUFFERS = 1 << 16;

  /// Split or packed.
  @Param({"SPLIT", "PACKED"})
  public RingFormat format;

  private final DmaMemory memory = DmaMemory.shared(DmaMemory.BYTES_DEFAULT);
  private final Device device = new Device();
  private final VirtioNetPort port =
      new VirtioNetPort(
              "driver", device, memory, Clock.SYSTEM, new VirtioNetPort.Options(SIZE, SIZE, 0))
          .withOffloads();
  private final Burst burst = new Burst(BATCH);
  private final Frame[] batch = new Frame[BATCH];

  /// A driver with all of its buffers offered.
  @Setup
  public void open() {
    port.open();
  }

  /// There and back.
  @Benchmark
  @OperationsPerInvocation(BATCH)
  public int echo() {
    int given = device.queues[0].take(burst, BATCH, true);
    for (int i = 0; i < given; i++) {
      Memory.putLong(burst.address(i), 0);
      Memory.putInt(burst.address(i) + Long.BYTES, NUM_BUFFERS);
      burst.done(i, burst.head(i), Frame.HEADER_BYTES + FRAME_BYTES);
    }
    done(0, given);
    int count = port.receive(batch, BATCH);
    port.send(batch, count);
    port.flush();
    int sent = device.queues[1].take(burst, BATCH, false);
    for (int i = 0; i < sent; i++) {
      burst.done(i, burst.head(i), 0);
    }
    done(1, sent);
    if (count != BATCH || sent != BATCH) {
      throw new AssertionError(count + " frames came, " + sent + " went");
    }
    return count;
  }

  private void done(int queue, int count) {
    device.queues[queue].complete(burst, count);
    device.queues[queue].publish();
  }

  /// Gives everything back.
  @TearDown
  public void close() {
    port.close();
    memory.close();
  }

  /// The far side of the driver: two rings, worked by the benchmark.
  private final class Device implements VirtioTransport, AddressSpace {
    private final DeviceQueue[] queues = new DeviceQueue[2];
    private final RingAreas[] rings = new RingAreas[2];
    private long features;
    private int status;

    @Override
    public int translate(long address, int length, boolean write, Chain into) {
      into.append(address - memory.iovaDelta(), length);
      return OK;
    }

    @Override
    public long direct(long address, int length, boolean write) {
      return address - memory.iovaDelta();
    }

    @Override
    public String name() {
      return "benchmark";
    }

    @Override
    public long deviceFeatures() {
      return Features.of(Feature.VERSION_1, Feature.CSUM, Feature.GUEST_CSUM, Feature.MRG_RXBUF)
          | (format == RingFormat.PACKED ? Feature.RING_PACKED.mask() : 0);
    }

    @Override
    public long requiredFeatures() {
      return 0;
    }

    @Override
    public void driverFeatures(long taken) {
      features = taken;
    }

    @Override
    public int status() {
      return status;
    }

    @Override
    public void status(int bits) {
      status |= bits;
      for (int i = 0; i < 2 && bits == DeviceStatus.DRIVER_OK.bits(); i++) {
        queues[i] =
            format.device(rings[i], features, this, format.firstBase, new IndirectScratch());
        queues[i].disarm();
      }
    }

    @Override
    public void reset() {
      status = 0;
    }

    @Override
    public int queueSizeMax(int queue) {
      return SIZE;
    }

    @Override
    public void queue(int queue, RingAreas ring) {
      rings[queue] = ring;
    }

    @Override
    public void notifyQueue(int queue) {
      // Looked at in turn.
    }

    @Override
    public NetConfig config() {
      return new NetConfig(
          1, NetConfig.LINK_UP, 1, 1500, NetConfig.UNKNOWN_SPEED, NetConfig.UNKNOWN_DUPLEX);
    }

    @Override
    public long deviceAddress(long address) {
      return address + memory.iovaDelta();
    }

    @Override
    public void watch(IoUring ring, Events events) {
      throw new UnsupportedOperationException("there are no interrupts");
    }

    @Override
    public void close() {}
  }
}
