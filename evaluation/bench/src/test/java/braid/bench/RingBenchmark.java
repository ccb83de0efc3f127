package braid.bench;

import braid.virtio.Feature;
import braid.virtio.ring.AddressSpace;
import braid.virtio.ring.Burst;
import braid.virtio.ring.Chain;
import braid.virtio.ring.DeviceQueue;
import braid.virtio.ring.DriverQueue;
import braid.virtio.ring.IndirectScratch;
import braid.virtio.ring.RingAreas;
import braid.virtio.ring.RingFormat;
import java.lang.foreign.Arena;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/// Buffers that a driver offers, a device takes and gives back, and the driver gets back: both
/// halves of a ring on one thread, for each buffer.
@State(Scope.Thread)
public class RingBenchmark {
  private static final int SIZE = 256;
  private static final int BATCH = 64;
  private static final int PARTS = 3;
  private static final long FEATURES = Feature.EVENT_IDX.mask();

  /// Every address is right: what translation costs depends on the guest's memory.
  private static final AddressSpace ALL =
      new AddressSpace() {
        @Override
        public int translate(long address, int length, boolean write, Chain into) {
          into.append(address, length);
          return OK;
        }

        @Override
        public long direct(long address, int length, boolean write) {
          return address;
        }
      };

  /// Split or packed.
  @Param({"SPLIT", "PACKED"})
  public RingFormat format;

  private DriverQueue driver;
  private DeviceQueue device;
  private final Burst burst = new Burst(BATCH);
  private final Chain chain = new Chain(PARTS);
  private final long[] addresses = {0x1000, 0x2000, 0x3000};
  private final int[] lengths = {12, 128, 1372};

  /// A ring with nothing in it.
  @Setup
  public void open() {
    RingAreas ring = format.ring(SIZE, Arena.ofAuto().allocate(format.bytes(SIZE), 64));
    driver = format.driver(ring, FEATURES, null);
    device = format.device(ring, FEATURES, ALL, format.firstBase, new IndirectScratch());
  }

  /// Buffers of one descriptor, taken together.
  @Benchmark
  @OperationsPerInvocation(BATCH)
  public int bursts() {
    for (int i = 0; i < BATCH; i++) {
      driver.addReadable(0x1000, 1500, i);
    }
    driver.publish();
    int count = device.take(burst, BATCH, false);
    for (int i = 0; i < count; i++) {
      burst.done(i, burst.head(i), 0);
    }
    device.complete(burst, count);
    return back();
  }

  /// Chains of three descriptors, walked one by one.
  @Benchmark
  @OperationsPerInvocation(BATCH)
  public int chains() {
    for (int i = 0; i < BATCH; i++) {
      driver.add(addresses, lengths, PARTS, 0, i);
    }
    driver.publish();
    while (device.next(chain) == DeviceQueue.TAKEN) {
      device.complete(chain.head(), 0);
    }
    return back();
  }

  private int back() {
    device.publish();
    int count = 0;
    while (driver.poll() == DriverQueue.TAKEN) {
      count++;
    }
    if (count != BATCH) {
      throw new AssertionError(count + " came back");
    }
    return count;
  }
}
