package braid.host;

import static braid.host.TranslatedSessionTest.IOVA;
import static braid.host.VhostUserSessionTest.until;
import static org.assertj.core.api.Assertions.assertThat;

import braid.host.session.VhostUserEndpoint;
import braid.virtio.net.NetConfig;
import braid.virtio.vhostuser.BackendMessage;
import braid.virtio.vhostuser.FrontendMessage.*;
import braid.virtio.vhostuser.ProtocolFeature;
import braid.virtio.vhostuser.VhostUserReply;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// What a session keeps and what it discards when its rings stop, its device is reset or its
/// front-end connects again: the table in the documentation of `braid.host.session`.
@Timeout(60)
class SessionStateTest implements OnWorkers {
  private static final long PROTOCOL =
      ProtocolFeature.of(
          ProtocolFeature.REPLY_ACK,
          ProtocolFeature.BACKEND_REQ,
          ProtocolFeature.CONFIG,
          ProtocolFeature.NET_MTU,
          ProtocolFeature.RESET_DEVICE,
          ProtocolFeature.STATUS);

  private final TestNode node = TestNode.withWorkers(workers());
  private final TestGuest guest = new TestGuest();
  private final VhostNetDevice device = node.loop("state");
  private final VhostUserEndpoint endpoint = node.serve(device, false);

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
    TestFrontEnd frontEnd = new TestFrontEnd(node.socket(device), guest);
    frontEnd.send(new SetProtocolFeatures(PROTOCOL));
    frontEnd.needReply();
    frontEnd.send(new SetBackendReqFd(), frontEnd.channel.get(1).fd());
    frontEnd.send(new SetFeatures(guest.accepted(frontEnd.number(new GetFeatures()))));
    frontEnd.send(new SetMemTable(List.of(frontEnd.region())), guest.file.fd());
    guest.addressBase(IOVA);
    return frontEnd;
  }

  static void startRings(TestFrontEnd frontEnd) {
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

  @Test
  void translationsStayWhileAnotherRingWaitsForItsOwn() {
    try (TestFrontEnd frontEnd = behindIommu()) {
      TranslatedSessionTest.map(frontEnd, 0, TestGuest.descriptor(1), 3);
      startRings(frontEnd);
      assertThat(started(1)).isFalse();

      frontEnd.send(new GetVringBase(0));
      frontEnd.send(new SetVringKick(0, true), frontEnd.kicks[0].fd());

      assertThat(started(0)).isTrue();
    }
  }

  /// A front-end may set the status to 0 before it asks for the positions.
  @ParameterizedTest
  @CsvSource({"GET_VRING_BASE, 1, 15", "SET_STATUS, 1, 0", "RESET_DEVICE, 0, 0"})
  void positionAndStatusFollowTheKindOfStopAndTheMtuStays(Stop stop, int position, int status) {
    try (TestFrontEnd frontEnd = behindIommu()) {
      transmitOneFrame(frontEnd);

      stop.apply(frontEnd);

      assertThat(position(frontEnd)).isEqualTo(position);
      assertThat(frontEnd.number(new GetStatus())).isEqualTo(status);
      assertThat(mtu(frontEnd)).isEqualTo(1280);
    }
  }

  @Test
  void theNextConnectionInheritsNothing() {
    try (TestFrontEnd frontEnd = behindIommu()) {
      transmitOneFrame(frontEnd);
      endpoint.announce();
    }

    try (TestFrontEnd frontEnd = behindIommu()) {
      assertThat(frontEnd.number(new GetStatus())).isZero();
      assertThat(mtu(frontEnd)).isEqualTo(1500);
      assertThat(announcing(frontEnd)).isFalse();
      startRings(frontEnd);
      assertThat(started(0) || started(1)).isFalse();
      assertThat(position(frontEnd)).isZero();
    }
  }

  @ParameterizedTest
  @CsvSource({"GET_VRING_BASE, true", "SET_STATUS, false", "RESET_DEVICE, false"})
  void aRequestToAnnounceEndsWithAReset(Stop stop, boolean stays) {
    try (TestFrontEnd frontEnd = behindIommu()) {
      endpoint.announce();

      stop.apply(frontEnd);

      assertThat(announcing(frontEnd)).isEqualTo(stays);
    }
  }

  @Test
  void withoutStatusMessagesARequestToAnnounceEndsWithTheNextDriversFeatures() {
    try (TestFrontEnd frontEnd = behindIommu()) {
      frontEnd.send(new SetProtocolFeatures(PROTOCOL & ~ProtocolFeature.STATUS.mask()));
      endpoint.announce();
      assertThat(announcing(frontEnd)).isTrue();

      frontEnd.send(new SetFeatures(guest.accepted(frontEnd.number(new GetFeatures()))));

      assertThat(announcing(frontEnd)).isFalse();
    }
  }

  private void transmitOneFrame(TestFrontEnd frontEnd) {
    frontEnd.send(new NetSetMtu(1280));
    TranslatedSessionTest.map(frontEnd, 0, TestGuest.BYTES, 3);
    startRings(frontEnd);
    guest.post(1, 2048);
    guest.transmit(new byte[60]);
    frontEnd.kicks[1].signal();
    until("sent", () -> guest.transmitted() > 0);
  }

  private static int position(TestFrontEnd frontEnd) {
    return ((VhostUserReply.VringBase) frontEnd.send(new GetVringBase(1))).base();
  }

  private static int mtu(TestFrontEnd frontEnd) {
    return field(frontEnd, 10);
  }

  private static boolean announcing(TestFrontEnd frontEnd) {
    return (field(frontEnd, 6) & NetConfig.ANNOUNCE) != 0;
  }

  /// A 16-bit field of the configuration space.
  private static int field(TestFrontEnd frontEnd, int offset) {
    var reply = (VhostUserReply.Config) frontEnd.send(new GetConfig(offset, 2, 0));
    return ByteBuffer.wrap(reply.bytes().toArray()).order(ByteOrder.LITTLE_ENDIAN).getShort();
  }
}
