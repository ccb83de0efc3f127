package braid.tck.rules;

import braid.tck.clause.Clause;
import braid.tck.driver.BufferLayout;
import braid.tck.driver.NetDriver;
import braid.tck.driver.QueueKind;
import braid.tck.driver.QueueTraffic;
import braid.tck.driver.ReceiveTraffic;
import braid.tck.wire.Bits;

/// Rings at their limits: full, empty, smallest, largest, and beyond the wrap of their indices.
final class LimitTests {
  private static final int INDICES = 1 << 16;
  private static final int SIZE_MAX = 1 << 15;

  /// The largest queue that QEMU makes.
  private static final int QEMU_SIZE_MAX = 1024;

  /// A prime, so that batches span the end of the ring and the wrap of the index.
  private static final int BATCH = 61;

  /// Linux sends chains of up to 19 descriptors, and a device may refuse unreasonably long ones.
  private static final int CHAIN_MAX = 32;

  private LimitTests() {}

  private static void laps(QueueTraffic traffic) {
    for (int lap = 0; lap < 3; lap++) {
      traffic.fullRing();
    }
  }

  private static void stream(QueueTraffic traffic, int buffers) {
    for (int done = 0; done < buffers; done += BATCH) {
      traffic.run(BATCH);
    }
  }

  @Clause(split = "2.7.8-2", packed = "2.8.22-1")
  static void aFullRingIsUsedUp(QueueUnderTest queue) {
    queue.test(LimitTests::laps);
    queue.size(256).test(QueueTraffic::fullRing);
  }

  @Clause(split = "2.7.8-2", packed = "2.8.22-1")
  static void aFullRingOf1024IsUsedUp(QueueUnderTest queue) {
    queue.size(QEMU_SIZE_MAX).test(QueueTraffic::fullRing);
  }

  @Clause("SET_VRING_NUM-1")
  @AlsoPacked
  static void theSmallestRingsWork(QueueUnderTest queue) {
    queue.size(2).test(LimitTests::laps);
    queue.size(1).test(LimitTests::laps);
  }

  @Clause("SET_VRING_NUM-1")
  @AlsoPacked
  @OnQueues({QueueKind.TRANSMIT, QueueKind.RECEIVE, QueueKind.CONTROL})
  static void theLargestRingWorks(QueueUnderTest queue) {
    queue.size(SIZE_MAX).test(traffic -> stream(traffic, SIZE_MAX + BATCH));
  }

  @Clause(packed = "2.8.1-1")
  static void theSizeNeedNotBeAPowerOf2(QueueUnderTest queue) {
    queue.size(BATCH).test(LimitTests::laps);
  }

  /// A packed ring has no such index, but its device may count buffers in 16 bits all the same.
  @Clause(split = "2.7.8-2", packed = "2.8.22-1")
  static void trafficGoesOnBeyond65536Buffers(QueueUnderTest queue) {
    queue.size(256).test(traffic -> stream(traffic, INDICES + QEMU_SIZE_MAX));
  }

  @Clause(split = "2.7.4.1-1", packed = "2.8.5-1")
  static void oneChainMayFillTheRing(QueueUnderTest queue) {
    queue
        .size(CHAIN_MAX)
        .test(traffic -> {
          traffic.layout(longest(queue));
          laps(traffic);
        });
  }

  @Clause(split = "2.7.5.3-1", packed = "2.8.7-2")
  static void oneTableMayBeAsLongAsTheRing(QueueUnderTest queue) {
    queue
        .must(Bits.INDIRECT)
        .size(CHAIN_MAX)
        .test(traffic -> {
          traffic.layout(longest(queue).indirectAfter(0));
          laps(traffic);
        });
  }

  /// A command is short, and needs one descriptor for its acknowledgement.
  private static BufferLayout longest(QueueUnderTest queue) {
    return queue.kind() == QueueKind.CONTROL
        ? BufferLayout.even(CHAIN_MAX - 1, 2)
        : BufferLayout.even(CHAIN_MAX, 40);
  }

  /// The buffers come one by one, and the device must neither lose them nor stop asking for more.
  @Clause("5.1.6.4.1-4")
  @AlsoPacked
  @OnQueues({QueueKind.RECEIVE, QueueKind.SECOND_RECEIVE})
  static void aMergedFrameWaitsForAllItsBuffersOrIsDropped(QueueUnderTest queue) {
    queue
        .with(queue.setup().must(Bits.MRG_RXBUF).may(Bits.EVENT_IDX).buffers(400))
        .test(traffic -> {
          ReceiveTraffic receive = (ReceiveTraffic) traffic;
          NetDriver driver = traffic.driver();
          driver.kickOnlyWhenAsked();
          receive.exhaust();
          for (int i = 0; i < 2; i++) {
            driver.refill(traffic.ring(), 1);
            receive.offer(1514);
            driver.settle();
          }
          traffic.recover();
          traffic.fullRing();
        });
  }
}
