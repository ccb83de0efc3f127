package braid.port.pipe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import braid.port.Clock;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.LinkState;
import braid.port.Memory;
import braid.port.ParkWaiter;
import braid.port.Port;
import braid.port.Pump;
import braid.port.Worker;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ThreadPipeTest {
  private static final int ROOM = 4;

  private final FramePool pool = pool(512);
  private final PipePort guest = new PipePort("guest", "driver", 64);
  private final AtomicInteger wokenInner = new AtomicInteger();
  private final AtomicInteger wokenOther = new AtomicInteger();
  private final Frame[] batch = new Frame[64];

  private static FramePool pool(int frames) {
    return new FramePool(Arena.ofAuto().allocate(FramePool.bytesFor(frames, 256), 64), 256, 2);
  }

  private static MemorySegment memory(int frames) {
    return Arena.ofAuto().allocate(ThreadPipe.bytesFor(frames), 64);
  }

  private ThreadPipe pipe() {
    return new ThreadPipe(
        guest, memory(ROOM), wokenInner::incrementAndGet, wokenOther::incrementAndGet);
  }

  private static Frame numbered(FramePool pool, int number) {
    Frame frame = pool.take();
    assertThat(frame).isNotNull();
    frame.plainHeader();
    frame.headLength(60);
    frame.put32(0, number);
    return frame;
  }

  private void send(Port port, int... numbers) {
    for (int number : numbers) {
      port.send(new Frame[] {numbered(pool, number)}, 1);
    }
    port.flush();
  }

  private List<Integer> received(Port port) {
    List<Integer> numbers = new ArrayList<>();
    int count = port.receive(batch, batch.length);
    for (int i = 0; i < count; i++) {
      numbers.add(batch[i].i32(0));
      batch[i].release();
    }
    port.flush();
    return numbers;
  }

  @Test
  void itIsBlockedUntilItsFramesAreReleased() {
    ThreadPipe pipe = pipe();
    send(guest.far(), 1);
    pipe.pump();
    assertThat(pipe.port().blocked()).isFalse();
    assertThat(pipe.port().receive(batch, batch.length)).isOne();
    assertThat(pipe.port().blocked()).isTrue();
    batch[0].release();
    assertThat(pipe.port().blocked()).isFalse();
  }

  @Test
  void framesCrossBothWaysInOrderAndTheGuestsAreFreeAtOnce() {
    ThreadPipe pipe = pipe();
    send(guest.far(), 1, 2, 3);
    assertThat(pipe.pump()).isEqualTo(3);
    assertThat(pool.balanced()).as("copied").isTrue();
    assertThat(received(pipe.port())).containsExactly(1, 2, 3);
    send(pipe.port(), 4, 5);
    pipe.pump();
    assertThat(received(guest.far())).containsExactly(4, 5);
    assertThat(pipe.port().name()).isEqualTo("guest");
  }

  @Test
  void aFrameInPiecesArrivesWholeWithItsHeader() {
    ThreadPipe pipe = pipe();
    MemorySegment rest = Arena.ofAuto().allocate(60_000);
    rest.fill((byte) 7);
    Frame frame = numbered(pool, 9);
    Memory.putByte(frame.base(), (byte) 1);
    assertThat(frame.addPiece(rest.address(), 60_000)).isTrue();
    byte[] sent = frame.toBytes();
    guest.far().send(new Frame[] {frame}, 1);
    pipe.pump();
    assertThat(pipe.port().receive(batch, 1)).isEqualTo(1);
    assertThat(batch[0].toBytes()).isEqualTo(sent);
    assertThat(Memory.getByte(batch[0].base())).isEqualTo((byte) 1);
    batch[0].release();
  }

  @Test
  void whatFindsNoRoomWaitsInTheGuestUntilFramesAreReleased() {
    ThreadPipe pipe = pipe();
    send(guest.far(), 1, 2, 3, 4, 5, 6);
    assertThat(pipe.pump()).isEqualTo(ROOM);
    assertThat(pipe.pump()).isZero();
    assertThat(pipe.arm()).as("no room").isFalse();
    assertThat(received(pipe.port())).containsExactly(1, 2, 3, 4);
    assertThat(wokenInner).as("woken by the room").hasValue(1);
    assertThat(pipe.pump()).isEqualTo(2);
    assertThat(received(pipe.port())).containsExactly(5, 6);
  }

  @Test
  void whoDoesNotAskForRoomLosesFramesAndThatIsCounted() {
    ThreadPipe pipe = pipe();
    send(pipe.port(), 1, 2, 3, 4, 5);
    assertThat(pool.balanced()).isTrue();
    assertThat(guest.counters().toString()).contains("tx_drop_pipe_full=1");
    assertThat(pipe.port().pending()).isEqualTo(ROOM);
    pipe.drainNear();
    assertThat(pipe.port().pending()).isZero();
  }

  @Test
  void onlyWhoSleepsIsWoken() {
    ThreadPipe pipe = pipe();
    send(pipe.port(), 1);
    assertThat(wokenInner).hasValue(0);
    assertThat(pipe.arm()).as("a frame waits").isTrue();
    pipe.pump();
    assertThat(pipe.arm()).isFalse();
    send(pipe.port(), 2);
    assertThat(wokenInner).hasValue(1);
    assertThat(wokenOther).hasValue(0);
  }

  @Test
  void theLinkIsTheGuests() {
    ThreadPipe pipe = pipe();
    assertThat(pipe.port().link()).isEqualTo(guest.link());
    guest.carrier(LinkState.DOWN);
    assertThat(pipe.port().link().up()).as("seen by its own worker only").isTrue();
    pipe.pump();
    assertThat(pipe.port().link().up()).isFalse();
    assertThat(wokenOther).hasValue(1);
  }

  @Test
  void framesInThePipeSurviveAMoveToAnotherPort() {
    ThreadPipe pipe = pipe();
    send(guest.far(), 1, 2);
    pipe.pump();
    send(pipe.port(), 3);
    PipePort next = new PipePort("next", "driver", 64);
    AtomicInteger wokenNext = new AtomicInteger();
    pipe.move(next, wokenNext::incrementAndGet);
    pipe.pump();
    assertThat(received(next.far())).containsExactly(3);
    assertThat(received(pipe.port())).containsExactly(1, 2);
    pipe.arm();
    send(pipe.port(), 4);
    assertThat(wokenNext).hasValue(1);
    assertThat(pipe.work()).isEqualTo(3);
  }

  @Test
  void memoryForAnotherNumberOfFramesIsRefused() {
    assertThatThrownBy(() -> new ThreadPipe(guest, memory(3), () -> {}, () -> {}))
        .hasMessageContaining("3 frames each way, not a power of two");
  }

  /// Numbers frames, or checks that they come in order, on a worker of its own.
  private static final class Peer implements Pump {
    private final Port port;
    private final FramePool pool = pool(64);
    private final Frame[] batch = new Frame[64];
    private final int frames;
    private int sent;
    private volatile int got;
    private volatile boolean wrong;

    Peer(Port port, int frames) {
      this.port = port;
      this.frames = frames;
    }

    @Override
    public int pump() {
      int count = port.receive(batch, batch.length);
      int expected = got;
      for (int i = 0; i < count; i++) {
        wrong |= batch[i].i32(0) != expected++;
        batch[i].release();
      }
      got = expected;
      int given = Math.min(Math.min(port.room(), pool.available()), frames - sent);
      for (int i = 0; i < given; i++) {
        batch[i] = numbered(pool, sent++);
      }
      port.send(batch, given);
      port.flush();
      return count + given;
    }

    @Override
    public boolean arm() {
      return port.arm() || (sent < frames && port.room() > 0 && pool.available() > 0);
    }

    @Override
    public long deadline() {
      return Long.MAX_VALUE;
    }
  }

  /// With no spinning every batch may have to wake the other side: a wake-up that is lost stops it.
  @ParameterizedTest
  @ValueSource(longs = {0, 20_000, Long.MAX_VALUE})
  void twoWorkersLoseNothingWhetherTheySleepOrNot(long spinNanos) {
    int frames = 200_000;
    PipePort inner = new PipePort("guest", "driver", 64);
    try (Worker one = new Worker("one", Clock.SYSTEM, new ParkWaiter(), spinNanos);
        Worker two = new Worker("two", Clock.SYSTEM, new ParkWaiter(), spinNanos)) {
      ThreadPipe pipe = new ThreadPipe(inner, memory(16), one::wake, two::wake);
      Peer driver = new Peer(inner.far(), frames);
      Peer network = new Peer(pipe.port(), frames);
      one.add(pipe);
      one.add(driver);
      two.add(network);
      one.start();
      two.start();
      await()
          .atMost(Duration.ofMinutes(2))
          .until(() -> driver.got == frames && network.got == frames);
      assertThat(driver.wrong || network.wrong).as("out of order").isFalse();
    }
  }
}
