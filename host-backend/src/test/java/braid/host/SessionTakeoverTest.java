package braid.host;

import static braid.host.VhostUserSessionTest.until;
import static org.assertj.core.api.Assertions.assertThat;

import braid.host.session.IncomingSession;
import braid.host.session.OutgoingSession;
import braid.host.session.VhostUserEndpoint;
import braid.kernel.socket.UnixSocket;
import braid.port.Clock;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.LinkState;
import braid.port.Memory;
import braid.port.pipe.Echo;
import braid.virtio.DeviceStatus;
import braid.virtio.Feature;
import braid.virtio.Features;
import braid.virtio.net.NetConfig;
import braid.virtio.ring.RingFormat;
import braid.virtio.vhostuser.BackendMessage;
import braid.virtio.vhostuser.FrontendMessage.*;
import braid.virtio.vhostuser.ProtocolFeature;
import braid.virtio.vhostuser.VhostUserReply;
import java.lang.foreign.Arena;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// What a session keeps when another back-end takes it over: the last column of the table in the
/// documentation of `braid.host.session`.
@Timeout(60)
class SessionTakeoverTest {
  private static final long NO_IOMMU = ~Feature.ACCESS_PLATFORM.mask();
  private static final long NO_CONTROL_QUEUE = NO_IOMMU & ~Feature.CTRL_VQ.mask();
  private static final long ONE_PAIR = NO_IOMMU & ~NetDevice.SEVERAL_PAIRS;
  private static final String OWN = "020000000007";
  private static final String OTHER = "020000000008";

  private final TestNode node = new TestNode();
  private TestGuest guest;
  private TestFrontEnd frontEnd;
  private VhostNetDevice device;
  private VhostUserEndpoint endpoint;

  @AfterEach
  void close() {
    frontEnd.close();
    node.close();
    guest.close();
  }

  /// Makes the next back-end: a device with two pairs of queues, which sends frames back.
  private void makeBackEnd() {
    String name = "back-end-" + node.servers.size();
    VhostNetDevice next = new VhostNetDevice(name, Clock.SYSTEM, node.ring, new GuestPool(), 2);
    node.worker.run(() -> node.worker.add(new Echo(next.port())));
    var settings =
        new VhostUserEndpoint.Settings(
            name, node.socket(next), false, NetDevice.of(TestNode.MAC, 1500, 2).withOffloads());
    device = next;
    endpoint = new VhostUserEndpoint(settings, next, node.worker, Clock.SYSTEM, () -> false);
    node.servers.add(endpoint);
  }

  private void connect(RingFormat format) {
    guest = new TestGuest(format);
    makeBackEnd();
    endpoint.start();
    frontEnd = new TestFrontEnd(node.socket(device), guest);
    frontEnd.send(
        new SetProtocolFeatures(
            ProtocolFeature.of(
                ProtocolFeature.REPLY_ACK,
                ProtocolFeature.BACKEND_REQ,
                ProtocolFeature.CONFIG,
                ProtocolFeature.NET_MTU,
                ProtocolFeature.STATUS)));
    frontEnd.needReply();
    frontEnd.send(new SetBackendReqFd(), frontEnd.channel.get(1).fd());
  }

  private void negotiate(long wanted) {
    long offered = guest.accepted(frontEnd.number(new GetFeatures()));
    long unwanted = Features.of(Feature.HASH_REPORT, Feature.LOG_ALL);
    frontEnd.send(new SetFeatures(offered & wanted & ~unwanted));
    frontEnd.send(new SetMemTable(List.of(frontEnd.region())), guest.file.fd());
  }

  private void start(int rings) {
    for (int i = 0; i < rings; i++) {
      guest.restart(i);
      frontEnd.send(new SetVringEnable(i, true));
      frontEnd.ring(i, 0);
    }
    frontEnd.send(new SetStatus(0xf));
  }

  private void takeOver() {
    takeOver(() -> {});
  }

  /// @param meanwhile runs when the new back-end has been told, and the old one's rings still run
  private void takeOver(Runnable meanwhile) {
    OutgoingSession session = endpoint.depart().orElseThrow();
    UnixSocket connection = UnixSocket.of(session.connection().orElseThrow().fd().duplicate());
    List<UnixSocket> ends = UnixSocket.pair();
    CompletableFuture<List<byte[]>> orders = new CompletableFuture<>();
    makeBackEnd();
    endpoint.inherit(new IncomingSession(ends.getLast(), connection, orders::join, () -> true));
    endpoint.start();
    try (UnixSocket to = ends.getFirst()) {
      assertThat(session.tell(to)).isTrue();
      meanwhile.run();
      orders.complete(session.stop());
      session.start(to);
    }
    session.leave();
    frontEnd.number(new GetFeatures());
  }

  /// Connects a guest behind an IOMMU, and translates only its rings.
  private void connectTranslated() {
    guest = new TestGuest();
    makeBackEnd();
    endpoint.start();
    frontEnd = new TestFrontEnd(node.socket(device), guest);
    TranslatedSessionTest.start(frontEnd);
    long offered = guest.accepted(frontEnd.number(new GetFeatures()));
    frontEnd.send(new SetFeatures(offered & ~Features.of(Feature.HASH_REPORT, Feature.LOG_ALL)));
    TranslatedSessionTest.map(frontEnd, 0, TestGuest.BUFFERS, 3);
  }

  @Test
  void theOldBackEndTakesTranslationsUntilItsRingsStop() {
    connectTranslated();
    takeOver(() -> {
      TranslatedSessionTest.map(frontEnd, 0, TestGuest.BYTES, 3);
      transmit();
      until("the echo", () -> !guest.received().isEmpty());
    });
  }

  @Test
  void aFrontEndWithoutALinkIsToldThatTheNewBackEndHasOne() {
    connect(RingFormat.SPLIT);
    endpoint.link(LinkState.DOWN);
    negotiate(ONE_PAIR);
    start(3);
    assertThat(config(NetConfig.STATUS, 1)).isEqualTo("00");

    takeOver();

    assertThat(frontEnd.fromBackEnd()).isInstanceOf(BackendMessage.ConfigChange.class);
    assertThat(config(NetConfig.STATUS, 1)).isEqualTo("01");
  }

  /// The new back-end may be told long before the old one stops, and the rings of such a guest
  /// start only when the front-end has translated them.
  @Test
  void framesWaitForTheTranslationOfTheRingsAfterASlowTakeover() {
    connectTranslated();
    takeOver(() -> {
      until("the pause", () -> node.worker.call(() -> device.pair(0).link().up()));
      until("its end", () -> !node.worker.call(() -> device.pair(0).link().up()));
    });
    FramePool pool = new FramePool(Arena.ofAuto().allocate(FramePool.bytesFor(1, 256)), 256, 0);
    node.worker.run(() -> {
      Frame frame = pool.take();
      frame.write(new byte[60]);
      device.port().send(new Frame[] {frame}, 1);
    });
    assertThat(VhostUserSessionTest.count(device, "tx_drop_link_down")).isZero();
    guest.post(1, 2048);
    TranslatedSessionTest.map(frontEnd, 0, TestGuest.BYTES, 3);
    until("the frame", () -> !guest.received().isEmpty());
    until("its release", () -> node.worker.call(pool::balanced));
  }

  private void transmit() {
    guest.post(1, 2048);
    frontEnd.kicks[0].signal();
    guest.transmit(new byte[60]);
    frontEnd.kicks[1].signal();
    until("sent", () -> guest.transmitted() > 0);
  }

  private VhostUserReply stop(int ring) {
    return frontEnd.send(new GetVringBase(ring));
  }

  private String config(int offset, int bytes) {
    var reply = (VhostUserReply.Config) frontEnd.send(new GetConfig(offset, bytes, 0));
    return HexFormat.of().formatHex(reply.bytes().toArray());
  }

  /// Starts a driver that changes its address, and then stops its rings.
  private void changeAddressAndStop() {
    connect(RingFormat.SPLIT);
    negotiate(ONE_PAIR);
    start(3);
    guest.command(HexFormat.of().parseHex("0101" + OTHER), 1);
    frontEnd.kicks[2].signal();
    until("the command is done", () -> guest.queue(2).poll() == 1);
    for (int i = 0; i < 3; i++) {
      stop(i);
    }
  }

  private boolean pairIsUp(int pair) {
    return node.worker.call(() -> device.pair(pair).link().up());
  }

  @ParameterizedTest
  @EnumSource
  void aStoppedRingKeepsItsPosition(RingFormat format) {
    connect(format);
    negotiate(ONE_PAIR);
    start(2);
    transmit();
    transmit();
    VhostUserReply position = stop(1);

    takeOver();

    assertThat(stop(1)).isEqualTo(position);
    frontEnd.send(new SetVringKick(1, true), frontEnd.kicks[1].fd());
    transmit();
  }

  /// QEMU serves the control queue itself, and ring 2 is then the second pair's receive queue.
  @Test
  void theSecondPairOfAFrontEndThatKeepsTheControlQueueGoesOn() {
    connect(RingFormat.SPLIT);
    negotiate(NO_CONTROL_QUEUE & ~Feature.RSS.mask());
    start(3);
    guest.restart(3);
    frontEnd.send(new SetVringEnable(3, true));
    frontEnd.send(new SetVringNum(3, TestGuest.SIZE));
    frontEnd.address(3, TestGuest.USER);
    frontEnd.send(new SetVringKick(3, true), frontEnd.kicks[1].fd());
    assertThat(pairIsUp(1)).isTrue();

    takeOver();
    assertThat(pairIsUp(1)).isTrue();
  }

  /// QEMU enables rings before it sends the features.
  @Test
  void ringsThatWereEnabledBeforeTheFeaturesStayEnabled() {
    connect(RingFormat.SPLIT);
    frontEnd.send(new SetVringEnable(0, true));
    frontEnd.send(new SetVringEnable(1, true));

    takeOver();

    negotiate(ONE_PAIR);
    frontEnd.ring(0, 0);
    frontEnd.ring(1, 0);
    frontEnd.send(new SetStatus(0xf));
    assertThat(pairIsUp(0)).isTrue();
  }

  @Test
  void theCommandsOfAStoppedDriverHoldAfterTwoTakeovers() {
    changeAddressAndStop();

    takeOver();
    takeOver();

    frontEnd.send(new SetVringKick(2, true), frontEnd.kicks[2].fd());
    assertThat(config(0, 6)).isEqualTo(OTHER);
  }

  @Test
  void theCommandsOfAStoppedDriverDoNotOutliveAResetAfterTheTakeover() {
    changeAddressAndStop();
    takeOver();

    frontEnd.send(new SetStatus(0));
    start(3);

    assertThat(config(0, 6)).isEqualTo(OWN);
  }

  @Test
  void theStatusAndTheMtuStay() {
    connect(RingFormat.SPLIT);
    negotiate(ONE_PAIR);
    frontEnd.send(new NetSetMtu(1280));
    start(2);

    takeOver();

    assertThat(frontEnd.number(new GetStatus())).isEqualTo(0xf);
    assertThat(config(10, 2)).isEqualTo("0005");
  }

  @Test
  void aBrokenRingIsFoundAgain() {
    connect(RingFormat.SPLIT);
    negotiate(ONE_PAIR);
    start(2);
    transmit();
    guest.post(1, 2048);
    Memory.putInt(guest.at(TestGuest.available(1)), 1000 << 16);
    frontEnd.kicks[1].signal();
    until("broken", () -> (frontEnd.number(new GetStatus()) & DeviceStatus.NEEDS_RESET) != 0);

    takeOver();

    until("broken", () -> (frontEnd.number(new GetStatus()) & DeviceStatus.NEEDS_RESET) != 0);
  }

  @Test
  void translationsAreRequestedAgain() {
    connect(RingFormat.SPLIT);
    negotiate(~NetDevice.SEVERAL_PAIRS);
    guest.addressBase(TranslatedSessionTest.IOVA);
    TranslatedSessionTest.map(frontEnd, 0, TestGuest.BYTES, 3);
    SessionStateTest.startRings(frontEnd);
    transmit();

    takeOver();

    assertThat(frontEnd.fromBackEnd()).isInstanceOf(BackendMessage.Iotlb.class);
    TranslatedSessionTest.map(frontEnd, 0, TestGuest.BYTES, 3);
    transmit();
  }
}
