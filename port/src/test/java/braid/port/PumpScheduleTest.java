package braid.port;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import braid.port.time.SimClock;
import braid.port.wake.LostWakeUps;
import braid.port.wake.Sleeper;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Counts the visits of pumps in virtual time.
class PumpScheduleTest {
  private static final long MILLI = 1_000_000;

  private final SimClock clock = new SimClock(0);
  private final LostWakeUps lost = new LostWakeUps();
  private final PumpSchedule schedule = new PumpSchedule(clock, 0, 0, lost);

  private final class Guest implements Pump {
    final AtomicInteger frames = new AtomicInteger();
    boolean idle = true;
    final Sleeper sleeper = new Sleeper("guest", () -> idle);
    Runnable afterArming = () -> {};
    long deadline = Long.MAX_VALUE;
    int visits;

    Guest() {
      schedule.add(this, sleeper, clock.nanos());
    }

    void send() {
      frames.incrementAndGet();
      sleeper.wake();
    }

    @Override
    public int pump() {
      visits++;
      deadline = clock.nanos() >= deadline ? Long.MAX_VALUE : deadline;
      return frames.getAndSet(0);
    }

    @Override
    public boolean arm() {
      visits++;
      boolean waiting = frames.get() > 0;
      afterArming.run();
      return waiting;
    }

    @Override
    public long deadline() {
      return deadline;
    }
  }

  private int turnAfter(long millis) {
    clock.advance(millis * MILLI);
    return schedule.pump(clock.nanos());
  }

  private void run(int millis) {
    for (int i = 0; i < millis; i++) {
      turnAfter(1);
      schedule.arm();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {10, 100, 1000})
  void anIdleGuestIsVisitedOnceASecondBesideABusyOne(int count) {
    List<Guest> idle = Stream.generate(Guest::new).limit(count).toList();
    Guest busy = new Guest();
    run(500);
    idle.forEach(guest -> guest.visits = 0);
    for (int i = 0; i < 3000; i++) {
      busy.send();
      assertThat(turnAfter(1)).isOne();
      assertThat(schedule.arm()).isFalse();
    }
    assertThat(idle).extracting(guest -> guest.visits).containsOnly(3);
    assertThat(lost.count()).isZero();
  }

  @Test
  void aGuestThatIsNotIdleIsPolled() {
    Guest guest = new Guest();
    guest.idle = false;
    run(50);
    guest.frames.set(1);
    assertThat(turnAfter(0)).isOne();
  }

  @Test
  void aDeadlineEndsTheSleepAndAWakeUpReplacesIt() {
    Guest guest = new Guest();
    guest.deadline = 300 * MILLI;
    run(50);
    assertThat(schedule.deadline()).isEqualTo(300 * MILLI);
    guest.deadline = 400 * MILLI;
    guest.sleeper.wake();
    run(50);
    guest.visits = 0;
    run(299);
    assertThat(guest.visits).isZero();
    run(1);
    assertThat(guest.deadline).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void aLostWakeUpIsCountedAndItsWorkDone() {
    Guest guest = new Guest();
    run(50);
    guest.frames.set(1);
    run(2000);
    assertThat(guest.frames).hasValue(0);
    guest.deadline = clock.nanos();
    run(2000);
    assertThat(guest.deadline).isEqualTo(Long.MAX_VALUE);
    assertThat(lost.count()).isEqualTo(2);
  }

  @Test
  void aWakeUpThatIsLateByAStallOfTheMachineIsNotCounted() {
    Guest guest = new Guest();
    for (int i = 0; i < 10; i++) {
      run(50);
      guest.frames.set(1);
      assertThat(turnAfter(1000) + turnAfter(60_000)).isZero();
      guest.sleeper.wake();
      assertThat(turnAfter(0)).isOne();
    }
    assertThat(lost.count()).isZero();
  }

  @Test
  void aWakeUpWhileFallingAsleepIsKept() {
    Guest guest = new Guest();
    guest.afterArming = guest::send;
    assertThat(turnAfter(50)).isZero();
    assertThat(schedule.arm()).isTrue();
    assertThat(turnAfter(0)).isOne();
  }

  @Test
  void aGuestThatThrowsWhileFallingAsleepStaysAwake() {
    Guest guest = new Guest();
    guest.afterArming =
        () -> {
          throw new InternalError("its memory is gone");
        };
    assertThatThrownBy(() -> turnAfter(50)).isInstanceOf(InternalError.class);
    guest.frames.set(1);
    assertThat(turnAfter(0)).isOne();
  }

  @Test
  void aRemovedGuestIsNotVisitedAlthoughItIsWoken() {
    Guest guest = new Guest();
    run(50);
    guest.send();
    schedule.remove(guest);
    guest.visits = 0;
    run(2000);
    assertThat(guest.visits).isZero();
    assertThat(schedule.deadline()).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  @Timeout(60)
  void wakeUpsOfOtherThreadsReachIt() {
    List<Thread> senders =
        Stream.generate(Guest::new)
            .limit(3)
            .map(guest ->
                Thread.ofPlatform()
                    .start(() -> {
                      for (int i = 0; i < 200; i++) {
                        guest.send();
                        Thread.yield();
                      }
                    }))
            .toList();
    int moved = 0;
    while (senders.stream().anyMatch(Thread::isAlive)) {
      moved += turnAfter(10);
    }
    assertThat(moved + turnAfter(1) + turnAfter(1)).isEqualTo(600);
  }
}
