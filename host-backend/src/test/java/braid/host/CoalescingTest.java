package braid.host;

import static org.assertj.core.api.Assertions.assertThat;

import braid.host.memory.GuestMemory;
import braid.host.memory.Region;
import braid.kernel.EventFd;
import braid.kernel.uring.IoUring;
import braid.port.Ethernet;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.Memory;
import braid.port.time.SimClock;
import braid.virtio.Feature;
import braid.virtio.Features;
import java.lang.foreign.Arena;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// When a guest is called, in virtual time.
class CoalescingTest {
  /// Without EVENT_IDX this guest wants every call.
  private static final long FEATURES =
      TestGuest.FEATURES & ~Features.of(Feature.ACCESS_PLATFORM, Feature.EVENT_IDX);

  private static final long MICRO = 1_000;

  /// 4 frames or 100 microseconds.
  private static final String SETTING = "0400000064000000";

  private final SimClock clock = new SimClock(0);
  private final IoUring ring = IoUring.withFallback(64);
  private final VhostNetDevice device = new VhostNetDevice("guest", clock, ring);
  private final TestGuest guest = new TestGuest();
  private final EventFd[] calls = {EventFd.create(), EventFd.create(), EventFd.create()};
  private final FramePool pool =
      new FramePool(Arena.ofAuto().allocate(FramePool.bytesFor(8, 128), 64), 128, 0);
  private final Frame[] batch = new Frame[8];

  @BeforeEach
  void open() throws Exception {
    ring.start();
    device.attach(PortListener.NOBODY);
    device.newDriver(TestNode.MAC);
    Region.Place whole = new Region.Place(TestGuest.GUEST, TestGuest.BYTES, TestGuest.USER, 0);
    device.memory(GuestMemory.of(List.of(Region.map(whole, guest.file.fd()))));
    for (int i = 0; i < 3; i++) {
      device.start(i, new QueueSetup(guest.place(i), FEATURES, 0, null, calls[i].fd()));
      device.enable(i, true);
    }
    guest.post(TestGuest.SIZE, 2048);
    // The first call comes in any case.
    move(0);
    move(1);
    assertThat(called(0) && called(1)).isTrue();
  }

  @AfterEach
  void close() {
    device.detach();
    ring.close();
    guest.close();
    for (EventFd call : calls) {
      call.close();
    }
  }

  /// A frame goes through a queue: to the guest through 0, from it through 1.
  private void move(int queue) {
    if (queue == 0) {
      send(pool, 60);
      return;
    }
    guest.transmit(new byte[60]);
    assertThat(device.pair(0).receive(batch, 8)).isEqualTo(1);
    batch[0].release();
    device.pair(0).flush();
  }

  private int used(int queue) {
    return queue == 0 ? guest.received().size() : guest.transmitted();
  }

  private boolean called(int queue) {
    ring.poll();
    return calls[queue].drain() > 0;
  }

  private void set(int queue, String setting) {
    assertThat(command("060" + (1 - queue) + setting, 0)).isEqualTo("00");
  }

  /// The answer to a command: its acknowledgement, and what it asks for.
  private String command(String hex, int result) {
    int at = guest.command(HexFormat.of().parseHex(hex), 1 + result);
    device.pair(0).receive(batch, 0);
    device.pair(0).flush();
    assertThat(guest.queue(2).poll()).isEqualTo(1);
    byte[] answer = new byte[guest.queue(2).usedWritten()];
    Memory.read(guest.at(at), answer, 0, answer.length);
    return HexFormat.of().formatHex(answer);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void aCallWaitsForEnoughFramesOrLongEnough(int queue) {
    assertThat(used(queue)).isEqualTo(1);
    set(queue, SETTING);
    assertThat(device.pair(0).deadline() - clock.nanos()).isGreaterThan(90 * MICRO);
    for (int round = 0; round < 3; round++) {
      for (int i = 0; i < 3; i++) {
        move(queue);
        assertThat(used(queue)).as("is shown at once").isEqualTo(1);
        assertThat(called(queue)).isFalse();
      }
      move(queue);
      assertThat(called(queue)).as("four frames").isTrue();

      clock.advance(7_000 * MICRO);
      move(queue);
      clock.advance(99 * MICRO);
      device.pair(0).flush();
      assertThat(called(queue)).isFalse();
      assertThat(device.pair(0).deadline()).isLessThanOrEqualTo(clock.nanos() + MICRO);
      clock.advance(MICRO);
      device.pair(0).flush();
      assertThat(called(queue)).as("100 microseconds after the frame").isTrue();
      assertThat(used(queue)).isEqualTo(2);
      device.pair(0).flush();
      assertThat(called(queue)).as("once").isFalse();
    }
    move(1 - queue);
    assertThat(called(1 - queue)).as("the other queue does not wait").isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"0000000064000000", "0400000000000000", "0000000000000000"})
  void withOneOfTheTwoZeroNothingWaits(String setting) {
    set(0, SETTING);
    move(0);
    assertThat(called(0)).isFalse();
    set(0, setting);
    assertThat(called(0)).as("what waited is due now").isTrue();
    move(0);
    assertThat(called(0)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void oneQueueCanWaitAloneAndIsAskedHowLong(int queue) {
    String number = "0" + queue + "000000";
    assertThat(command("0602" + number + SETTING, 0)).isEqualTo("00");
    move(queue);
    assertThat(called(queue)).isFalse();
    move(1 - queue);
    assertThat(called(1 - queue)).isTrue();
    assertThat(command("0603" + number, 8)).isEqualTo("00" + SETTING);
    assertThat(command("06030" + (1 - queue) + "000000", 8)).isEqualTo("00" + "00".repeat(8));
    // What was set last counts, whichever command it was.
    set(queue, "ffffffff00000080");
    assertThat(command("0603" + number, 8)).isEqualTo("00ffffffff00000080");
    device.enable(queue, false);
    assertThat(command("0603" + number, 8)).as("of a queue that is not enabled").isEqualTo("01");
  }

  @Test
  void aLongerTimeCountsFromTheFrameThatWaits() {
    set(0, SETTING);
    move(0);
    clock.advance(90 * MICRO);
    set(0, "04000000c8000000");
    clock.advance(109 * MICRO);
    device.pair(0).flush();
    assertThat(called(0)).isFalse();
    clock.advance(MICRO);
    device.pair(0).flush();
    assertThat(called(0)).as("200 microseconds after the frame").isTrue();
  }

  @Test
  void framesThatTheGuestDoesNotGetDoNotCount() {
    set(0, SETTING);
    assertThat(command("000000", 0)).isEqualTo("00");
    for (int i = 0; i < 8; i++) {
      batch[0] = pool.take();
      Ethernet.write(batch[0], 60, TestNode.MAC + 1, 0x02_00_00_00_00_99L, Ethernet.TYPE_IPV4);
      device.pair(0).send(batch, 1);
    }
    move(0);
    assertThat(called(0)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void aDriverThatWantsNoCallAtAllIsCalledBeforeItsRingIsFull(int queue) {
    set(queue, "ffffffffffffffff");
    for (int i = 1; i < TestGuest.SIZE / 2; i++) {
      move(queue);
      assertThat(called(queue)).isFalse();
    }
    move(queue);
    assertThat(called(queue)).isTrue();
  }

  @Test
  void aFrameThatWaitsForBuffersCalls() {
    set(0, "ffffffffffffffff");
    FramePool large =
        new FramePool(Arena.ofAuto().allocate(FramePool.bytesFor(1, 9000), 64), 9000, 0);
    // Five buffers each; one of them all is gone already.
    for (int i = 0; i < (TestGuest.SIZE - 1) / 5; i++) {
      send(large, 8900);
      assertThat(called(0)).isFalse();
    }
    send(large, 8900);
    assertThat(device.pair(0).room()).isZero();
    assertThat(called(0)).isTrue();
  }

  private void send(FramePool from, int bytes) {
    batch[0] = from.take();
    Ethernet.write(batch[0], bytes, TestNode.MAC, 0x02_00_00_00_00_99L, Ethernet.TYPE_IPV4);
    device.pair(0).send(batch, 1);
    device.pair(0).flush();
  }

  @Test
  void whatWaitsIsNotLostWhenTheQueueStops() {
    set(0, SETTING);
    move(0);
    assertThat(called(0)).isFalse();
    device.stop(0);
    assertThat(called(0)).isTrue();
  }

  @Test
  void aResetEndsIt() {
    set(0, SETTING);
    device.newDriver(TestNode.MAC);
    move(0);
    assertThat(called(0)).isTrue();
  }
}
