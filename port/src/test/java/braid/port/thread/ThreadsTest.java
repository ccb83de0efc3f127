package braid.port.thread;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class ThreadsTest {
  /// Failures are the process's, so each test has names of its own.
  private final String name = "test-" + UUID.randomUUID();

  private Optional<Threads.Failure> failure() {
    return Threads.failures().stream().filter(one -> one.thread().equals(name)).findFirst();
  }

  @Test
  void aThreadThatThrowsIsSaidToHaveEnded() throws Exception {
    Thread thread =
        Threads.daemon(
            name,
            () -> {
              throw new IllegalStateException("on purpose");
            });
    assertThat(thread.isDaemon()).isTrue();
    thread.start();
    thread.join();
    assertThat(failure())
        .contains(
            new Threads.Failure(
                name, "java.lang.IllegalStateException: on purpose", 1, Threads.State.ENDED));
  }

  @Test
  void aThreadThatReturnsHasNothingToTell() throws Exception {
    Thread thread = Threads.daemon(name, () -> {});
    thread.start();
    thread.join();
    assertThat(failure()).isEmpty();
  }

  @Test
  void oneOfTheSameNameThatRunsAgainIsNotMissed() throws Exception {
    Thread dead =
        Threads.daemon(
            name,
            () -> {
              throw new OutOfMemoryError("on purpose");
            });
    dead.start();
    dead.join();
    Thread next = Threads.daemon(name, () -> {});
    next.start();
    next.join();
    assertThat(failure().orElseThrow().state()).isEqualTo(Threads.State.RESTARTED);
    assertThat(failure().orElseThrow().count()).isEqualTo(1);
  }

  @Test
  void workThatMayBeginsAgainAfterEveryThrowableUntilItReturns() throws Exception {
    AtomicInteger runs = new AtomicInteger();
    Thread thread =
        Threads.restarting(
            name,
            () -> {
              if (runs.incrementAndGet() < 4) {
                throw new OutOfMemoryError("on purpose");
              }
            });
    thread.start();
    thread.join();
    assertThat(runs).hasValue(4);
    assertThat(failure().orElseThrow().count()).isEqualTo(3);
    assertThat(failure().orElseThrow().state()).isEqualTo(Threads.State.RESTARTED);
  }

  @Test
  void workThatAlwaysThrowsEndsByAnInterrupt() throws Exception {
    CountDownLatch ran = new CountDownLatch(1);
    Thread thread =
        Threads.restarting(
            name,
            () -> {
              ran.countDown();
              throw new IllegalStateException("again and again");
            });
    thread.start();
    ran.await();
    thread.interrupt();
    thread.join();
    assertThat(thread.isAlive()).isFalse();
  }

  @Test
  void aTaskThatThrowsIsCountedAndNobodyMissesIt() throws Exception {
    Thread thread =
        Threads.task(
            name,
            () -> {
              throw new IllegalStateException("on purpose");
            });
    thread.join();
    assertThat(failure().orElseThrow().state()).isEqualTo(Threads.State.TASK);
  }
}
