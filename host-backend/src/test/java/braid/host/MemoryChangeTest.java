package braid.host;

import static org.assertj.core.api.Assertions.assertThat;

import braid.host.memory.GuestMemory;
import braid.port.Frame;
import braid.port.Memory;
import braid.virtio.vhostuser.FrontendMessage;
import braid.virtio.vhostuser.FrontendMessage.*;
import braid.virtio.vhostuser.IotlbEntry;
import braid.virtio.vhostuser.VhostUserReply;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A front-end changes the memory under rings that run, by every message that can: no address that
/// somebody still holds may go away, and no frame is lost for it. An innocent guest on the same
/// worker is the witness.
@Timeout(120)
@Tag("extended")
class MemoryChangeTest implements OnWorkers {
  private static final long ANY = -1L;
  private static final long PLATFORM = 1L << 33;

  private final TestNode node = TestNode.withWorkers(workers());
  private final TestGuest guest = new TestGuest();
  private final TestGuest innocent = new TestGuest();
  private TestFrontEnd witness;

  @BeforeEach
  void open() {
    VhostNetDevice device = node.loop("witness");
    node.serve(device, false);
    witness = new TestFrontEnd(node.socket(device), innocent);
    witness.likeQemu(ANY & ~PLATFORM);
  }

  @AfterEach
  void close() {
    assertThat(node.worker.failure()).isNull();
    echo(witness);
    witness.close();
    node.close();
    guest.close();
    innocent.close();
  }

  private static void echo(TestFrontEnd frontEnd) {
    byte[] sent = new byte[1000];
    new Random(3).nextBytes(sent);
    frontEnd.guest.post(8, 2048);
    frontEnd.guest.transmit(sent);
    frontEnd.kicks[1].signal();
    List<TestGuest.Received> got = new ArrayList<>();
    VhostUserSessionTest.until(
        "echo",
        () -> {
          got.addAll(frontEnd.guest.received());
          return !got.isEmpty();
        });
    assertThat(got.getLast().frame()).isEqualTo(sent);
    VhostUserSessionTest.until("completion", () -> frontEnd.guest.transmitted() > 0);
  }

  private static boolean refused(VhostUserReply reply) {
    return ((VhostUserReply.U64) reply).value() != 0;
  }

  @Test
  void aRegionWithRingsBehindAnIommuIsTakenAwayOnlyAfterTheRingsStopped() {
    VhostNetDevice device = node.loop("taker");
    node.serve(device, false);
    try (TestFrontEnd frontEnd = new TestFrontEnd(node.socket(device), guest)) {
      TranslatedSessionTest.start(frontEnd);
      TranslatedSessionTest.map(frontEnd, 0, TestGuest.BYTES, 3);
      VhostUserSessionTest.until(
          "started", () -> node.worker.call(() -> device.pair(0).link().up()));
      assertThat(refused(frontEnd.tell(new RemMemReg(frontEnd.region())))).isFalse();
      assertThat(node.worker.call(() -> device.started(0) || device.started(1))).isFalse();
      guest.post(8, 2048);
      guest.transmit(new byte[60]);
      frontEnd.kicks[1].signal();
      echo(witness);
      // It comes back, and so do the rings, from where they were.
      frontEnd.send(new AddMemReg(frontEnd.region()), guest.file.fd());
      TranslatedSessionTest.map(frontEnd, 0, TestGuest.BYTES, 3);
      VhostUserSessionTest.until("used", () -> guest.transmitted() > 0);
    }
  }

  @Test
  void withoutAnIommuSuchARegionStaysEvenIfTheFeaturesAreChangedWhileRingsRun() {
    VhostNetDevice device = node.loop("flipper");
    node.serve(device, false);
    try (TestFrontEnd frontEnd = new TestFrontEnd(node.socket(device), guest)) {
      frontEnd.likeQemu(ANY & ~PLATFORM);
      echo(frontEnd);
      assertThat(refused(frontEnd.tell(new RemMemReg(frontEnd.region())))).isTrue();
      echo(frontEnd);
      long offered = guest.accepted(frontEnd.number(new GetFeatures()));
      frontEnd.send(new SetFeatures(offered | PLATFORM));
      // From now on ring addresses are I/O virtual, and nothing is mapped.
      assertThat(node.worker.call(() -> device.started(0) || device.started(1))).isFalse();
      assertThat(refused(frontEnd.tell(new RemMemReg(frontEnd.region())))).isFalse();
      frontEnd.kicks[1].signal();
      frontEnd.kicks[0].signal();
      echo(witness);
    }
  }

  @Test
  void framesThatAreOutKeepTheirMemoryWhateverBecomesOfTheTable() {
    VhostNetDevice device = node.port("holder");
    node.serve(device, false);
    Frame[] held = new Frame[1];
    try (TestFrontEnd frontEnd = new TestFrontEnd(node.socket(device), guest)) {
      TranslatedSessionTest.start(frontEnd);
      TranslatedSessionTest.map(frontEnd, 0, TestGuest.BYTES, 3);
      byte[] sent = new byte[1400];
      new Random(5).nextBytes(sent);
      guest.transmit(sent);
      VhostUserSessionTest.until(
          "taken", () -> node.worker.call(() -> device.pair(0).receive(held, 1)) == 1);
      frontEnd.send(new RemMemReg(frontEnd.region()));
      int pieces = held[0].pieces();
      assertThat(pieces).isPositive();
      long last = held[0].pieceAddress(pieces - 1) + held[0].pieceLength(pieces - 1) - 1;
      assertThat(node.worker.call(() -> Memory.getByte(last))).isEqualTo(sent[sent.length - 1]);
    }
    VhostUserSessionTest.until("detached", () -> !node.worker.call(() -> device.started(1)));
    assertThat(node.worker.call(() -> device.space().snapshots().size())).isGreaterThan(1);
    node.worker.run(() -> held[0].release());
    // What is left is the empty table of a port without a session.
    VhostUserSessionTest.until("unmapped", () -> frames(device) == 0);
  }

  private int frames(VhostNetDevice device) {
    return node.worker.call(
        () -> device.space().snapshots().stream().mapToInt(GuestMemory::frames).sum());
  }

  /// 100 new tables (or regions added and taken away) while frames go in and out: every one
  /// arrives, in order.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aTableThatChangesUnderTrafficLosesNothing(boolean regions) {
    VhostNetDevice device = node.loop("mover");
    node.serve(device, false);
    try (TestFrontEnd frontEnd = new TestFrontEnd(node.socket(device), guest)) {
      frontEnd.likeQemu(ANY & ~PLATFORM);
      braid.virtio.vhostuser.MemoryRegion other =
          new braid.virtio.vhostuser.MemoryRegion(
              TestGuest.GUEST + TestGuest.BYTES,
              TestGuest.BYTES,
              TestGuest.USER + TestGuest.BYTES,
              0);
      NumberedFrames frames = new NumberedFrames(frontEnd, device.pair(0).counters());
      for (int i = 0; i < 100; i++) {
        frames.send();
        if (regions) {
          frontEnd.send(new AddMemReg(other), guest.file.fd());
          frontEnd.send(new RemMemReg(other));
        } else {
          frontEnd.send(new SetMemTable(List.of(frontEnd.region())), guest.file.fd());
        }
        frames.await();
      }
      frames.assertAllInOrder();
    }
  }

  /// A guest that pauses its rings for good does not keep the network's frames for good.
  @Test
  void aRingThatDoesNotComeBackIsGivenUp() {
    VhostNetDevice device = node.loop("sleeper");
    node.serve(device, false);
    try (TestFrontEnd frontEnd = new TestFrontEnd(node.socket(device), guest)) {
      TranslatedSessionTest.start(frontEnd);
      TranslatedSessionTest.map(frontEnd, 0, TestGuest.BYTES, 3);
      VhostUserSessionTest.until(
          "started", () -> node.worker.call(() -> device.pair(0).link().up()));
      frontEnd.send(
          new IotlbMsg(
              new IotlbEntry(
                  TranslatedSessionTest.IOVA, TestGuest.BYTES, 0, 0, IotlbEntry.Type.INVALIDATE)));
      assertThat(node.worker.call(() -> device.pair(0).link().up())).isTrue();
      assertThat(node.worker.call(device.pair(0)::room)).isZero();
      VhostUserSessionTest.until(
          "given up", () -> !node.worker.call(() -> device.pair(0).link().up()));
      assertThat(node.worker.call(device.pair(0)::room)).isPositive();
    }
  }

  /// Any mixture of messages that change what lies under the rings, with kicks in between. Whatever
  /// comes of it for this front-end, the node and the witness go on.
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void noMixtureOfChangesEndsTheNode(long seed) {
    System.out.println("seed " + seed);
    Random random = new Random(seed);
    VhostNetDevice device = node.loop("mixer");
    node.serve(device, false);
    for (int session = 0; session < 5; session++) {
      for (int i = 0; i < 3; i++) {
        guest.restart(i);
      }
      try (TestFrontEnd frontEnd = new TestFrontEnd(node.socket(device), guest)) {
        if (random.nextBoolean()) {
          frontEnd.likeQemu(ANY & ~PLATFORM);
        } else {
          TranslatedSessionTest.start(frontEnd);
          TranslatedSessionTest.map(frontEnd, 0, TestGuest.BYTES, 3);
        }
        guest.post(64, 2048);
        for (int i = 0; i < 60; i++) {
          guest.transmit(new byte[60 + random.nextInt(1400)]);
          frontEnd.kicks[random.nextInt(2)].signal();
          change(frontEnd, random);
          guest.transmitted();
          guest.received().forEach(each -> guest.post(1, 2048));
        }
      } catch (TestFrontEnd.Gone | braid.kernel.LinuxException _) {
        // Hung up: as good an answer as any.
      }
      echo(witness);
    }
  }

  private static void change(TestFrontEnd frontEnd, Random random) {
    int ring = random.nextInt(3);
    long offset = (long) random.nextInt(16) << 12;
    long bytes = random.nextBoolean() ? TestGuest.BYTES : 0x1000;
    FrontendMessage message =
        switch (random.nextInt(11)) {
          case 0 -> new RemMemReg(frontEnd.region());
          case 1 -> new SetFeatures(random.nextBoolean() ? 0x370008000L : 0x170008000L);
          case 2 -> new GetVringBase(ring);
          case 3 -> new SetVringEnable(ring, random.nextBoolean());
          case 4 -> new SetStatus(random.nextBoolean() ? 0 : 0xf);
          case 5, 6 -> iotlb(offset, bytes, IotlbEntry.Type.UPDATE);
          case 7 -> iotlb(offset, bytes, IotlbEntry.Type.INVALIDATE);
          case 8 ->
              new SetVringAddr(
                  ring,
                  0,
                  TestGuest.USER + TestGuest.descriptor(ring),
                  TestGuest.USER + TestGuest.used(ring),
                  TestGuest.USER + TestGuest.available(ring) + (random.nextInt(4) == 0 ? 64 : 0),
                  0);
          case 9 -> new AddMemReg(frontEnd.region());
          default -> new SetMemTable(List.of(frontEnd.region()));
        };
    boolean file = message instanceof AddMemReg || message instanceof SetMemTable;
    if (file) {
      frontEnd.tell(message, frontEnd.guest.file.fd());
    } else {
      frontEnd.tell(message);
    }
    if (random.nextInt(3) == 0) {
      frontEnd.tell(new SetVringKick(ring, true), frontEnd.kicks[ring].fd());
    }
  }

  private static IotlbMsg iotlb(long offset, long bytes, IotlbEntry.Type type) {
    long most = TestGuest.BYTES - offset;
    return new IotlbMsg(
        new IotlbEntry(
            TranslatedSessionTest.IOVA + offset,
            Math.min(bytes, most),
            TestGuest.USER + offset,
            3,
            type));
  }
}
