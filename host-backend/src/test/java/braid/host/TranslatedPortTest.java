package braid.host;

import static org.assertj.core.api.Assertions.assertThat;

import braid.host.memory.Iotlb;
import braid.kernel.EventFd;
import braid.kernel.uring.IoUring;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.Memory;
import braid.port.time.SimClock;
import braid.virtio.Feature;
import java.lang.foreign.Arena;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A guest behind an IOMMU, in virtual time: what the port asks for, when, and that nothing is lost
/// for it. The front-end never sends a translation by itself.
class TranslatedPortTest {
  private static final long MILLI = 1_000_000;
  private static final long SECOND = 1000 * MILLI;
  private static final int RX = 0;
  private static final int TX = 1;

  /// Where [TestGuest] has its buffers: receive buffers of a page each, then what it transmits.
  private static final int RECEIVE_BUFFERS = TestGuest.BUFFERS;

  private static final int TRANSMIT_BUFFERS = TestGuest.BUFFERS + 0x40_0000;

  private final SimClock clock = new SimClock(0);
  private final IoUring ring = IoUring.withFallback(64);
  private final VhostNetDevice device = new VhostNetDevice("guest", clock, ring);
  private final TestIommu iommu = new TestIommu(7);
  private final TestGuest guest = iommu.guest;
  private final EventFd kick = EventFd.create();
  private final FramePool pool =
      new FramePool(Arena.ofAuto().allocate(FramePool.bytesFor(256, 70_000), 64), 70_000, 0);
  private final Frame[] batch = new Frame[64];

  @BeforeEach
  void open() throws Exception {
    ring.start();
    device.attach(iommu);
    device.translated(true);
    device.memory(iommu.memory());
    device.enable(RX, true);
    device.enable(TX, true);
  }

  @AfterEach
  void close() {
    device.detach();
    ring.close();
    iommu.close();
    kick.close();
    assertThat(pool.balanced()).isTrue();
  }

  private boolean start(int index) throws Exception {
    long features = TestGuest.FEATURES | Feature.ACCESS_PLATFORM.mask();
    return device.start(
        index, new QueueSetup(TestIommu.place(index), features, 0, kick.fd(), null));
  }

  private void connect() throws Exception {
    assertThat(start(RX)).isFalse();
    assertThat(start(TX)).isFalse();
    iommu.answer(device);
    assertThat(start(RX)).isTrue();
    assertThat(start(TX)).isTrue();
    assertThat(device.pair(0).link().up()).isTrue();
    iommu.asked = 0;
  }

  /// One turn of a worker that moves nothing.
  private int turn() {
    device.pair(0).room();
    int count = device.pair(0).receive(batch, 64);
    device.pair(0).flush();
    return count;
  }

  /// Turns and answers until the port asks for nothing more.
  ///
  /// @return frames taken from the guest, released
  private int exchange() throws Exception {
    int taken = 0;
    int count;
    do {
      count = turn();
      for (int i = 0; i < count; i++) {
        batch[i].release();
      }
      taken += count;
    } while (iommu.answer(device) + count > 0);
    turn();
    return taken;
  }

  /// Lets time pass as a worker does that sleeps until it is wanted.
  ///
  /// @return how often it woke up
  private int sleep(long nanos) {
    long end = clock.nanos() + nanos;
    int turns = 0;
    while (clock.nanos() < end) {
      turn();
      long next = device.pair(0).arm() ? clock.nanos() : device.pair(0).deadline();
      device.pair(0).room();
      assertThat(next).as("the worker may sleep").isGreaterThan(clock.nanos());
      clock.advance(Math.min(next, end) - clock.nanos());
      turns++;
    }
    return turns;
  }

  private void give(byte[] bytes) {
    Frame frame = pool.take();
    frame.write(bytes);
    batch[0] = frame;
    device.pair(0).send(batch, 1);
    device.pair(0).flush();
  }

  private static byte[] frame(int bytes, long seed) {
    byte[] frame = new byte[bytes];
    new Random(seed).nextBytes(frame);
    return frame;
  }

  private long counter(String name) {
    return device.pair(0).counters().all().stream()
        .filter(each -> each.name().equals(name))
        .findFirst()
        .orElseThrow()
        .get();
  }

  private void invalidateAll() throws Exception {
    device.invalidate(0, -1);
  }

  @Test
  void allPagesOfARingAreAskedForAtOnce() throws Exception {
    assertThat(start(RX)).isFalse();
    assertThat(iommu.questions).hasSize(3);
    iommu.answer(device);
    assertThat(start(RX)).isTrue();
  }

  @Test
  void allPagesOfAChainAndOfThoseBehindItAreAskedForAtOnce() throws Exception {
    connect();
    for (int i = 0; i < 10; i++) {
      guest.transmit(new byte[12], frame(9000, i), 12, 5000);
    }
    // 9,012 bytes each, in three pieces on three or four pages of its own.
    int trips = 0;
    int done = 0;
    while (done < 10) {
      int count = turn();
      for (int i = 0; i < count; i++) {
        assertThat(batch[i].toBytes()).isEqualTo(frame(9000, done++));
        batch[i].release();
      }
      trips += iommu.answer(device) > 0 ? 1 : 0;
      assertThat(trips).as("questions and answers").isLessThanOrEqualTo(3);
    }
    assertThat(done).isEqualTo(10);
    device.pair(0).flush();
    assertThat(guest.transmitted()).isEqualTo(10);
  }

  @Test
  void aFrameWaitsForItsBufferAndThoseBehindItFindTheirs() throws Exception {
    connect();
    guest.post(120, 2048);
    int trips = 0;
    for (int i = 0; i < 120; i++) {
      give(frame(1000, i));
      if (iommu.answer(device) > 0) {
        trips++;
        assertThat(device.pair(0).room()).isPositive();
        device.pair(0).flush();
      }
    }
    List<TestGuest.Received> got = guest.received();
    assertThat(got).hasSize(120);
    for (int i = 0; i < 120; i++) {
      assertThat(got.get(i).frame()).isEqualTo(frame(1000, i));
    }
    // 8, 16, 32 and 64 buffers.
    assertThat(trips).isEqualTo(4);
    assertThat(iommu.asked).isEqualTo(120);
  }

  /// The front-end need not send anything unasked.
  @Test
  void afterAnInvalidationOfEverythingTheRingsAreAskedForAndGoOnWhereTheyWere() throws Exception {
    connect();
    guest.post(64, 2048);
    exchange();
    int sent = 0;
    List<byte[]> got = new ArrayList<>();
    List<Frame> out = new ArrayList<>();
    for (int round = 0; round < 50; round++) {
      for (int i = 0; i < 5; i++) {
        guest.transmit(frame(200, sent++));
      }
      turn();
      iommu.answer(device);
      int count = turn();
      for (int i = 0; i < count; i++) {
        out.add(batch[i]);
      }
      // Some frames are out, some wait on the ring, one waits for its buffer.
      give(frame(300, round));
      invalidateAll();
      give(frame(301, round));
      assertThat(device.pair(0).link().up()).isTrue();
      assertThat(iommu.questions).hasSizeGreaterThanOrEqualTo(6);
      while (out.size() > 2) {
        got.add(out.getFirst().toBytes());
        out.removeFirst().release();
      }
      iommu.answer(device);
      for (int i = 0; i < 4 && (device.pair(0).room() == 0 || !iommu.questions.isEmpty()); i++) {
        iommu.answer(device);
      }
      device.pair(0).flush();
      List<TestGuest.Received> in = guest.received();
      assertThat(in).hasSize(2);
      assertThat(in.get(0).frame()).isEqualTo(frame(300, round));
      assertThat(in.get(1).frame()).isEqualTo(frame(301, round));
      guest.post(2, 2048);
    }
    turn();
    iommu.answer(device);
    int last = turn();
    for (int i = 0; i < last; i++) {
      out.add(batch[i]);
    }
    out.forEach(each -> {
      got.add(each.toBytes());
      each.release();
    });
    device.pair(0).flush();
    // Each once, in order, and each given back.
    assertThat(got).hasSize(sent);
    for (int i = 0; i < sent; i++) {
      assertThat(got.get(i)).isEqualTo(frame(200, i));
    }
    assertThat(guest.transmitted()).isEqualTo(sent);
  }

  @Test
  void nothingOfARangeIsTouchedAfterItWasTakenBack() throws Exception {
    connect();
    byte[] sent = frame(1400, 3);
    guest.transmit(sent);
    turn();
    iommu.answer(device);
    assertThat(turn()).isEqualTo(1);
    Frame out = batch[0];
    guest.post(4, 2048);
    invalidateAll();
    byte[] before = new byte[(int) TestGuest.BYTES];
    // The pages are in other use now.
    for (int at = 0; at < TestGuest.BYTES; at += 8) {
      Memory.putLong(guest.at(at), 0x5a5a_5a5a_5a5a_5a5aL);
    }
    Arrays.fill(before, (byte) 0x5a);
    assertThat(out.toBytes()).isEqualTo(sent);
    out.release();
    give(frame(100, 4));
    turn();
    device.pair(0).arm();
    device.stop(TX);
    byte[] after = new byte[before.length];
    Memory.read(guest.at(0), after, 0, after.length);
    assertThat(Arrays.equals(before, after)).isTrue();
  }

  @Test
  void anInvalidationOfOneRingPageStopsThatRingAlone() throws Exception {
    connect();
    for (int offset :
        new int[] {TestGuest.descriptor(TX), TestGuest.available(TX), TestGuest.used(TX)}) {
      long page = TestIommu.IOVA + offset;
      device.invalidate(page, page + 4095);
      assertThat(device.started(RX)).isTrue();
      assertThat(device.started(TX)).isFalse();
      assertThat(iommu.questions).hasSize(1);
      assertThat(iommu.questions.getFirst().page()).isEqualTo(offset / 4096);
      iommu.answer(device);
      assertThat(device.started(TX)).isTrue();
    }
    // The last byte of it is enough, and the first one behind it is not.
    long end = TestIommu.IOVA + TestGuest.used(TX) + 6 + 8L * TestGuest.SIZE;
    device.invalidate(end, end + 10);
    assertThat(device.started(TX)).isTrue();
    device.invalidate(end - 1, end - 1);
    assertThat(device.started(TX)).isFalse();
  }

  /// Two questions a second at the end, not thousands.
  @Test
  void aPageWithoutThePermissionIsAskedForLessAndLessOften() throws Exception {
    connect();
    guest.transmit(frame(60, 1));
    iommu.allowed[TRANSMIT_BUFFERS / 4096] = Iotlb.WRITE;
    for (long waited = 0; waited < 10 * SECOND; waited += MILLI / 2) {
      turn();
      iommu.answer(device);
      assertThat(device.pair(0).arm()).isFalse();
      clock.advance(MILLI / 2);
    }
    assertThat(iommu.asked).isBetween(10, 25);
    assertThat(counter("iotlb_refused")).isEqualTo(iommu.asked);
    assertThat(counter("iotlb_misses")).isEqualTo(iommu.asked + 6);
    // It is mapped as it should be, by an invalidation and an answer: at once.
    iommu.allowed[TRANSMIT_BUFFERS / 4096] = Iotlb.READ;
    device.invalidate(TestIommu.IOVA + TRANSMIT_BUFFERS, TestIommu.IOVA + TRANSMIT_BUFFERS + 4095);
    assertThat(exchange()).isEqualTo(1);
  }

  @Test
  void questionsWithoutAnAnswerNeitherKeepTheWorkerNorTheFrontEndBusy() throws Exception {
    connect();
    for (int i = 0; i < 200; i++) {
      guest.transmit(frame(60, i));
    }
    guest.post(200, 2048);
    give(frame(60, 1));
    assertThat(sleep(10 * SECOND)).isLessThan(60);
    assertThat(iommu.asked).isLessThan(300);
    assertThat(counter("tx_drop_no_buffer")).isEqualTo(1);
    // And then there is one.
    iommu.questions.clear();
    sleep(2 * SECOND);
    assertThat(iommu.questions).isNotEmpty();
    assertThat(exchange()).isEqualTo(200);
  }

  @Test
  void aFrameForTheGuestWaitsASecondForItsTranslationAndTheWorkerSleeps() throws Exception {
    connect();
    guest.post(1, 2048);
    give(frame(60, 1));
    assertThat(sleep(ReceivePath.MISSED_NANOS - 1)).isLessThan(20);
    assertThat(counter("tx_drop_no_buffer")).isZero();
    iommu.answer(device);
    device.pair(0).room();
    device.pair(0).flush();
    assertThat(guest.received()).hasSize(1);
  }

  /// The guest could not take its first frame before, and so could give no buffer back.
  @Test
  void whatWaitedForATranslationIsNotDroppedForWantOfABuffer() throws Exception {
    connect();
    guest.post(1, 2048);
    give(frame(60, 1));
    give(frame(60, 2));
    sleep(3 * ReceivePath.HELD_NANOS);
    iommu.answer(device);
    device.pair(0).room();
    device.pair(0).flush();
    assertThat(guest.received()).hasSize(1);
    sleep(ReceivePath.HELD_NANOS / 2);
    guest.post(1, 2048);
    exchange();
    assertThat(guest.received()).hasSize(1);
    assertThat(counter("tx_drop_no_buffer")).isZero();
  }

  @Test
  void ringsThatNobodyTellsAreAskedForAgainAndTheWorkerSleeps() throws Exception {
    connect();
    invalidateAll();
    iommu.questions.clear();
    assertThat(sleep(10 * SECOND)).isLessThan(40);
    assertThat(device.pair(0).link().up()).isFalse();
    assertThat(iommu.asked).isBetween(12, 120);
    iommu.answer(device);
    assertThat(device.pair(0).link().up()).isTrue();
    guest.transmit(frame(60, 1));
    assertThat(exchange()).isEqualTo(1);
  }

  @Test
  void aFrameThatWaitsWhenItsQueueIsDisabledDoesNotKeepTheWorkerAwake() throws Exception {
    connect();
    give(frame(60, 1));
    device.enable(RX, false);
    sleep(SECOND);
    assertThat(counter("tx_drop_link_down")).isEqualTo(1);
  }

  @Test
  void theControlQueueWaitsForItsTranslationsToo() throws Exception {
    connect();
    device.enable(2, true);
    start(2);
    iommu.answer(device);
    assertThat(start(2)).isTrue();
    int answer = guest.command(3, 0);
    device.enable(2, true);
    assertThat(Memory.getByte(guest.at(answer))).isEqualTo((byte) 0x55);
    assertThat(sleep(SECOND)).isLessThan(20);
    iommu.answer(device);
    assertThat(Memory.getByte(guest.at(answer))).isZero();
  }

  /// 5,000 buffers on pages of their own, of which 4,096 are remembered.
  @Test
  void aFullTableForgetsAndAsksAgain() throws Exception {
    connect();
    for (int i = 0; i < 5000; i++) {
      device.update(0x1_0000_0000L + i * 8192L, 4096, TestGuest.USER, 3);
    }
    int taken = 0;
    for (int i = 0; i < 40; i++) {
      guest.transmit(frame(9000, i));
      taken += exchange();
      assertThat(guest.transmitted()).isEqualTo(1);
      invalidateAll();
      for (int k = 0; k < 5000; k++) {
        device.update(0x1_0000_0000L + k * 8192L, 4096, TestGuest.USER, 3);
      }
    }
    assertThat(taken).isEqualTo(40);
  }
}
