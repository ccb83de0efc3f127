package braid.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import braid.host.session.VhostUserEndpoint;
import braid.kernel.uring.IoUring;
import braid.port.Clock;
import braid.port.Memory;
import braid.port.Worker;
import braid.port.pipe.Echo;
import braid.port.pipe.ThreadPipe;
import braid.virtio.Feature;
import braid.virtio.vhostuser.FrontendMessage.GetFeatures;
import braid.virtio.vhostuser.FrontendMessage.GetQueueNum;
import braid.virtio.vhostuser.FrontendMessage.GetVringBase;
import braid.virtio.vhostuser.FrontendMessage.SetVringAddr;
import braid.virtio.vhostuser.FrontendMessage.SetVringEnable;
import braid.virtio.vhostuser.FrontendMessage.SetVringKick;
import braid.virtio.vhostuser.FrontendMessage.SetVringNum;
import java.lang.foreign.Arena;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A device gets as many pairs of queues as its front-end sets up.
@Timeout(60)
@ParameterizedClass
@ValueSource(booleans = {false, true})
class AutomaticPairsTest {
  private static final long ANY = ~Feature.ACCESS_PLATFORM.mask();
  private static final int BUDGET = 70;

  private final TestNode node = new TestNode();
  private final Worker other =
      new Worker("other", Clock.SYSTEM, IoUring.withFallback(64), 0).start();
  private final TestGuest guest = new TestGuest();
  private final Semaphore budget = new Semaphore(BUDGET);
  private final VhostNetDevice device = node.port("vm");
  private final SpreadDevice whole = new SpreadDevice(device, node.worker);
  private final VhostUserEndpoint server;

  AutomaticPairsTest(boolean piped) {
    Worker far = piped ? other : node.worker;
    Echo echo = new Echo(whole.growingPort(far, this::pipe, () -> budget));
    far.run(() -> far.add(echo));
    var settings =
        new VhostUserEndpoint.Settings(
            "vm", node.socket(device), false, NetDevice.of(TestNode.MAC, 1500).withOffloads());
    server = new VhostUserEndpoint(settings, whole, Clock.SYSTEM, () -> true);
    server.automaticPairs(true);
    server.start();
  }

  private ThreadPipe pipe(int pair) {
    return new ThreadPipe(
        device.pair(pair),
        Arena.ofAuto().allocate(ThreadPipe.bytesFor(2)),
        node.worker::wake,
        other::wake);
  }

  @AfterEach
  void close() {
    server.close();
    whole.close();
    other.close();
    node.close();
    guest.close();
  }

  private TestFrontEnd qemu() {
    TestFrontEnd frontEnd = new TestFrontEnd(node.socket(device), guest);
    frontEnd.likeQemu(ANY);
    return frontEnd;
  }

  /// Starts a ring under this number in the memory of the guest's ring 0 or 1.
  private static void start(TestFrontEnd frontEnd, int number, int size) {
    int ring = number % 2;
    long at = TestGuest.USER;
    frontEnd.send(new SetVringNum(number, size));
    frontEnd.send(
        new SetVringAddr(
            number,
            0,
            at + TestGuest.descriptor(ring),
            at + TestGuest.used(ring),
            at + TestGuest.available(ring),
            0));
    frontEnd.send(new SetVringKick(number, true), frontEnd.kicks[ring].fd());
  }

  private void assertEchoed(TestFrontEnd frontEnd) {
    guest.post(1, 2048);
    frontEnd.kicks[0].signal();
    guest.transmit(new byte[60]);
    frontEnd.kicks[1].signal();
    VhostUserSessionTest.until("the frame is back", () -> guest.received().size() == 1);
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 33, 64})
  void theLastPairDiscardsWhileItIsDisabledAndThenCarriesFrames(int pairs) {
    try (TestFrontEnd frontEnd = qemu()) {
      assertThat(Feature.MQ.in(frontEnd.number(new GetFeatures()))).isTrue();
      assertThat(frontEnd.number(new GetQueueNum())).isEqualTo(128);
      assertThat(device.pairs()).isEqualTo(1);
      for (int ring = 0; ring < 2; ring++) {
        frontEnd.send(new GetVringBase(ring));
        start(frontEnd, 2 * pairs - 2 + ring, TestGuest.SIZE);
      }
      guest.transmit(new byte[60]);
      frontEnd.kicks[1].signal();
      VhostUserSessionTest.until("it is discarded", () -> guest.transmitted() == 1);

      frontEnd.send(new SetVringEnable(2 * pairs - 2, true));
      frontEnd.send(new SetVringEnable(2 * pairs - 1, true));
      assertEchoed(frontEnd);
      assertThat(device.pairs()).isEqualTo(pairs);
    }
  }

  @Test
  void aFrontEndWithOurControlQueueGetsOnePairAlsoAfterALargerMachine() {
    whole.grow(4);
    try (TestFrontEnd frontEnd = new TestFrontEnd(node.socket(device), guest)) {
      frontEnd.likeUserModeLinux(ANY);
      assertThat(frontEnd.number(new GetFeatures()))
          .isEqualTo(NetDevice.of(1, 1500).withOffloads().features());
      assertEchoed(frontEnd);
      int ack = guest.command(3, 0);
      frontEnd.kicks[2].signal();
      VhostUserSessionTest.until("the command is done", () -> guest.queue(2).poll() == 1);
      assertThat(Memory.getByte(guest.at(ack))).isZero();
    }
  }

  @ParameterizedTest
  @CsvSource({"true, 128", "false, 3"})
  void aRingBeyondTheLimitEndsTheSession(boolean automatic, int ring) {
    server.automaticPairs(automatic);
    try (TestFrontEnd frontEnd = qemu()) {
      assertThatThrownBy(() -> frontEnd.send(new SetVringNum(ring, 256)))
          .isInstanceOf(TestFrontEnd.Gone.class);
    }
    assertThat(device.pairs()).isEqualTo(1);
  }

  @Test
  void theRingsOfOneGuestAreLimitedTogether() {
    try (TestFrontEnd frontEnd = qemu()) {
      for (int pair = 1; pair <= 16; pair++) {
        start(frontEnd, 2 * pair, 32_768);
      }
      assertThatThrownBy(() -> start(frontEnd, 34, 32_768)).isInstanceOf(TestFrontEnd.Gone.class);
    }
  }

  @Test
  void withoutBudgetOnePairStillWorksAndClosingReturnsTheRest() {
    budget.acquireUninterruptibly(BUDGET - 2);
    try (TestFrontEnd frontEnd = qemu()) {
      assertThatThrownBy(() -> frontEnd.send(new SetVringNum(6, 256)))
          .isInstanceOf(TestFrontEnd.Gone.class);
    }
    try (TestFrontEnd frontEnd = qemu()) {
      assertEchoed(frontEnd);
    }
    server.close();
    whole.close();
    assertThat(budget.availablePermits()).isEqualTo(2);
  }
}
