package braid.stress;

import braid.virtio.Feature;
import braid.virtio.ring.AddressSpace;
import braid.virtio.ring.Chain;
import braid.virtio.ring.DeviceQueue;
import braid.virtio.ring.DriverQueue;
import braid.virtio.ring.IndirectScratch;
import braid.virtio.ring.RingAreas;
import braid.virtio.ring.RingFormat;
import java.lang.foreign.MemorySegment;
import org.openjdk.jcstress.infra.results.III_Result;

/// Both halves of one ring, for two threads: what each does once in a stress test.
///
/// The ring is on the heap, and so is what a buffer would hold, because jcstress makes millions of
/// them; for the order of reads and writes that is no difference.
class RingPair {
  private static final int SIZE = 4;
  private static final int ADDRESS = 0x1234;
  private static final int BYTES = 60;

  /// Every address is right.
  private static final AddressSpace ALL =
      (address, length, _, into) -> {
        into.append(address, length);
        return AddressSpace.OK;
      };

  private final DriverQueue driver;
  private final DeviceQueue device;
  private final Chain chain = new Chain(1);

  /// What is in the buffer.
  private int contents;

  /// A ring that was used once, and neither side of which wants to be notified now.
  ///
  /// @param given the device has a chain, otherwise the ring is empty
  RingPair(RingFormat format, boolean eventIdx, boolean given) {
    long[] memory = new long[(int) format.bytes(SIZE) / Long.BYTES + 1];
    RingAreas ring = format.ring(SIZE, MemorySegment.ofArray(memory));
    long features = eventIdx ? Feature.EVENT_IDX.mask() : 0;
    driver = format.driver(ring, features, null);
    device = format.device(ring, features, ALL, format.firstBase, new IndirectScratch());
    offer();
    kicks();
    device.next(chain);
    giveBack();
    calls();
    driver.poll();
    device.disarm();
    driver.disarm();
    contents = 0;
    if (given) {
      offer();
      kicks();
      device.next(chain);
      contents = 0;
    }
  }

  /// The driver fills a buffer and offers it.
  final void offer() {
    contents = 1;
    driver.addWritable(ADDRESS, BYTES, 0);
    driver.publish();
  }

  /// The driver kicks.
  final boolean kicks() {
    return driver.kickNeeded();
  }

  /// The device goes to sleep.
  ///
  /// @return not yet: there is something to do
  final boolean deviceStays() {
    return device.arm();
  }

  /// The device looks for a chain, and into its buffer.
  final void take(III_Result seen) {
    seen.r1 = device.next(chain);
    if (seen.r1 == DeviceQueue.TAKEN) {
      seen.r3 = contents;
      seen.r2 = chain.address(0) == ADDRESS ? chain.length(0) : -1;
    }
  }

  /// The device fills its buffer and gives it back.
  final void giveBack() {
    contents = 1;
    device.complete(chain.head(), BYTES);
    device.publish();
  }

  /// The device calls.
  final boolean calls() {
    return device.callNeeded();
  }

  /// The driver goes to sleep.
  ///
  /// @return not yet: there is something to do
  final boolean driverStays() {
    return driver.arm();
  }

  /// The driver looks for a buffer that came back, and into it.
  final void poll(III_Result seen) {
    seen.r1 = driver.poll();
    if (seen.r1 == DriverQueue.TAKEN) {
      seen.r2 = driver.usedWritten();
      seen.r3 = contents;
    }
  }
}
