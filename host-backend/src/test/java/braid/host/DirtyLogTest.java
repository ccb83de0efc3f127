package braid.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import braid.host.memory.DirtyLog;
import braid.host.memory.GuestMemory;
import braid.host.memory.Region;
import braid.kernel.Mapping;
import braid.kernel.MemFd;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.Memory;
import braid.virtio.Feature;
import braid.virtio.ring.RingFormat;
import braid.virtio.vhostuser.FrontendMessage.*;
import braid.virtio.vhostuser.FrontendMessage.AddMemReg;
import braid.virtio.vhostuser.FrontendMessage.GetVringBase;
import braid.virtio.vhostuser.MemoryRegion;
import braid.virtio.vhostuser.VhostUserReply;
import java.lang.foreign.Arena;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A front-end that moves its guest has to learn of each page that the device writes, while frames
/// go on.
@Timeout(60)
class DirtyLogTest {
  private static final int PAGE = 4096;
  private static final int FIRST = (int) (TestGuest.GUEST / PAGE);
  private static final int PAGES = (int) (TestGuest.BYTES / PAGE);
  private static final int LOG_BYTES = 64 << 10;
  private static final int ROUNDS = 200;

  private final TestNode node = new TestNode();
  private final VhostNetDevice device = node.port("mover");
  private final MemFd log = MemFd.createUnsealed("log", LOG_BYTES);
  private final Mapping bits = log.map();
  private TestGuest guest;

  @AfterEach
  void close() {
    assertThat(node.worker.failure()).isNull();
    node.close();
    guest.close();
    bits.close();
    log.close();
  }

  private TestFrontEnd start(RingFormat format) {
    guest = new TestGuest(format);
    node.serve(device, false);
    TestFrontEnd frontEnd = new TestFrontEnd(node.socket(device), guest);
    frontEnd.likeQemu(~Feature.ACCESS_PLATFORM.mask() & ~Feature.LOG_ALL.mask());
    return frontEnd;
  }

  /// As QEMU does it: the rings run all the time.
  private void log(TestFrontEnd frontEnd, boolean on) {
    long features = guest.accepted(frontEnd.number(new GetFeatures()));
    long without = features & ~Feature.ACCESS_PLATFORM.mask() & ~Feature.LOG_ALL.mask();
    frontEnd.send(new SetFeatures(on ? without | Feature.LOG_ALL.mask() : without));
    assertThat(node.worker.call(() -> device.started(0) && device.started(1))).isTrue();
  }

  /// What was noted since the last call.
  private BitSet noted() {
    BitSet noted = new BitSet(PAGES);
    for (int i = 0; i < PAGES; i++) {
      int page = FIRST + i;
      noted.set(i, (Memory.getByte(bits.address() + page / 8) >> (page % 8) & 1) != 0);
    }
    bits.segment().fill((byte) 0);
    return noted;
  }

  private byte[] memory() {
    byte[] all = new byte[(int) TestGuest.BYTES];
    Memory.read(guest.at(0), all, 0, all.length);
    return all;
  }

  private static BitSet changed(byte[] before, byte[] after) {
    BitSet changed = new BitSet(PAGES);
    for (int i = 0; i < PAGES; i++) {
      int from = i * PAGE;
      changed.set(i, !Arrays.equals(before, from, from + PAGE, after, from, from + PAGE));
    }
    return changed;
  }

  @ParameterizedTest
  @EnumSource
  void eachPageThatTheDeviceWritesIsNoted(RingFormat format) {
    long seed = System.nanoTime();
    Random random = new Random(seed);
    FramePool pool =
        new FramePool(Arena.ofAuto().allocate(FramePool.bytesFor(8, 9000), 64), 9000, 0);
    try (TestFrontEnd frontEnd = start(format)) {
      frontEnd.send(new SetLogBase(LOG_BYTES, 0), log.fd());
      log(frontEnd, true);
      Frame[] batch = new Frame[8];
      for (int round = 0; round < ROUNDS; round++) {
        guest.post(24, random.nextInt(100, 4000));
        guest.transmit(new byte[random.nextInt(60, 3000)]);
        byte[] before = memory();
        int count = random.nextInt(1, batch.length);
        for (int i = 0; i < count; i++) {
          byte[] bytes = new byte[random.nextInt(60, i == 0 ? 2000 : 200)];
          random.nextBytes(bytes);
          batch[i] = pool.take();
          batch[i].write(bytes);
        }
        node.worker.run(() -> {
          device.pair(0).send(batch, count);
          int sent = device.pair(0).receive(batch, batch.length);
          Frame.release(batch, 0, sent);
          device.pair(0).flush();
        });
        BitSet changed = changed(before, memory());
        BitSet noted = noted();
        BitSet missed = (BitSet) changed.clone();
        missed.andNot(noted);
        assertThat(missed.stream()).as("missed pages in round %d, seed %d", round, seed).isEmpty();
        noted.andNot(changed);
        assertThat(noted.stream())
            .as("pages that did not change and are neither a ring's nor offered, seed %d", seed)
            .allMatch(page -> page < TestGuest.BUFFERS / PAGE + TestGuest.SIZE);
        guest.received();
        guest.transmitted();
      }
      log(frontEnd, false);
      noted();
      guest.post(1, 2000);
      batch[0] = pool.take();
      batch[0].write(new byte[100]);
      node.worker.run(() -> {
        device.pair(0).send(batch, 1);
        device.pair(0).flush();
      });
      assertThat(noted().isEmpty()).as("after the log was switched off").isTrue();
    }
    assertThat(pool.balanced()).isTrue();
  }

  /// A region may lie beyond 2^63.
  @Test
  void theLogReachesTheHighestPageOfTheMemory() throws Exception {
    guest = new TestGuest(RingFormat.SPLIT);
    Region low = Region.map(new Region.Place(0, PAGE, 0, 0), guest.file.fd());
    Region high = Region.map(new Region.Place(Long.MIN_VALUE, PAGE, PAGE, 0), guest.file.fd());
    GuestMemory memory = GuestMemory.of(List.of(low, high));
    assertThat(DirtyLog.bytesFor(memory)).isEqualTo((1L << 48) + 8);
    memory.regions().forEach(Region::unuse);
  }

  @Test
  void aLogThatShrinksDoesNotEndTheWorker() {
    guest = new TestGuest(RingFormat.SPLIT);
    VhostNetDevice loop = node.loop("loop");
    node.serve(loop, false);
    try (TestFrontEnd frontEnd = new TestFrontEnd(node.socket(loop), guest)) {
      frontEnd.likeQemu(~Feature.ACCESS_PLATFORM.mask() & ~Feature.LOG_ALL.mask());
      frontEnd.send(new SetLogBase(LOG_BYTES, 0), log.fd());
      long features = guest.accepted(frontEnd.number(new GetFeatures()));
      frontEnd.send(new SetFeatures(features & ~Feature.ACCESS_PLATFORM.mask()));
      log.resize(0);
      for (int i = 0; i < 20; i++) {
        guest.post(1, 2048);
        guest.transmit(new byte[100]);
        frontEnd.kicks[1].signal();
      }
      assertThat(frontEnd.gone()).isTrue();
    }
  }

  @Test
  void aLogThatCannotHoldAllPagesIsRefusedAndTheGuestStays() {
    try (TestFrontEnd frontEnd = start(RingFormat.SPLIT)) {
      long needed = (FIRST + PAGES + 63) / 64 * 8;
      long[][] wrong = {{needed - 8, 0}, {needed + 4, 0}, {needed, 8}, {LOG_BYTES, PAGE}, {-8, 0}};
      for (long[] each : wrong) {
        assertThat(frontEnd.tell(new SetLogBase(each[0], each[1]), log.fd()))
            .as(Arrays.toString(each))
            .isNotEqualTo(VhostUserReply.ack(true));
      }
      assertThat(frontEnd.tell(new SetLogBase(needed, PAGE), log.fd()))
          .isEqualTo(VhostUserReply.ack(true));
      assertThat(frontEnd.number(new GetQueueNum())).isEqualTo(2);

      frontEnd.tell(new SetLogBase(needed - 8, 0), log.fd());
      long features = guest.accepted(frontEnd.number(new GetFeatures()));
      long logged = features & ~Feature.ACCESS_PLATFORM.mask();
      assertThatThrownBy(() -> frontEnd.tell(new SetFeatures(logged)))
          .as("moving without a log")
          .isInstanceOf(TestFrontEnd.Gone.class);
    }
  }

  /// All guests share the addresses of one process.
  @Test
  void ofAHugeLogOnlyWhatAnyGuestCanNeedIsMapped() throws Exception {
    try (TestFrontEnd frontEnd = start(RingFormat.SPLIT);
        MemFd huge = MemFd.createUnsealed("huge-log", 1L << 44)) {
      assertThat(frontEnd.tell(new SetLogBase(1L << 44, 0), huge.fd()))
          .isEqualTo(VhostUserReply.ack(true));
      assertThat(Files.readAllLines(Path.of("/proc/self/maps")))
          .filteredOn(line -> line.contains("huge-log"))
          .map(line -> line.split("[- ]", 3))
          .map(range -> Long.parseLong(range[1], 16) - Long.parseLong(range[0], 16))
          .containsExactly(1L << 37);
    }
  }

  /// QEMU's `migrate`, `migrate_cancel`, `device_add pc-dimm`, and `migrate` again.
  @Test
  void memoryMayGrowAfterACancelledMigration() {
    try (TestFrontEnd frontEnd = start(RingFormat.SPLIT);
        MemFd dimm = MemFd.create("dimm", PAGE);
        MemFd longer = MemFd.create("log", 1 << 20)) {
      frontEnd.send(new SetLogBase(LOG_BYTES, 0), log.fd());
      log(frontEnd, true);
      AddMemReg high = new AddMemReg(new MemoryRegion(4L << 30, PAGE, 0x1000, 0));
      assertThat(frontEnd.tell(high, dimm.fd()))
          .as("while pages are logged")
          .isNotEqualTo(VhostUserReply.ack(true));
      log(frontEnd, false);
      frontEnd.send(high, dimm.fd());
      frontEnd.send(new SetLogBase(1 << 20, 0), longer.fd());
      log(frontEnd, true);
    }
  }

  /// QEMU starts a device during a migration with features, memory, rings, and then the log.
  @Test
  void aStoppedDeviceTakesMoreMemoryBeforeItsNewLog() {
    try (TestFrontEnd frontEnd = start(RingFormat.SPLIT);
        MemFd dimm = MemFd.create("dimm", PAGE)) {
      frontEnd.send(new SetLogBase(LOG_BYTES, 0), log.fd());
      log(frontEnd, true);
      frontEnd.send(new GetVringBase(0));
      frontEnd.send(new GetVringBase(1));
      assertThat(
              frontEnd.tell(new AddMemReg(new MemoryRegion(4L << 30, PAGE, 0x1000, 0)), dimm.fd()))
          .isEqualTo(VhostUserReply.ack(true));
    }
  }
}
