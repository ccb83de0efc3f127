package braid.tck.rules;

import braid.tck.clause.Clause;
import braid.tck.driver.BufferLayout;
import braid.tck.driver.NetDriver;
import braid.tck.driver.QueueKind;
import braid.tck.driver.QueueTraffic;
import braid.tck.report.RuleViolation;
import braid.tck.session.Check;
import braid.tck.wire.Bits;
import braid.tck.wire.Hex;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;

/// What a device does with descriptors and buffers: both kinds of ring.
final class RingTests {
  private static final int ROUNDS = 8;

  private static final BufferLayout TABLE =
      BufferLayout.chain(12, 14, 100, 200, 300).indirectAfter(0);

  private RingTests() {}

  /// Goes around the ring with buffers of this layout, so that some span its end.
  private static void inLayout(QueueTraffic traffic, BufferLayout layout) {
    try {
      traffic.layout(layout);
      for (int i = 0; i < ROUNDS; i++) {
        traffic.run(4);
      }
    } catch (RuleViolation e) {
      throw new RuleViolation(
          "with descriptors of " + layout.cuts() + " bytes and the rest: " + e.getMessage());
    }
  }

  @Clause(
      split = {"2.7.4.1-1"},
      packed = {"2.8.5-1"})
  @OnQueues({QueueKind.TRANSMIT, QueueKind.CONTROL, QueueKind.SECOND_TRANSMIT})
  static void aSentFrameMayLieInAnyPieces(QueueUnderTest queue) {
    queue.session("batch=4 layout=pieces");
  }

  @Clause(
      split = {"2.7.4.1-1"},
      packed = {"2.8.5-1"})
  @OnQueues({QueueKind.RECEIVE, QueueKind.SECOND_RECEIVE})
  static void aReceiveBufferMayLieInAnyPieces(QueueUnderTest queue) {
    queue.session("batch=4 layout=pieces");
  }

  /// The layout of most drivers has a test of its own, which a fault with unusual ones cannot hide.
  @Clause(split = "2.7.4.1-1", packed = "2.8.5-1")
  static void theHeaderMayHaveADescriptorOfItsOwn(QueueUnderTest queue) {
    queue.session("batch=4 layout=header");
  }

  @Clause(split = "2.7.5.3-1", packed = "2.8.7-2")
  static void aTableMayHoldAWholeFrameInOneDescriptor(QueueUnderTest queue) {
    queue.session("batch=4 layout=table-of-one");
  }

  @Clause(
      split = {"2.7.5.1-1"},
      packed = {"2.8.15-1"})
  @OnQueues({QueueKind.TRANSMIT, QueueKind.CONTROL, QueueKind.SECOND_TRANSMIT})
  static void aBufferToReadIsNotWritten(QueueUnderTest queue) {
    queue.session(Check.BUFFERS_ARE_NOT_WRITTEN, "batch=4");
  }

  @Clause(split = {"2.7.5.1-3"})
  static void descriptorsAndAvailableRingAreNotWritten(QueueUnderTest queue) {
    queue.session(Check.THE_RING_IS_NOT_WRITTEN, "batch=4");
  }

  @Clause(packed = {"2.8.10-1"})
  static void theDriverAreaIsNotWritten(QueueUnderTest queue) {
    queue.session(Check.THE_RING_IS_NOT_WRITTEN, "batch=4");
  }

  @Clause(
      split = {"2.7.8-1", "2.7.8-2"},
      packed = {"2.8.1-1", "2.8.22-1"})
  static void eachBufferComesBackOnceThroughManyRounds(QueueUnderTest queue) {
    queue
        .size(8)
        .test(traffic -> {
          // The queue itself rejects a buffer that the device does not have.
          for (int round = 0; round < 50; round++) {
            traffic.run(1 + round % 4);
          }
          traffic.driver().settle();
          traffic.reapAll();
        });
  }

  @Clause(
      split = {"2.7.5.3.2-1"},
      packed = {"2.8.7-1"})
  static void theWriteFlagOfATablesDescriptorIsIgnored(QueueUnderTest queue) {
    queue
        .must(Bits.INDIRECT)
        .test(traffic -> {
          Set<Boolean> exactLengths = new HashSet<>();
          traffic.observe(
              buffer -> exactLengths.add(buffer.used().written() == buffer.writtenBytes()));
          inLayout(traffic, TABLE);
          inLayout(traffic, TABLE.writeFlagOnTable());
          RuleViolation.unless(
              exactLengths.size() == 1, "the same used lengths as without the flag", "others");
        });
  }

  @Clause(packed = {"2.8.15-3", "2.8.15-4"})
  @OnQueues({QueueKind.TRANSMIT, QueueKind.CONTROL, QueueKind.SECOND_TRANSMIT})
  static void aDescriptorIsUsedWhenItIsAvailableAndThenLeftAlone(QueueUnderTest queue) {
    queue.test(traffic -> {
      NetDriver driver = traffic.driver();
      traffic.measure();
      long first = traffic.queue().where() + 16 * (traffic.queue().base() & 0x7fff);
      traffic.layout(BufferLayout.chain(12));
      traffic.offer();
      traffic.ring().signal(); // the first of the descriptors has no flags yet
      driver.settle();
      RuleViolation.unless(
          traffic.queue().take() == null, "nothing before it is available", "a used buffer");
      traffic.run(0);
      byte[] before = driver.memory().read(first, 32);
      traffic.run(1);
      byte[] after = driver.memory().read(first, 32);
      RuleViolation.unless(
          Arrays.equals(before, after),
          "used descriptors as they were",
          Hex.difference(before, after));
    });
  }

  @Clause(split = {"2.7.5.3.2-2"})
  static void aTableMayFollowOrdinaryDescriptors(QueueUnderTest queue) {
    queue.session("batch=4 layout=chain-and-table");
  }

  @Clause(
      split = {"2.7.5.3-1"},
      packed = {"2.8.7-2"})
  static void aFrameMayLieInATable(QueueUnderTest queue) {
    queue.session("batch=4 layout=table");
  }

  @Clause(
      split = {"2.7.8.2-2"},
      packed = {"2.8.4-1"})
  @OnQueues({
    QueueKind.RECEIVE,
    QueueKind.TRANSMIT,
    QueueKind.CONTROL,
    QueueKind.SECOND_TRANSMIT,
    QueueKind.SECOND_RECEIVE
  })
  static void whatTheUsedLengthCoversIsWritten(QueueUnderTest queue) {
    queue.test(traffic -> {
      traffic.layout(BufferLayout.WHOLE.poisoned());
      // With a split ring, a device may write more than it reports (2.7.8.2).
      boolean exact = traffic.driver().has(Bits.PACKED);
      traffic.observe(buffer ->
          RuleViolation.unless(
              exact
                  ? buffer.used().written() == buffer.writtenBytes()
                  : buffer.used().written() <= buffer.writtenBytes(),
              "a used length of " + (exact ? "" : "at most ") + buffer.writtenBytes(),
              buffer.used().written()));
      traffic.run(ROUNDS);
    });
  }

  @Clause(
      value = "6.2-4",
      split = {"2.7.9-1"},
      packed = {"2.8.8-1"})
  static void withInOrderBuffersComeBackInOrder(QueueUnderTest queue) {
    // The queue takes a used buffer to stand for all before it, and rejects those if they follow.
    queue.session("batch=longest in-order=on layout=mixed");
  }

  @Clause(packed = {"2.8.12-1", "2.8.18-1"})
  @OnQueues({QueueKind.TRANSMIT, QueueKind.SECOND_TRANSMIT})
  static void framesLeaveInTheOrderOfTheRing(QueueUnderTest queue) {
    queue.session("batch=4 layout=header");
  }

  @Clause(split = {"2.7.6-1"})
  @OnQueues({QueueKind.TRANSMIT, QueueKind.SECOND_TRANSMIT})
  static void framesLeaveInTheOrderOfTheAvailableRing(QueueUnderTest queue) {
    queue.session("batch=4 layout=header");
  }

  /// A driver's free list is in order only until buffers come back out of order.
  @Clause(split = "2.7.8-1", packed = "2.8.5-1")
  static void descriptorsMayBeTakenInAnyOrder(QueueUnderTest queue) {
    queue.session("batch=4 ids=descending layout=header");
    if ((OfferTests.offered(queue.subject()) & Bits.INDIRECT) != 0) {
      queue.session("batch=4 ids=descending layout=table");
    }
  }
}
