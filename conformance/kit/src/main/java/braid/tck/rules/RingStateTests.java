package braid.tck.rules;

import braid.kernel.EventFd;
import braid.tck.clause.Clause;
import braid.tck.driver.BufferLayout;
import braid.tck.driver.Ends;
import braid.tck.driver.NetDriver;
import braid.tck.driver.QueueKind;
import braid.tck.driver.QueueTraffic;
import braid.tck.driver.ReceiveTraffic;
import braid.tck.driver.TransmitTraffic;
import braid.tck.report.RuleViolation;
import braid.tck.wire.Bits;
import braid.tck.wire.PayloadBytes;
import braid.tck.wire.Request;

/// Stopping, starting, disabling and reconfiguring one ring while the session goes on.
final class RingStateTests {
  private static final int LAPS = 3;

  /// Odd, so that batches span a ring's end: with IN_ORDER a device then need not write entry 0.
  private static final int BATCH = 7;

  private RingStateTests() {}

  private static void stopsAtItsPosition(QueueTraffic traffic) {
    long base = traffic.stop();
    long wanted = traffic.queue().base();
    RuleViolation.unless(
        base == wanted, "the base 0x" + Long.toHexString(wanted), "0x" + Long.toHexString(base));
  }

  /// Without the ring's notification, which might start it.
  private static void offerSilently(QueueTraffic traffic) {
    traffic.offer();
    traffic.queue().publish();
  }

  private static void staysUnused(QueueTraffic traffic, String expected) {
    traffic.driver().takeUsed();
    offerSilently(traffic);
    traffic.driver().settle();
    RuleViolation.unless(traffic.queue().take() == null, expected, "a used buffer");
  }

  private static byte[] index(QueueTraffic traffic, int flags) {
    return new PayloadBytes().u64(traffic.ring().index() | flags).done();
  }

  @Clause({"Ring states-1", "Ring states-6", "GET_VRING_BASE-3"})
  @AlsoPacked
  static void aStoppedRingIsNotTouchedAndGoesOnAfterwards(QueueUnderTest queue) {
    queue.test(traffic -> {
      traffic.run(BATCH);
      traffic.measure();
      traffic.stop();
      staysUnused(traffic, "a stopped ring left alone");
      traffic.resume();
      traffic.run(BATCH);
    });
  }

  @Clause(
      packed = {"GET_VRING_BASE-2", "SET_VRING_BASE-1"},
      split = {"GET_VRING_BASE-1"})
  static void aRingGoesOnWhereItStopped(QueueUnderTest queue) {
    queue.test(traffic -> {
      for (int i = 0; i < LAPS; i++) {
        traffic.run(BATCH);
        stopsAtItsPosition(traffic);
        traffic.resume();
      }
      traffic.run(BATCH);
    });
  }

  @Clause("GET_VRING_BASE-4")
  @AlsoPacked
  static void aStoppedRingStillKnowsItsPosition(QueueUnderTest queue) {
    queue.test(traffic -> {
      traffic.run(1);
      long first = traffic.stop();
      long second = traffic.stop();
      RuleViolation.unless(second == first, Long.toHexString(first), Long.toHexString(second));
    });
  }

  /// After an odd number of laps a packed ring stands at entry 0 with both wrap counters 0.
  @Clause(
      packed = {"GET_VRING_BASE-2", "SET_VRING_BASE-1"},
      split = {"GET_VRING_BASE-1"})
  static void aRingGoesOnAfterWholeLaps(QueueUnderTest queue) {
    queue
        .with(queue.setup().may(Bits.IN_ORDER))
        .test(traffic -> {
          int size = queue.setup().size();
          for (int i = 0; i < LAPS; i++) {
            // The next stop is two laps on, and a batch spans the end of the ring between them.
            int step = traffic.positionsPerBuffer();
            int left = ((i == 0 ? size : 2 * size) - (int) (traffic.queue().base() % size)) / step;
            for (; left > 0; left -= BATCH) {
              traffic.run(Math.min(left, BATCH));
            }
            stopsAtItsPosition(traffic);
            traffic.resume();
          }
          traffic.run(BATCH);
        });
  }

  @Clause({"Ring states-2", "SET_VRING_ENABLE-1"})
  @AlsoPacked
  @OnQueues({QueueKind.TRANSMIT, QueueKind.SECOND_TRANSMIT})
  static void aDisabledTransmitRingIsEmptiedForNobody(QueueUnderTest queue) {
    Ends.require(queue.subject());
    queue
        .must(Bits.PROTOCOL)
        .test(traffic -> {
          NetDriver driver = traffic.driver();
          traffic.run(1);
          driver.enable(traffic.ring(), false);
          ((TransmitTraffic) traffic).sendDiscarded(1000);
          driver.enable(traffic.ring(), true);
          traffic.run(1);
          // The test has seen nothing unless the far end shows the frames.
          traffic.layout(BufferLayout.WHOLE);
        });
  }

  @Clause({"Ring states-3", "SET_VRING_ENABLE-1"})
  @AlsoPacked
  @OnQueues({QueueKind.RECEIVE, QueueKind.SECOND_RECEIVE})
  static void aDisabledReceiveRingGetsNothing(QueueUnderTest queue) {
    queue
        .must(Bits.PROTOCOL)
        .test(traffic -> {
          traffic.measure();
          traffic.driver().enable(traffic.ring(), false);
          staysUnused(traffic, "nothing for a disabled ring");
          traffic.driver().enable(traffic.ring(), true);
          traffic.recover();
        });
  }

  @Clause("Ring states-8")
  @OnQueues({QueueKind.RECEIVE, QueueKind.SECOND_RECEIVE})
  static void whatAStoppedRingIsToldAboutEnablingCountsLater(QueueUnderTest queue) {
    queue
        .must(Bits.PROTOCOL)
        .test(traffic -> {
          traffic.measure();
          traffic.stop();
          traffic.driver().enable(traffic.ring(), false);
          traffic.driver().tell(traffic.ring());
          traffic.ring().signal();
          staysUnused(traffic, "a ring that is still disabled");
          traffic.driver().enable(traffic.ring(), true);
          traffic.recover();
        });
  }

  @Clause({"Ring states-9", "SET_VRING_KICK-1", "SET_VRING_CALL-1"})
  static void eventfdsMayBeReplacedWhileTheRingRuns(QueueUnderTest queue) {
    queue.test(traffic -> {
      try (EventFd kick = EventFd.create();
          EventFd call = EventFd.create()) {
        NetDriver driver = traffic.driver();
        traffic.measure();
        driver.must(Request.SET_VRING_CALL, index(traffic, 0), call.fd());
        driver.must(Request.SET_VRING_KICK, index(traffic, 0), kick.fd());
        kick.signal();
        driver.settle();
        call.drain();
        offerSilently(traffic);
        kick.signal();
        driver.until("a call by the new eventfd", () -> call.drain() > 0);
        traffic.complete();
      }
    });
  }

  @Clause("SET_VRING_KICK-2")
  static void withoutAKickTheRingIsLookedAt(QueueUnderTest queue) {
    queue.test(traffic -> {
      traffic.driver().must(Request.SET_VRING_KICK, index(traffic, Request.NO_FD));
      if (traffic instanceof ReceiveTraffic) {
        // A device may drop frames while it restarts the ring.
        traffic.driver().settle();
        traffic.recover();
      }
      for (int i = 0; i < LAPS; i++) {
        offerSilently(traffic);
        traffic.complete();
      }
      if (traffic instanceof ReceiveTraffic receive) {
        // Only new buffers for a waiting frame would need a kick.
        receive.exhaust();
        receive.offer();
        traffic.driver().settle();
        traffic.recover();
      }
    });
  }

  @Clause("SET_VRING_CALL-2")
  static void withoutACallNobodyIsNotified(QueueUnderTest queue) {
    queue.test(traffic -> {
      traffic.runNotified(1);
      traffic.driver().must(Request.SET_VRING_CALL, index(traffic, Request.NO_FD));
      traffic.ring().call().drain();
      traffic.run(1);
      traffic.run(1);
      traffic.driver().settle();
      long calls = traffic.ring().call().drain();
      RuleViolation.unless(calls == 0, "no call by an eventfd that was taken away", calls);
    });
  }

  @Clause({"2.6.1.2.1-1", "SET_VRING_ADDR-1", "SET_VRING_NUM-1"})
  @AlsoPacked
  static void aStoppedRingMayComeBackWithAnotherSizeAndPlace(QueueUnderTest queue) {
    queue.test(traffic -> {
      for (int size : new int[] {256, 16, 128}) {
        traffic.stop();
        traffic.remake(size);
        traffic.resume();
        for (int done = 0; done < 2 * size; done += BATCH) {
          traffic.run(BATCH);
        }
      }
    });
  }

  /// A back-end finds such a ring after a migration or its own restart.
  @Clause("SET_VRING_BASE-1")
  static void aRingMayBeginAtAnyIndex(QueueUnderTest queue) {
    queue
        .with(queue.setup().base(50_001))
        .test(traffic -> {
          traffic.run(BATCH);
          stopsAtItsPosition(traffic);
        });
  }
}
