package braid.tck.rules;

import braid.kernel.EventFd;
import braid.tck.clause.Clause;
import braid.tck.driver.PackedVirtqueue;
import braid.tck.driver.QueueTraffic;
import braid.tck.driver.ReceiveTraffic;
import braid.tck.driver.SplitVirtqueue;
import braid.tck.driver.Virtqueue;
import braid.tck.report.NotApplicable;
import braid.tck.report.RuleViolation;
import braid.tck.wire.Bits;

/// When a device notifies its driver, and when it wants to be notified.
final class CallTests {
  private static final int FRAMES = 5;

  /// Enough for more than two laps of the ring, so for both values of a wrap counter.
  private static final int ROUNDS = 50;

  /// One notification proves no fault: it may be late, or belong to a frame of another sender.
  private static final int ATTEMPTS = 4;

  private CallTests() {}

  /// Checks that buffers cause no notification, and that the next one does when the driver asks.
  ///
  /// @param suppress suppresses notifications for at least `2 * FRAMES` buffers
  static void staysSilent(QueueTraffic traffic, Runnable suppress) {
    // A device may notify without a reason when a ring starts.
    traffic.run(1);
    // This also measures how late a notification may come.
    requireNotification(traffic);
    long calls = 1;
    for (int i = 0; i < ATTEMPTS && calls > 0; i++) {
      suppress.run();
      traffic.ring().call().drain();
      // When the second batch is used, the device has decided about the first.
      traffic.run(FRAMES);
      traffic.run(FRAMES);
      traffic.driver().settle();
      calls = traffic.ring().call().drain();
    }
    RuleViolation.unless(calls == 0, "no notification", calls + ", and some in each attempt");
    requireNotification(traffic);
  }

  private static void requireNotification(QueueTraffic traffic) {
    try {
      traffic.runNotified(1);
    } catch (RuleViolation e) {
      throw new NotApplicable("silence proves nothing, because the driver also " + e.getMessage());
    }
  }

  @Clause(
      split = {"2.7.7.2-3"},
      packed = {"2.8.10-2"})
  static void aDriverThatWantsToBeNotifiedIs(QueueUnderTest queue) {
    queue.test(traffic -> {
      for (int i = 0; i < ROUNDS; i++) {
        traffic.runNotified(1 + i % FRAMES);
        traffic.queue().calls(false);
        traffic.run(i % 2);
      }
    });
  }

  @Clause(
      split = {"2.7.7.2-2"},
      packed = {"2.8.10-3"})
  static void aDriverThatDoesNotWantToBeNotifiedIsNot(QueueUnderTest queue) {
    queue.test(traffic -> staysSilent(traffic, () -> traffic.queue().calls(false)));
  }

  @Clause("2.7.7.2-1")
  static void withoutEventIdxUsedEventIsIgnored(QueueUnderTest queue) {
    queue.test(traffic -> {
      ((SplitVirtqueue) traffic.queue()).usedEvent(30_000);
      for (int i = 0; i < FRAMES; i++) {
        traffic.runNotified(1);
      }
    });
  }

  @Clause("2.7.7.2-4")
  static void withEventIdxFlagsAreIgnored(QueueUnderTest queue) {
    queue
        .must(Bits.EVENT_IDX)
        .test(traffic -> {
          ((SplitVirtqueue) traffic.queue()).availableFlags(1);
          for (int i = 0; i < FRAMES; i++) {
            traffic.runNotified(1);
          }
        });
  }

  @Clause(
      split = {"2.7.7.2-5"},
      packed = {"2.8.10-4"})
  static void withEventIdxANotificationComesAtTheIndex(QueueUnderTest queue) {
    queue
        .must(Bits.EVENT_IDX)
        .test(traffic -> {
          for (int i = 0; i < ROUNDS; i++) {
            notifiedAt(traffic, FRAMES - i % FRAMES, FRAMES);
            traffic.run(i % 2);
          }
        });
  }

  @Clause(
      split = {"2.7.7.2-6"},
      packed = {"2.8.10-5"})
  static void withEventIdxNoNotificationComesBeforeTheIndex(QueueUnderTest queue) {
    queue
        .must(Bits.EVENT_IDX)
        .test(traffic -> staysSilent(traffic, () -> traffic.callAfter(2 * FRAMES + 1)));
  }

  @Clause("2.7.10.2-1")
  static void usedFlagsAreZeroOrOne(QueueUnderTest queue) {
    flags(queue, 1);
  }

  @Clause("2.7.10.2-2")
  static void withEventIdxUsedFlagsAreZero(QueueUnderTest queue) {
    flags(queue.must(Bits.EVENT_IDX), 0);
  }

  private static void flags(QueueUnderTest queue, int most) {
    queue.test(traffic -> {
      for (int i = 0; i < FRAMES; i++) {
        traffic.run(1);
        flags(traffic.queue(), most);
      }
      // Some devices change them when they have nothing to do.
      traffic.driver().settle();
      flags(traffic.queue(), most);
    });
  }

  private static void flags(Virtqueue queue, int most) {
    int flags =
        switch (queue) {
          case SplitVirtqueue split -> split.usedFlags();
          case PackedVirtqueue packed -> packed.deviceFlags();
        };
    RuleViolation.unless(flags <= most, "flags of at most " + most, flags);
  }

  @Clause(packed = {"2.8.14-1"})
  static void theDeviceAreaHoldsAFlagThatExists(QueueUnderTest queue) {
    flags(queue, 1);
  }

  @Clause(
      split = {"2.7.10.2-3"},
      packed = {"2.8.21-1"})
  static void notificationsWithoutBuffersDoNoHarm(QueueUnderTest queue) {
    queue.test(traffic -> {
      traffic.measure();
      for (int i = 0; i < 1000; i++) {
        traffic.ring().signal();
      }
      // It shall look before there is anything.
      traffic.driver().settle();
      traffic.run(FRAMES);
    });
  }

  @Clause(
      split = {"2.7.10-1"},
      packed = {"2.8.10-6"})
  static void aDriverThatNotifiesOnlyWhenAskedIsServed(QueueUnderTest queue) {
    queue.test(CallTests::asked);
  }

  @Clause(
      split = {"2.7.10-2"},
      packed = {"2.8.10-7"})
  static void withEventIdxADriverThatNotifiesOnlyWhenAskedIsServed(QueueUnderTest queue) {
    queue.must(Bits.EVENT_IDX).test(CallTests::asked);
  }

  /// Offers buffers to a busy device, to one that is going idle, and to an idle one.
  private static void asked(QueueTraffic traffic) {
    traffic.driver().kickOnlyWhenAsked();
    for (int round = 0; round < 4 * ROUNDS; round++) {
      for (int i = 0; i <= round % 3; i++) {
        traffic.start(1 + round % 2);
      }
      traffic.complete();
    }
    for (int i = 0; i < 2; i++) {
      if (traffic instanceof ReceiveTraffic receive) {
        // A device needs a kick for this queue only when a frame waits for a buffer.
        receive.exhaust();
        receive.offer();
      }
      traffic.driver().settle();
      traffic.recover();
      traffic.run(1);
    }
  }

  /// Asks for a notification at buffer `index` of a batch, counted from 1.
  private static void notifiedAt(QueueTraffic traffic, int index, int batch) {
    EventFd call = traffic.ring().call();
    call.drain();
    traffic.callAfter(index);
    traffic.run(batch);
    traffic
        .driver()
        .until("a notification at buffer " + index + " of " + batch, () -> call.drain() > 0);
  }

  /// The ring begins shortly before the wrap, as it does in a guest that was migrated.
  @Clause({"2.7.7.2-5", "2.7.10-2"})
  static void withEventIdxNotificationsGoOnWhenTheIndexWraps(QueueUnderTest queue) {
    // The batches of the last two runs are shifted, so that at least one of them spans the wrap.
    for (int run = 0; run < 3; run++) {
      int batch = run == 0 ? 1 : FRAMES;
      queue
          .with(queue.setup().must(Bits.EVENT_IDX).size(16).base(0x10000 - ROUNDS - 2 * run))
          .test(traffic -> {
            traffic.driver().kickOnlyWhenAsked();
            for (int used = 0; used < 2 * ROUNDS; used += batch) {
              notifiedAt(traffic, 1, batch);
            }
          });
    }
  }
}
