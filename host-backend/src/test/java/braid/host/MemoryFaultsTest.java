package braid.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import braid.host.session.VhostUserEndpoint;
import braid.kernel.MemFd;
import braid.port.Frame;
import braid.port.Memory;
import braid.virtio.Feature;
import braid.virtio.vhostuser.FrontendMessage;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// A guest whose memory goes away answers for it alone: the witness, whose memory could go away
/// too, moves frames all the while, loses none, and is never hung up.
@Timeout(120)
class MemoryFaultsTest implements OnWorkers {
  private static final long ANY = -1L & ~Feature.ACCESS_PLATFORM.mask();

  /// More than one guest may be blamed for.
  private static final int TIMES = 30;

  private final TestNode node = TestNode.withWorkers(workers());
  private final TestGuest innocent = new TestGuest();
  private final TestGuest guest = new TestGuest();
  private final AtomicLong echoes = new AtomicLong();
  private TestFrontEnd witness;
  private VhostUserEndpoint witnessServer;
  private Thread traffic;
  private volatile boolean stop;
  private volatile Throwable failure;

  @BeforeEach
  void open() {
    VhostNetDevice device = node.loop("witness");
    witnessServer = node.serve(device, false);
    witness = new TestFrontEnd(node.socket(device), innocent);
    witness.likeQemu(ANY);
    traffic = Thread.ofPlatform().start(this::exchange);
  }

  private void exchange() {
    try {
      while (!stop) {
        innocent.post(4, 2048);
        witness.kicks[0].signal();
        innocent.transmit(new byte[1000]);
        witness.kicks[1].signal();
        VhostUserSessionTest.until("echo", () -> !innocent.received().isEmpty());
        VhostUserSessionTest.until("used", () -> innocent.transmitted() > 0);
        echoes.incrementAndGet();
      }
    } catch (Throwable t) {
      failure = t;
    }
  }

  @AfterEach
  void close() throws InterruptedException {
    long seen = echoes.get();
    VhostUserSessionTest.until(
        "the witness goes on", () -> echoes.get() > seen + 5 || failure != null);
    stop = true;
    traffic.join();
    assertThat(failure).isNull();
    assertThat(VhostUserSessionTest.count(witnessServer, "sessions")).isEqualTo(1);
    assertThat(VhostUserSessionTest.count(witnessServer, "memory_lost")).isZero();
    assertThat(node.worker.failure()).isNull();
    witness.close();
    node.close();
    innocent.close();
    guest.close();
  }

  private void passes() {
    long seen = echoes.get();
    VhostUserSessionTest.until(
        "the witness goes on", () -> echoes.get() > seen + 2 || failure != null);
  }

  @Test
  void whoeverCutsItsMemoryAgainAndAgainIsEndedEachTimeAndNobodyElse() {
    VhostNetDevice device = node.loop("cutter");
    VhostUserEndpoint server = node.serve(device, false);
    for (int i = 0; i < TIMES; i++) {
      guest.restart(0);
      guest.restart(1);
      try (TestFrontEnd frontEnd = new TestFrontEnd(node.socket(device), guest)) {
        frontEnd.likeQemu(ANY);
        guest.post(16, 2048);
        guest.transmit(new byte[1400]);
        guest.file.resize(4096);
        frontEnd.kicks[1].signal();
        frontEnd.kicks[0].signal();
        assertThat(frontEnd.gone()).isTrue();
      } finally {
        guest.file.resize(TestGuest.BYTES);
      }
      passes();
    }
    assertThat(VhostUserSessionTest.count(server, "memory_lost")).isPositive();
  }

  /// The file is whole again when anybody looks.
  @Test
  void whoeverCutsItForAMomentIsFoundByTheFilesChangeTime() {
    VhostNetDevice device = node.loop("flicker");
    node.serve(device, false);
    Random random = new Random(11);
    System.out.println("seed 11");
    for (int i = 0; i < TIMES; i++) {
      guest.restart(0);
      guest.restart(1);
      try (TestFrontEnd frontEnd = new TestFrontEnd(node.socket(device), guest)) {
        frontEnd.likeQemu(ANY);
        guest.post(16, 2048);
        for (int k = 0; k < 20; k++) {
          guest.transmit(new byte[1400]);
          frontEnd.kicks[1].signal();
        }
        for (int k = 0; k < 50; k++) {
          guest.file.resize((long) random.nextInt(3) << 12);
          frontEnd.kicks[k & 1].signal();
          guest.file.resize(TestGuest.BYTES);
        }
      }
      passes();
    }
  }

  @Test
  void aRingThatBeginsInMemoryThatIsGoneEndsItsOwnSession() {
    VhostNetDevice device = node.loop("late");
    VhostUserEndpoint server = node.serve(device, false);
    for (int i = 0; i < TIMES; i++) {
      guest.restart(0);
      guest.restart(1);
      try (TestFrontEnd frontEnd = new TestFrontEnd(node.socket(device), guest)) {
        frontEnd.likeQemu(ANY);
        frontEnd.send(new FrontendMessage.GetVringBase(0));
        frontEnd.send(new FrontendMessage.GetVringBase(1));
        guest.file.resize(0);
        assertThatThrownBy(() -> frontEnd.ring(0, 0)).isInstanceOf(TestFrontEnd.Gone.class);
      } finally {
        guest.file.resize(TestGuest.BYTES);
      }
      passes();
    }
    // Counted after the socket was closed.
    VhostUserSessionTest.until(
        "counted", () -> VhostUserSessionTest.count(server, "memory_lost") == TIMES);
  }

  /// Frames of a front-end that has gone may lie in its memory for a while.
  @Test
  void aSessionDoesNotAnswerForTheMemoryOfTheOneBefore() {
    VhostNetDevice from = node.port("from");
    VhostUserEndpoint server = node.serve(from, false);
    Frame[] taken = new Frame[4];
    for (int i = 0; i < TIMES; i++) {
      guest.restart(0);
      guest.restart(1);
      try (TestFrontEnd before = new TestFrontEnd(node.socket(from), guest)) {
        before.likeQemu(ANY);
        VhostUserSessionTest.until("up", () -> node.worker.call(() -> from.pair(0).link().up()));
        for (int k = 0; k < taken.length; k++) {
          guest.transmit(new byte[1400]);
        }
        assertThat(node.worker.call(() -> from.pair(0).receive(taken, taken.length)))
            .isEqualTo(taken.length);
      }
      try (TestGuest next = new TestGuest();
          TestFrontEnd after = new TestFrontEnd(node.socket(from), next)) {
        after.likeQemu(ANY);
        guest.file.resize(0x1_0000);
        for (Frame frame : taken) {
          node.worker.submit(() -> Memory.getByte(frame.pieceAddress(frame.pieces() - 1)));
        }
        node.worker.submit(() -> Frame.release(taken, 0, taken.length));
        passes();
        after.number(new FrontendMessage.GetFeatures());
      } finally {
        guest.file.resize(TestGuest.BYTES);
      }
    }
    assertThat(VhostUserSessionTest.count(server, "memory_lost")).isZero();
  }

  /// What B's worker turn stumbles over while it copies a frame of A into B is A's.
  @Test
  void whoGetsAFrameIsNotBlamedForTheMemoryItCameFrom() {
    VhostNetDevice from = node.port("from");
    VhostNetDevice to = node.port("to");
    node.serve(from, false);
    VhostUserEndpoint toServer = node.serve(to, false);
    Frame[] taken = new Frame[4];
    try (TestGuest receiver = new TestGuest();
        TestFrontEnd receiving = new TestFrontEnd(node.socket(to), receiver)) {
      receiving.likeQemu(ANY);
      for (int i = 0; i < TIMES; i++) {
        guest.restart(0);
        guest.restart(1);
        try (TestFrontEnd frontEnd = new TestFrontEnd(node.socket(from), guest)) {
          frontEnd.likeQemu(ANY);
          VhostUserSessionTest.until("up", () -> node.worker.call(() -> from.pair(0).link().up()));
          for (int k = 0; k < taken.length; k++) {
            guest.transmit(new byte[1400]);
          }
          int count = node.worker.call(() -> from.pair(0).receive(taken, taken.length));
          assertThat(count).isEqualTo(taken.length);
          receiver.post(16, 2048);
          guest.file.resize(0x1_0000);
          node.worker.submit(() -> to.pair(0).send(taken, count));
          assertThat(frontEnd.gone()).isTrue();
        } finally {
          guest.file.resize(TestGuest.BYTES);
        }
        receiver.received();
        passes();
      }
      assertThat(VhostUserSessionTest.count(toServer, "sessions")).isEqualTo(1);
    }
  }

  /// Its own memory is sealed, as QEMU's is: only the log can go away.
  @Test
  void whoeverCutsItsDirtyLogIsEndedAndNobodyElse() {
    VhostNetDevice device = node.loop("logger");
    VhostUserEndpoint server = node.serve(device, false);
    for (int i = 0; i < TIMES; i++) {
      try (TestGuest sealed = new TestGuest(MemFd.create("sealed", TestGuest.BYTES), false);
          MemFd log = MemFd.createUnsealed("log", 64 << 10);
          TestFrontEnd frontEnd = new TestFrontEnd(node.socket(device), sealed)) {
        frontEnd.likeUserModeLinux(ANY);
        frontEnd.send(new FrontendMessage.SetProtocolFeatures(1 << 1 | 1 << 3 | 1 << 5 | 1 << 9));
        frontEnd.send(new FrontendMessage.SetLogBase(64 << 10, 0), log.fd());
        log.resize(0);
        sealed.command(3, 0);
        frontEnd.kicks[2].signal();
        assertThat(frontEnd.gone()).isTrue();
      }
      passes();
    }
    assertThat(VhostUserSessionTest.count(server, "memory_lost")).isPositive();
  }
}
