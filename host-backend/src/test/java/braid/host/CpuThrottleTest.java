package braid.host;

import static braid.host.RawGuest.BUFFERS;
import static braid.host.RawGuest.INDIRECT;
import static braid.host.RawGuest.NEXT;
import static braid.host.RawGuest.TABLES;
import static braid.host.RawGuest.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import braid.kernel.EventFd;
import braid.kernel.uring.IoUring;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.Memory;
import braid.port.time.SimClock;
import braid.virtio.Feature;
import java.lang.foreign.Arena;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Legal chains that cost the worker far more than their frames: what one of them takes is bounded,
/// and the guest has the time afterwards, not the others.
class CpuThrottleTest {
  private static final long FEATURES = TestGuest.FEATURES & ~Feature.ACCESS_PLATFORM.mask();
  private static final int RX = 0;
  private static final int TX = 1;
  private static final int SIZE = 32_768;
  private static final int HEADER = Frame.HEADER_BYTES;
  private static final int PAGE = 4096;
  private static final long REST = 100_000_000;

  private final SimClock clock = new SimClock(0);
  private final IoUring ring = IoUring.withFallback(64);
  private final VhostNetDevice device = new VhostNetDevice("guest", clock, ring);
  private final EventFd kick = EventFd.create();
  private final RawGuest guest = new RawGuest(SIZE, 64 << 20);
  private final Frame[] batch = new Frame[64];
  private final FramePool frames =
      new FramePool(Arena.ofAuto().allocate(FramePool.bytesFor(4, 70_000), 64), 70_000, 0);

  @BeforeEach
  void start() throws Exception {
    ring.start();
    device.attach(PortListener.NOBODY);
    device.memory(guest.memory());
    for (int i = 0; i < 2; i++) {
      device.start(i, new QueueSetup(guest.place(i), FEATURES, 0, kick.fd(), null));
      device.enable(i, true);
    }
  }

  @AfterEach
  void stop() {
    device.detach();
    ring.close();
    guest.close();
    kick.close();
    assertThat(frames.balanced()).isTrue();
  }

  /// An indirect table of `count` descriptors that have no bytes, but for the last one.
  private void table(int count, int bytes, int flags) {
    for (int i = 0; i < count; i++) {
      boolean last = i == count - 1;
      guest.entry(TABLES, i, BUFFERS, last ? bytes : 0, flags | (last ? 0 : NEXT), i + 1);
    }
  }

  private void offer(int index, int count, int entries) {
    for (int i = 0; i < count; i++) {
      guest.offer(index, guest.descriptor(index, TABLES, 16L * entries, INDIRECT, false));
    }
  }

  private void give(int bytes) {
    batch[0] = frames.take();
    batch[0].write(new byte[bytes]);
    device.pair(0).send(batch, 1);
    device.pair(0).flush();
  }

  private int receive() {
    int count = device.pair(0).receive(batch, 64);
    for (int i = 0; i < count; i++) {
      batch[i].release();
    }
    device.pair(0).flush();
    return count;
  }

  /// One table behind 32,768 buffers: a frame of 1,500 bytes once made the worker read four million
  /// descriptors, for 86 ms.
  @Test
  void buffersThatTakeLongToReadCostTheFrameAndAreGivenBack() {
    table(SIZE, 12, WRITE);
    offer(RX, SIZE / 2, SIZE);
    give(1500);
    assertThat(count("tx_drop_buffer_too_small")).isEqualTo(1);
    assertThat(guest.returned(RX)).as("buffers looked at").isBetween(1, 2);
    assertThat(device.pair(0).room()).as("the queue rests").isZero();
    assertThat(device.pair(0).arm()).isFalse();
    assertThat(device.pair(0).deadline()).isBetween(clock.nanos() + 1, clock.nanos() + REST);
    clock.advance(REST);
    assertThat(device.pair(0).room()).isPositive();
  }

  @Test
  void aFrameIsNotScatteredOverThousandsOfPages() {
    for (int i = 0; i < 2000; i++) {
      long at = BUFFERS + (long) i * PAGE;
      guest.entry(TABLES, i, at, i == 0 ? HEADER : 1, WRITE | (i < 1999 ? NEXT : 0), i + 1);
    }
    offer(RX, 1, 2000);
    give(1500);
    assertThat(count("tx_drop_buffer_too_small")).isEqualTo(1);
    assertThat(guest.take(RX)).isZero();
  }

  /// 32,760 pages that were not there yet once took more than a second.
  @Test
  void aFrameIsNotGatheredFromThousandsOfPages() {
    for (int i = 0; i < 2000; i++) {
      guest.entry(TABLES, i, BUFFERS + (long) i * PAGE, 2, i < 1999 ? NEXT : 0, i + 1);
    }
    offer(TX, 1, 2000);
    assertThat(receive()).isZero();
    assertThat(count("rx_drop_too_many_pieces")).isEqualTo(1);
    assertThat(guest.take(TX)).isZero();
  }

  @Test
  void aGuestThatOffersLongChainsWithoutEndHasAFifthOfTheTime() {
    table(SIZE, 200, 0);
    offer(TX, 64, SIZE);
    for (int i = 1; i <= 3; i++) {
      assertThat(receive()).as("one at a time").isEqualTo(1);
      assertThat(receive()).as("then it rests").isZero();
      assertThat(device.pair(0).arm()).as("and keeps nobody awake").isFalse();
      assertThat(device.pair(0).deadline() - clock.nanos())
          .isEqualTo(4L * SIZE * CpuThrottle.DESCRIPTOR);
      clock.advance(device.pair(0).deadline() - clock.nanos());
      assertThat(guest.returned(TX)).isEqualTo(i);
    }
  }

  /// A clock that runs on during a turn can end the rest between these two calls.
  @Test
  void aRestThatEndsAfterArmingStillWakesTheWorker() {
    table(SIZE, 200, 0);
    offer(TX, 2, SIZE);
    assertThat(receive()).isEqualTo(1);
    assertThat(device.pair(0).arm()).isFalse();
    clock.advance(REST);
    assertThat(device.pair(0).deadline()).isLessThanOrEqualTo(clock.nanos());
    assertThat(receive()).isEqualTo(1);
  }

  @Test
  void aReceiveQueueIsDueUntilItsRestWasSeenToEnd() {
    table(SIZE, 12, WRITE);
    offer(RX, SIZE / 2, SIZE);
    give(1500);
    assertThat(device.pair(0).room()).isZero();
    assertThat(device.pair(0).arm()).isFalse();
    clock.advance(REST);
    assertThat(device.pair(0).deadline()).isLessThanOrEqualTo(clock.nanos());
    device.enable(RX, false);
    assertThat(device.pair(0).deadline()).isEqualTo(Long.MAX_VALUE);
    device.enable(RX, true);
    assertThat(device.pair(0).arm()).isFalse();
    assertThat(device.pair(0).deadline()).isEqualTo(Long.MAX_VALUE);
  }

  /// 64 of them were read in one turn, for 35 ms.
  @Test
  void whatADisabledQueueOffersIsThrownAwayNoFaster() {
    device.enable(TX, false);
    table(SIZE, 200, 0);
    offer(TX, 64, SIZE);
    assertThat(receive()).isZero();
    assertThat(guest.returned(TX)).isEqualTo(1);
    assertThat(device.pair(0).arm()).isFalse();
    clock.advance(REST);
    assertThat(receive()).isZero();
    assertThat(guest.returned(TX)).isEqualTo(2);
  }

  private void tso(int slot, int segment) {
    long at = BUFFERS + slot * 0x1_0000L;
    byte[] frame = OffloadTest.tcp(false, 0, 0, 60_000, 0x10, 1);
    guest.put(at + HEADER, frame);
    Memory.putLong(guest.at(at), braid.virtio.net.NetHeader.first(1, 1, 54, segment, 34));
    Memory.putInt(guest.at(at + 8), 16);
    guest.offer(TX, guest.chain(TX, at, HEADER + frame.length, PAGE, 0));
  }

  /// The kernel cuts what goes to a TAP, on our thread: 60,000 segments took 90 ms.
  @Test
  void segmentsOfAByteCostTheirFrameAndSmallOnesTheirTime() {
    tso(0, 1);
    tso(1, 7);
    assertThat(receive()).isZero();
    assertThat(count("rx_drop_bad_virtio_header")).isEqualTo(2);
    for (int i = 2; i < 6; i++) {
      tso(i, 8);
    }
    assertThat(receive()).isEqualTo(1);
    assertThat(receive()).isZero();
    clock.advance(REST);
    assertThat(receive()).isEqualTo(1);
  }

  @Test
  void ordinaryTrafficNeverRests() {
    for (int round = 0; round < 10; round++) {
      for (int i = 0; i < 64; i++) {
        tso(i, 1448);
      }
      assertThat(receive()).isEqualTo(64);
    }
    for (int i = 0; i < 200; i++) {
      guest.offer(RX, guest.descriptor(RX, BUFFERS + i * 2048L, 1536, WRITE, false));
    }
    for (int i = 0; i < 4; i++) {
      give(60_000);
      assertThat(device.pair(0).room()).isPositive();
    }
  }

  private long count(String name) {
    return VhostUserSessionTest.count(device, name);
  }
}
