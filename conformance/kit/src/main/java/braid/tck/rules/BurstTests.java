package braid.tck.rules;

import braid.tck.clause.Clause;
import braid.tck.driver.Arrival;
import braid.tck.driver.BufferLayout;
import braid.tck.driver.QueueKind;
import braid.tck.driver.QueueTraffic;
import braid.tck.driver.ReceiveTraffic;
import braid.tck.driver.Setup;
import braid.tck.report.RuleViolation;
import braid.tck.wire.Bits;
import braid.tck.wire.Packet;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Frames that come together. A device often has a second path for batches, which single frames
/// never reach.
final class BurstTests {
  /// Room for the longest burst, and for a few frames of others.
  private static final int WHOLE_SIZE = 128;

  /// A frame takes up to three such buffers.
  private static final int MERGED_BYTES = 96;

  private static final int MERGED_SIZE = 256;

  /// Even and odd, and none is a multiple of 4, so that a batch cannot end with the ring.
  private static final int[] UNEVEN_SIZES = {70, 69, 71};

  private static final int[] UNEVEN_MERGED_SIZES = {202, 203};

  private BurstTests() {}

  /// The lengths add up to 2,080 frames, so the end of the ring falls at many places of a burst.
  private static void bursts(QueueTraffic traffic) {
    traffic.layout(BufferLayout.WHOLE.poisoned());
    if (traffic instanceof ReceiveTraffic receive) {
      receive.observeArrivals(headersLikeTheFirst(traffic.driver().has(Bits.MRG_RXBUF)));
    }
    for (int length = 1; length <= QueueTraffic.BURST; length++) {
      try {
        traffic.burst(length);
      } catch (RuleViolation e) {
        throw new RuleViolation("in a burst of " + length + " frames: " + e.getMessage());
      }
    }
  }

  /// Other tests judge the header of a single frame. A fault there must not hide one in a batch.
  private static Consumer<Arrival> headersLikeTheFirst(boolean merges) {
    List<Packet> first = new ArrayList<>();
    return arrival -> {
      Packet packet = arrival.packet();
      if (first.isEmpty()) {
        first.add(packet);
      }
      Packet single = first.getFirst();
      if (packet.flags() != single.flags()
          || packet.gsoType() != single.gsoType()
          || (!merges && packet.buffers() != single.buffers())) {
        throw new RuleViolation("a frame has " + packet + "; a single one had " + single);
      }
    };
  }

  private static QueueUnderTest merging(QueueUnderTest queue) {
    return queue.with(queue.setup().must(Bits.MRG_RXBUF).buffers(MERGED_BYTES));
  }

  @Clause(split = "2.7.8-2", packed = "2.8.22-1")
  @OnQueues({QueueKind.RECEIVE, QueueKind.TRANSMIT})
  static void burstsOfEveryLengthKeepTheirOrder(QueueUnderTest queue) {
    queue.size(WHOLE_SIZE).test(BurstTests::bursts);
  }

  @Clause(packed = "2.8.22-1")
  @OnQueues({QueueKind.RECEIVE, QueueKind.TRANSMIT})
  static void burstsKeepTheirOrderAcrossTheEndOfARingOfAnySize(QueueUnderTest queue) {
    for (int size : UNEVEN_SIZES) {
      queue
          .with(queue.setup().may(size % 4 == 1 ? 0 : Bits.MRG_RXBUF).size(size))
          .test(BurstTests::bursts);
    }
  }

  @Clause("5.1.6.4.1-2")
  @AlsoPacked
  @OnQueues(QueueKind.RECEIVE)
  static void withMergingEachFrameOfABurstCountsItsOneBuffer(QueueUnderTest queue) {
    queue.must(Bits.MRG_RXBUF).size(WHOLE_SIZE).test(BurstTests::bursts);
  }

  @Clause({"5.1.6.4.1-2", "5.1.6.4.1-4"})
  @AlsoPacked
  @OnQueues(QueueKind.RECEIVE)
  static void burstsOfMergedFramesKeepTheirBuffersAndTheirOrder(QueueUnderTest queue) {
    merging(queue).size(MERGED_SIZE).test(BurstTests::bursts);
    if (queue.setup().equals(Setup.PACKED)) {
      for (int size : UNEVEN_MERGED_SIZES) {
        merging(queue).size(size).test(BurstTests::bursts);
      }
    }
  }
}
