package braid.port;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Memory that a peer takes away may be missed anywhere in a turn; the worker asks its handler and
/// goes on.
@Timeout(60)
class WorkerFaultTest {
  private enum Where {
    COMMAND,
    PUMP,
    ARM,
    DEADLINE,
    POLL,
    AWAIT
  }

  private final ParkWaiter park = new ParkWaiter();
  private final AtomicReference<Where> next = new AtomicReference<>();
  private final Worker worker = new Worker("worker", Clock.SYSTEM, new Faulty(), 0);
  private final List<Throwable> told = new CopyOnWriteArrayList<>();

  private void at(Where here) {
    if (next.compareAndSet(here, null)) {
      throw new InternalError(here.name());
    }
  }

  /// Completions run inside the waiter, and release frames there.
  private final class Faulty implements Waiter {
    @Override
    public void start() {
      park.start();
    }

    @Override
    public int poll() {
      at(Where.POLL);
      return park.poll();
    }

    @Override
    public void await(long nanos) {
      at(Where.AWAIT);
      park.await(nanos);
    }

    @Override
    public void wake() {
      park.wake();
    }

    @Override
    public void close() {
      park.close();
    }
  }

  private final class FaultyPump implements Pump {
    @Override
    public int pump() {
      at(Where.PUMP);
      return 0;
    }

    @Override
    public boolean arm() {
      at(Where.ARM);
      return false;
    }

    @Override
    public long deadline() {
      at(Where.DEADLINE);
      return Long.MAX_VALUE;
    }
  }

  @AfterEach
  void close() {
    worker.close();
  }

  @Test
  void aFaultAnywhereInATurnIsTheHandlersToJudge() throws InterruptedException {
    worker.add(new FaultyPump());
    CountDownLatch[] judged = new CountDownLatch[1];
    worker.faults(fault -> {
      told.add(fault);
      judged[0].countDown();
      return true;
    });
    worker.start();
    for (Where where : Where.values()) {
      judged[0] = new CountDownLatch(1);
      next.set(where);
      worker.submit(() -> at(Where.COMMAND));
      assertThat(judged[0].await(10, TimeUnit.SECONDS)).as(where.name()).isTrue();
      assertThat(worker.call(() -> 1)).as("after " + where).isEqualTo(1);
    }
    assertThat(told).extracting(Throwable::getMessage).containsExactly(names());
    assertThat(worker.failure()).isNull();
  }

  private static String[] names() {
    return java.util.Arrays.stream(Where.values()).map(Enum::name).toArray(String[]::new);
  }

  @Test
  void aHandlerThatMeetsTheSameFaultIsAskedAgainButNotForEver() {
    AtomicInteger asked = new AtomicInteger();
    worker.faults(fault -> {
      if (asked.incrementAndGet() % 2 == 1) {
        throw new InternalError("in the handler");
      }
      return true;
    });
    worker.start();
    worker.submit(() -> {
      throw new InternalError("first");
    });
    assertThat(worker.call(() -> 1)).isEqualTo(1);
    assertThat(asked).hasValue(2);
    CountDownLatch ended = new CountDownLatch(8);
    worker.run(() -> {
      worker.faults(fault -> {
        ended.countDown();
        throw new InternalError("always");
      });
    });
    worker.submit(() -> {
      throw new InternalError("second");
    });
    assertThatThrownBy(
            () -> {
              while (true) {
                worker.call(() -> 1);
              }
            })
        .hasMessageContaining("has ended");
    assertThat(ended.getCount()).isZero();
  }

  @Test
  void whatIsReportedIsJudgedOnceAndBeforeTheSuspectsFrameGoes() {
    List<Boolean> heldThen = new ArrayList<>();
    FramePool pool = new FramePool(java.lang.foreign.Arena.ofAuto().allocate(256, 64), 128, 0);
    AtomicReference<Frame> frame = new AtomicReference<>();
    worker.faults(fault -> {
      told.add(fault);
      heldThen.add(frame.get().held());
      return true;
    });
    worker.start();
    InternalError fault = new InternalError("gone");
    worker.submit(() -> {
      frame.set(pool.take());
      Worker.lost(fault, frame.get());
    });
    // The same turn may still answer the first.
    for (int i = 0; i < 1000 && !worker.call(pool::balanced); i++) {
      Thread.onSpinWait();
    }
    assertThat(worker.call(pool::balanced)).isTrue();
    assertThat(told).containsExactly(fault);
    assertThat(heldThen).containsExactly(true);
    assertThatThrownBy(() -> Worker.lost(fault, null)).isSameAs(fault);
  }

  /// Compiled code throws such a fault later than where it was, which this makes visible; without
  /// [Memory#settle] nearly all of them come out of the try.
  @Test
  void anAccessThatFailedThrowsBeforeTheEndOfItsTry() {
    try (GoneMemory memory = new GoneMemory();
        java.lang.foreign.Arena arena = java.lang.foreign.Arena.ofConfined()) {
      long own = arena.allocate(4096).address();
      for (int kind = 0; kind < 3; kind++) {
        memory.there();
        for (int i = 0; i < 50_000; i++) {
          assertThat(faults(kind, memory.address() + 8192, own)).isFalse();
        }
        memory.gone();
        for (int i = 0; i < 200; i++) {
          assertThat(faults(kind, memory.address() + 8192, own)).isTrue();
        }
      }
    }
  }

  private static boolean faults(int kind, long gone, long own) {
    try {
      switch (kind) {
        case 0 -> Memory.copy(gone, own, 1400);
        case 1 -> Memory.copy(own, gone, 1400);
        default -> Memory.putLong(gone, 1);
      }
      Memory.settle();
      return false;
    } catch (InternalError _) {
      return true;
    }
  }
}
