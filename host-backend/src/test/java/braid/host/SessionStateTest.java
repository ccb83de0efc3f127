package braid.host;

import static braid.host.TranslatedSessionTest.IOVA;
import static braid.host.VhostUserSessionTest.until;
import static org.assertj.core.api.Assertions.assertThat;

import braid.virtio.vhostuser.BackendMessage;
import braid.virtio.vhostuser.FrontendMessage.*;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// What a session keeps and what it discards when its rings stop or its device is reset: the rows
/// of the table in the documentation of `braid.host.session`.
@Timeout(60)
class SessionStateTest implements OnWorkers {
  private final TestNode node = TestNode.withWorkers(workers());
  private final TestGuest guest = new TestGuest();
  private final VhostNetDevice device = node.loop("state");

  /// The ways in which a front-end stops a device.
  enum Stop {
    GET_VRING_BASE,
    SET_STATUS,
    RESET_DEVICE;

    void apply(TestFrontEnd frontEnd) {
      switch (this) {
        case GET_VRING_BASE -> {
          frontEnd.send(new GetVringBase(0));
          frontEnd.send(new GetVringBase(1));
        }
        case SET_STATUS -> frontEnd.send(new SetStatus(0));
        case RESET_DEVICE -> frontEnd.send(new ResetDevice());
      }
    }
  }

  @AfterEach
  void close() {
    node.close();
    guest.close();
  }

  private TestFrontEnd behindIommu() {
    node.serve(device, false);
    TestFrontEnd frontEnd = new TestFrontEnd(node.socket(device), guest);
    frontEnd.send(new SetProtocolFeatures(1 << 3 | 1 << 5 | 1 << 13 | 1 << 16));
    frontEnd.needReply();
    frontEnd.send(new SetBackendReqFd(), frontEnd.channel.get(1).fd());
    frontEnd.send(new SetFeatures(guest.accepted(frontEnd.number(new GetFeatures()))));
    frontEnd.send(new SetMemTable(List.of(frontEnd.region())), guest.file.fd());
    guest.addressBase(IOVA);
    return frontEnd;
  }

  private static void startRings(TestFrontEnd frontEnd) {
    for (int i = 0; i < 2; i++) {
      frontEnd.send(new SetVringEnable(i, true));
      frontEnd.send(new SetVringNum(i, TestGuest.SIZE));
      frontEnd.address(i, IOVA);
      frontEnd.send(new SetVringKick(i, true), frontEnd.kicks[i].fd());
    }
    frontEnd.send(new SetStatus(0xf));
  }

  private boolean started(int ring) {
    return node.worker.call(() -> device.started(ring));
  }

  private long requests() {
    return node.worker.call(() -> device.pair(0).counters().shared("iotlb_misses").get());
  }

  @ParameterizedTest
  @EnumSource
  void aStoppedDeviceDiscardsItsTranslations(Stop stop) {
    try (TestFrontEnd frontEnd = behindIommu()) {
      TranslatedSessionTest.map(frontEnd, 0, TestGuest.BYTES, 3);
      startRings(frontEnd);
      assertThat(started(0) && started(1)).isTrue();

      stop.apply(frontEnd);
      startRings(frontEnd);

      assertThat(started(0) || started(1)).isFalse();
      assertThat(frontEnd.fromBackEnd()).isInstanceOf(BackendMessage.Iotlb.class);
      TranslatedSessionTest.map(frontEnd, 0, TestGuest.BYTES, 3);
      until("started again", () -> started(0) && started(1));
    }
  }

  @Test
  void translationsStayWhileAnotherRingRuns() {
    try (TestFrontEnd frontEnd = behindIommu()) {
      TranslatedSessionTest.map(frontEnd, 0, TestGuest.BYTES, 3);
      startRings(frontEnd);

      frontEnd.send(new GetVringBase(1));
      frontEnd.send(new SetVringKick(1, true), frontEnd.kicks[1].fd());

      assertThat(started(0) && started(1)).isTrue();
      assertThat(requests()).isZero();
    }
  }

  @ParameterizedTest
  @EnumSource
  void aRequestThatWasOpenAtTheStopIsMadeAgainAtTheStart(Stop stop) {
    try (TestFrontEnd frontEnd = behindIommu()) {
      startRings(frontEnd);
      stop.apply(frontEnd);
      long before = requests();

      startRings(frontEnd);

      assertThat(requests()).isGreaterThan(before);
    }
  }
}
