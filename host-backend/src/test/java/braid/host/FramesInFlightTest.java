package braid.host;

import static org.assertj.core.api.Assertions.assertThat;

import braid.host.session.VhostUserEndpoint;
import braid.port.Frame;
import braid.port.Memory;
import braid.virtio.Feature;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// A guest takes its memory away while frames of it are in other hands: it costs those frames, and
/// nobody else anything.
@Timeout(120)
class FramesInFlightTest {
  private static final long ANY = -1L & ~Feature.ACCESS_PLATFORM.mask();

  /// More than is copied out of a guest, so that the rest lies in its memory.
  private static final int LONG = 1400;

  private static final int KEPT = 0x1_0000;

  private final TestNode node = new TestNode();
  private final TestGuest cutter = new TestGuest();
  private final TestGuest sender = new TestGuest();
  private final TestGuest receiver = new TestGuest();

  @AfterEach
  void close() {
    assertThat(node.worker.failure()).isNull();
    node.close();
    cutter.close();
    sender.close();
    receiver.close();
  }

  private TestFrontEnd connect(VhostNetDevice device, TestGuest guest) {
    guest.restart(0);
    guest.restart(1);
    TestFrontEnd frontEnd = new TestFrontEnd(node.socket(device), guest);
    frontEnd.likeQemu(ANY);
    VhostUserSessionTest.until("up", () -> node.worker.call(() -> device.pair(0).link().up()));
    return frontEnd;
  }

  private static long open() {
    try (Stream<Path> all = Files.list(Path.of("/proc/self/fd"))) {
      return all.count();
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  private static byte[] frame(int number) {
    byte[] bytes = new byte[LONG];
    java.util.Arrays.fill(bytes, (byte) number);
    return bytes;
  }

  private Frame[] take(VhostNetDevice from, int count) {
    Frame[] taken = new Frame[count];
    assertThat(node.worker.call(() -> from.pair(0).receive(taken, count))).isEqualTo(count);
    return taken;
  }

  /// Every second frame of a batch is the cutter's.
  @Test
  void framesOfOthersInTheSameBatchArriveAndItsReceiverIsNotBlamed() {
    VhostNetDevice cut = node.port("cut");
    VhostNetDevice sent = node.port("sent");
    VhostNetDevice to = node.port("to");
    VhostUserEndpoint cutServer = node.serve(cut, false);
    VhostUserEndpoint sentServer = node.serve(sent, false);
    VhostUserEndpoint toServer = node.serve(to, false);
    try (TestFrontEnd sending = connect(sent, sender);
        TestFrontEnd receiving = connect(to, receiver)) {
      for (int round = 0; round < 30; round++) {
        try (TestFrontEnd frontEnd = connect(cut, cutter)) {
          int each = 4;
          for (int i = 0; i < each; i++) {
            cutter.transmit(frame(100));
            sender.transmit(frame(i));
          }
          Frame[] bad = take(cut, each);
          Frame[] good = take(sent, each);
          Frame[] batch = new Frame[2 * each];
          for (int i = 0; i < each; i++) {
            batch[2 * i] = bad[i];
            batch[2 * i + 1] = good[i];
          }
          receiver.post(2 * each, 2048);
          cutter.file.resize(KEPT);
          node.worker.submit(() -> {
            to.pair(0).send(batch, batch.length);
            to.pair(0).flush();
            sent.pair(0).flush();
          });
          assertThat(frontEnd.gone()).isTrue();
          List<TestGuest.Received> got = new ArrayList<>();
          VhostUserSessionTest.until(
              "frames of the other guest",
              () -> {
                got.addAll(receiver.received());
                return got.size() >= each;
              });
          assertThat(got).hasSize(each);
          for (int i = 0; i < each; i++) {
            assertThat(got.get(i).frame()).isEqualTo(frame(i));
          }
          VhostUserSessionTest.until("used", () -> sender.transmitted() > 0);
          assertThat(node.worker.call(() -> sent.pair(0).out().outstanding())).isZero();
        } finally {
          cutter.file.resize(TestGuest.BYTES);
        }
      }
      assertThat(VhostUserSessionTest.count(sentServer, "sessions")).isEqualTo(1);
      assertThat(VhostUserSessionTest.count(toServer, "sessions")).isEqualTo(1);
      assertThat(VhostUserSessionTest.count(sentServer, "memory_lost")).isZero();
      assertThat(VhostUserSessionTest.count(toServer, "memory_lost")).isZero();
    }
    assertThat(VhostUserSessionTest.count(cutServer, "memory_lost")).isEqualTo(30);
  }

  @Test
  void whoeverReleasesAFrameHearsNothingOfItsMakersRing() {
    VhostNetDevice cut = node.port("cut");
    node.serve(cut, false);
    for (int round = 0; round < 30; round++) {
      try (TestFrontEnd frontEnd = connect(cut, cutter)) {
        for (int i = 0; i < 4; i++) {
          cutter.transmit(frame(i));
        }
        Frame[] taken = take(cut, 4);
        cutter.file.resize(0);
        // As a port would that has more to do than this.
        assertThat(
                node.worker.call(() -> {
                  for (Frame each : taken) {
                    each.release();
                    Memory.settle();
                  }
                  return true;
                }))
            .isTrue();
        node.worker.submit(() -> cut.pair(0).receive(taken, 1));
        assertThat(frontEnd.gone()).isTrue();
      } finally {
        cutter.file.resize(TestGuest.BYTES);
      }
    }
    assertThat(node.worker.call(() -> cut.space().snapshots().size())).isEqualTo(1);
  }

  /// The first of two frames that are taken together is whole, the second one's memory is gone.
  @Test
  void aFrameThatWasTakenBeforeTheFaultComesBackToo() {
    VhostNetDevice cut = node.port("cut");
    node.serve(cut, false);
    for (int round = 0; round < 5; round++) {
      cutter.restart(0);
      cutter.restart(1);
      try (TestFrontEnd frontEnd = connect(cut, cutter)) {
        long first = cutter.transmit(frame(0));
        cutter.transmit(frame(1));
        cutter.file.resize((first + 4096) & -4096);
        node.worker.submit(() -> cut.pair(0).receive(new Frame[4], 4));
        assertThat(frontEnd.gone()).isTrue();
      } finally {
        cutter.file.resize(TestGuest.BYTES);
      }
    }
    VhostUserSessionTest.until(
        "nothing points into its memory",
        () -> node.worker.call(() -> cut.space().snapshots().size() == 1));
  }

  /// Nothing pumps this port, so that only the end of the session accesses the memory.
  @Test
  void aSessionEndsWholeWithItsRingsGoneAndLeavesNoDescriptor() {
    VhostNetDevice cut = node.port("cut");
    node.serve(cut, false);
    connect(cut, cutter).close();
    VhostUserSessionTest.until("ended", () -> !node.worker.call(() -> cut.pair(0).link().up()));
    long before = open();
    for (int round = 0; round < 30; round++) {
      try (TestFrontEnd frontEnd = connect(cut, cutter)) {
        cutter.transmit(frame(1));
        Frame[] taken = take(cut, 1);
        node.worker.submit(taken[0]::release);
        cutter.file.resize(0);
      }
      VhostUserSessionTest.until("ended", () -> !node.worker.call(() -> cut.pair(0).link().up()));
      cutter.file.resize(TestGuest.BYTES);
      for (int queue = 0; queue < 3; queue++) {
        int index = queue;
        assertThat(node.worker.call(() -> cut.started(index))).isFalse();
      }
    }
    // Threads of the first session may have been about to close theirs.
    VhostUserSessionTest.until("no descriptor more than " + before, () -> open() <= before);
  }
}
