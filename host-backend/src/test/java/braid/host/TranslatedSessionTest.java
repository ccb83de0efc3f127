package braid.host;

import static org.assertj.core.api.Assertions.assertThat;

import braid.virtio.vhostuser.BackendMessage;
import braid.virtio.vhostuser.FrontendMessage.*;
import braid.virtio.vhostuser.IotlbEntry;
import braid.virtio.vhostuser.VhostUserReply;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A guest behind an IOMMU: addresses are I/O virtual, and nothing is lost for a miss.
@Timeout(60)
class TranslatedSessionTest implements OnWorkers {
  static final long IOVA = 0xabc0_0000L;

  private final TestNode node = TestNode.withWorkers(workers());
  private final TestGuest guest = new TestGuest();

  @AfterEach
  void close() {
    node.close();
    guest.close();
  }

  static void start(TestFrontEnd frontEnd) {
    frontEnd.number(new GetFeatures());
    frontEnd.send(new SetProtocolFeatures(1 << 3 | 1 << 5 | 1 << 15));
    frontEnd.needReply();
    frontEnd.send(new SetBackendReqFd(), frontEnd.channel.get(1).fd());
    long offered = frontEnd.guest.accepted(frontEnd.number(new GetFeatures()));
    assertThat(offered & 1L << 33).isNotZero();
    frontEnd.send(new SetFeatures(offered));
    frontEnd.send(new SetMemTable(List.of(frontEnd.region())), frontEnd.guest.file.fd());
    frontEnd.guest.addressBase(IOVA);
    for (int i = 0; i < 2; i++) {
      frontEnd.send(new SetVringEnable(i, true));
      frontEnd.send(new SetVringNum(i, TestGuest.SIZE));
      frontEnd.send(new SetVringBase(i, 0));
      frontEnd.address(i, IOVA);
      frontEnd.send(new SetVringKick(i, true), frontEnd.kicks[i].fd());
      frontEnd.send(new SetVringCall(i, true), frontEnd.calls[i].fd());
    }
  }

  static void map(TestFrontEnd frontEnd, long offset, long bytes, int permissions) {
    frontEnd.send(
        new IotlbMsg(
            new IotlbEntry(
                IOVA + offset,
                bytes,
                TestGuest.USER + offset,
                permissions,
                IotlbEntry.Type.UPDATE)));
  }

  private static IotlbEntry miss(TestFrontEnd frontEnd) {
    BackendMessage message = frontEnd.fromBackEnd();
    assertThat(message).isInstanceOf(BackendMessage.Iotlb.class);
    IotlbEntry entry = ((BackendMessage.Iotlb) message).entry();
    assertThat(entry.type()).isEqualTo(IotlbEntry.Type.MISS);
    return entry;
  }

  @Test
  void missesAreAskedForAndHoldTheirChains() {
    VhostNetDevice device = node.loop("iommu");
    node.serve(device, false, 9000);
    try (TestFrontEnd frontEnd = new TestFrontEnd(node.socket(device), guest)) {
      start(frontEnd);
      // The rings' own addresses are missing first.
      assertThat(miss(frontEnd).iova()).isEqualTo(IOVA + TestGuest.descriptor(0));
      assertThat(node.worker.call(() -> device.pair(0).link().up())).isFalse();
      map(frontEnd, 0, 0x1_0000, 3);
      VhostUserSessionTest.until(
          "started", () -> node.worker.call(() -> device.pair(0).link().up()));

      byte[] sent = new byte[9000];
      new Random(1).nextBytes(sent);
      guest.post(8, 2048);
      guest.transmit(new byte[12], sent, 12, 4096);
      frontEnd.kicks[1].signal();
      List<TestGuest.Received> got = new ArrayList<>();
      int asked = 0;
      // Answer each miss with one page and with no more than was asked for.
      while (got.isEmpty() && asked < 40) {
        IotlbEntry miss = miss(frontEnd);
        if (miss.iova() < IOVA + 0x1_0000) {
          continue;
        }
        asked++;
        map(frontEnd, (miss.iova() - IOVA) & -4096, 4096, miss.permissions());
        long pages = asked;
        if (pages >= 8) {
          java.util.concurrent.locks.LockSupport.parkNanos(20_000_000);
        }
        got.addAll(guest.received());
      }
      assertThat(got.get(0).frame()).isEqualTo(sent);
      VhostUserSessionTest.until("used", () -> guest.transmitted() > 0);
      assertThat(asked).isBetween(5, 12);
    }
  }

  @Test
  void afterAnInvalidationTheDeviceAsksAgain() {
    VhostNetDevice device = node.loop("iommu");
    node.serve(device, false);
    try (TestFrontEnd frontEnd = new TestFrontEnd(node.socket(device), guest)) {
      start(frontEnd);
      map(frontEnd, 0, TestGuest.BYTES, 3);
      guest.post(2, 2048);
      guest.transmit(new byte[60]);
      frontEnd.kicks[1].signal();
      VhostUserSessionTest.until("used", () -> guest.transmitted() > 0);
      miss(frontEnd);
      VhostUserReply reply =
          frontEnd.send(
              new IotlbMsg(
                  new IotlbEntry(IOVA, TestGuest.BYTES, 0, 0, IotlbEntry.Type.INVALIDATE)));
      assertThat(((VhostUserReply.U64) reply).value()).isZero();
      // The whole range had the rings too.
      assertThat(node.worker.call(() -> device.started(0) || device.started(1))).isFalse();
      map(frontEnd, 0, TestGuest.BYTES, 3);
      guest.transmit(new byte[60]);
      frontEnd.kicks[1].signal();
      VhostUserSessionTest.until("used again", () -> guest.transmitted() > 0);
    }
  }

  /// As QEMU does it for Linux's lazy mode: everything is taken back every few frames, nothing is
  /// told unasked, and pages lie anywhere.
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void aFrontEndThatOnlyAnswersAndTakesEverythingBackAgainAndAgainLosesNothing(long seed)
      throws Exception {
    System.out.println("seed " + seed);
    Random random = new Random(seed);
    VhostNetDevice device = node.loop("lazy");
    node.serve(device, false);
    Queue<Long> misses = new ConcurrentLinkedQueue<>();
    try (TestIommu iommu = new TestIommu(seed);
        TestFrontEnd frontEnd = new TestFrontEnd(node.socket(device), iommu.guest)) {
      Thread reader = Thread.ofPlatform().daemon().start(() -> read(frontEnd, misses));
      start(frontEnd);
      iommu.guest.post(128, 2048);
      int sent = 0;
      int back = 0;
      int used = 0;
      int nextInvalidation = 10;
      long end = System.nanoTime() + 40_000_000_000L;
      while (back < 1000 && System.nanoTime() < end) {
        if (sent < 1000 && sent - used < 30) {
          byte[] frame = new byte[60 + random.nextInt(1400)];
          frame[20] = (byte) sent;
          frame[21] = (byte) (sent >> 8);
          sent++;
          iommu.guest.transmit(frame);
          frontEnd.kicks[1].signal();
        }
        for (Long miss = misses.poll(); miss != null; miss = misses.poll()) {
          iommu.tell(
              (iova, bytes, user, permissions) ->
                  frontEnd.send(
                      new IotlbMsg(
                          new IotlbEntry(iova, bytes, user, permissions, IotlbEntry.Type.UPDATE))),
              (int) ((miss - IOVA) / 4096));
        }
        if (back >= nextInvalidation) {
          nextInvalidation = back + 1 + random.nextInt(20);
          frontEnd.send(new IotlbMsg(new IotlbEntry(0, 0, 0, 0, IotlbEntry.Type.INVALIDATE)));
        }
        used += iommu.guest.transmitted();
        for (TestGuest.Received each : iommu.guest.received()) {
          assertThat((each.frame()[20] & 0xff) | (each.frame()[21] & 0xff) << 8)
              .as(device.pair(0).counters()::toString)
              .isEqualTo(back);
          back++;
          iommu.guest.post(1, 2048);
          frontEnd.kicks[0].signal();
        }
      }
      assertThat(back).isEqualTo(1000);
      assertThat(used).isGreaterThan(900);
      frontEnd.channel.get(0).shutdown();
      reader.join();
    }
  }

  private static void read(TestFrontEnd frontEnd, Queue<Long> misses) {
    try {
      while (true) {
        misses.add(miss(frontEnd).iova());
      }
    } catch (TestFrontEnd.Gone | braid.kernel.LinuxException _) {
      // The test is over.
    }
  }
}
