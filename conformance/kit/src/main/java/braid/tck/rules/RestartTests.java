package braid.tck.rules;

import braid.kernel.EventFd;
import braid.tck.clause.Clause;
import braid.tck.driver.QueueKind;
import braid.tck.driver.QueueTraffic;
import braid.tck.driver.Virtqueue;
import braid.tck.report.RuleViolation;
import braid.tck.wire.Bits;
import braid.tck.wire.Hex;
import java.util.Arrays;
import java.util.function.BiConsumer;

/// What a device remembers about a ring must be right after each kind of restart.
///
/// - Its available and used positions, its wrap counters, and the last available index that it
///   read: [#afterEachKindOfRestartTheRingGoesOnFromItsBase].
/// - The ring's addresses, and the receive buffers that it has taken ahead:
///   [#afterEachKindOfRestartTheOldRingIsLeftAlone].
/// - The call descriptor, and the index at which it last notified:
///   [#afterEachKindOfRestartTheFirstBufferIsNotified].
/// - The kick descriptor, and whether it has asked for kicks:
///   [#afterEachKindOfRestartTheDeviceAsksForKicks].
/// - The size, and whether the ring is enabled: [RingStateTests].
/// - The features: [FeatureTests].
/// - The translations of addresses: [MemoryTests].
final class RestartTests {
  private static final int BATCH = 7;

  private enum Restart {
    SAME("a restart at the same index", 0),
    /// The next used index is then the one that the device has notified last.
    BACK("a restart one index earlier", -1),
    /// With 64 entries, a packed ring then has the other wrap counter.
    FAR("a restart at a distant index", 40_003),
    RESET("a reset", 0),
    /// The device has used few buffers since the first, so old and new indices coincide.
    SECOND_RESET("a second reset", 0);

    private final String text;
    private final int distance;

    Restart(String text, int distance) {
      this.text = text;
      this.distance = distance;
    }

    boolean resets() {
      return this == RESET || this == SECOND_RESET;
    }

    /// Stops the ring, and gives the driver the one that will follow it.
    void stop(QueueTraffic traffic) {
      traffic.stop();
      if (distance != 0) {
        traffic.remakeAt(distance);
      }
      traffic.ring().call().drain();
      traffic.queue().calls(true);
    }

    void start(QueueTraffic traffic) {
      if (resets()) {
        traffic.reset();
      } else {
        traffic.resume();
      }
    }
  }

  private RestartTests() {}

  private static void each(QueueUnderTest queue, BiConsumer<QueueTraffic, Restart> body) {
    queue.test(traffic -> {
      traffic.run(BATCH);
      for (Restart restart : Restart.values()) {
        try {
          body.accept(traffic, restart);
        } catch (RuleViolation e) {
          throw new RuleViolation("after " + restart.text + ": " + e.getMessage());
        }
      }
    });
  }

  private static QueueUnderTest withEventIndex(QueueUnderTest queue) {
    return queue.with(queue.setup().may(Bits.EVENT_IDX));
  }

  /// Buffers that wait in the ring at its start get only the kick that starts it.
  @Clause({"SET_VRING_BASE-1", "Ring states-5"})
  @AlsoPacked
  @OnQueues({QueueKind.TRANSMIT, QueueKind.RECEIVE, QueueKind.CONTROL})
  static void afterEachKindOfRestartTheRingGoesOnFromItsBase(QueueUnderTest queue) {
    each(
        queue,
        (traffic, restart) -> {
          restart.stop(traffic);
          if (!restart.resets() && queue.kind() != QueueKind.RECEIVE) {
            traffic.offer();
            traffic.queue().publish();
          }
          restart.start(traffic);
          for (int done = 0; done <= queue.setup().size(); done += BATCH) {
            traffic.run(BATCH);
          }
        });
  }

  @Clause({"SET_VRING_ADDR-1", "Ring states-1"})
  @AlsoPacked
  @OnQueues({QueueKind.TRANSMIT, QueueKind.RECEIVE, QueueKind.CONTROL})
  static void afterEachKindOfRestartTheOldRingIsLeftAlone(QueueUnderTest queue) {
    each(
        withEventIndex(queue),
        (traffic, restart) -> {
          Virtqueue old = traffic.queue();
          restart.stop(traffic);
          byte[] before = old.snapshot();
          restart.start(traffic);
          traffic.run(BATCH);
          traffic.run(BATCH);
          if (old.where() != traffic.queue().where()) {
            traffic.driver().settle();
            byte[] after = old.snapshot();
            RuleViolation.unless(
                Arrays.equals(before, after),
                "the old ring as it was",
                Hex.difference(before, after));
          }
        });
  }

  @Clause(value = "SET_VRING_CALL-1", split = "2.7.7.2-5", packed = "2.8.10-2")
  @OnQueues({QueueKind.TRANSMIT, QueueKind.RECEIVE, QueueKind.CONTROL})
  static void afterEachKindOfRestartTheFirstBufferIsNotified(QueueUnderTest queue) {
    each(
        withEventIndex(queue),
        (traffic, restart) -> {
          if (restart != Restart.SECOND_RESET) {
            traffic.runNotified(1);
          }
          restart.stop(traffic);
          restart.start(traffic);
          traffic.run(1);
          EventFd call = traffic.ring().call();
          traffic.driver().until("a notification of the first used buffer", () -> call.drain() > 0);
        });
  }

  @Clause(value = "SET_VRING_KICK-1", split = "2.7.10-2", packed = "2.8.10-7")
  @OnQueues({QueueKind.TRANSMIT, QueueKind.CONTROL})
  static void afterEachKindOfRestartTheDeviceAsksForKicks(QueueUnderTest queue) {
    each(
        withEventIndex(queue),
        (traffic, restart) -> {
          traffic.driver().kickOnlyWhenAsked();
          restart.stop(traffic);
          restart.start(traffic);
          for (int i = 0; i < 2; i++) {
            // A device that polls for a while after a buffer would need no kick.
            traffic.driver().settle();
            traffic.run(1);
          }
        });
  }
}
