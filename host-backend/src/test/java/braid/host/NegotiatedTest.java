package braid.host;

import static org.assertj.core.api.Assertions.assertThat;

import braid.host.session.VhostUserEndpoint;
import braid.port.Frame;
import braid.port.FramePool;
import braid.port.LinkState;
import braid.port.Memory;
import braid.virtio.DeviceStatus;
import braid.virtio.Feature;
import braid.virtio.net.NetConfig;
import braid.virtio.vhostuser.BackendMessage;
import braid.virtio.vhostuser.FrontendMessage.*;
import braid.virtio.vhostuser.ProtocolFeature;
import braid.virtio.vhostuser.VhostUserReply;
import java.lang.foreign.Arena;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Duties that come with a feature bit ([DutiesTest]) and are shown nowhere else.
@Timeout(60)
class NegotiatedTest implements OnWorkers {
  private static final long ANY = -1L & ~Feature.ACCESS_PLATFORM.mask();

  private final TestNode node = TestNode.withWorkers(workers());
  private final TestGuest guest = new TestGuest();

  @AfterEach
  void close() {
    node.close();
    guest.close();
  }

  private TestFrontEnd connect(VhostNetDevice device) {
    return new TestFrontEnd(node.socket(device), guest);
  }

  private VhostNetDevice served() {
    VhostNetDevice device = node.loop("guest");
    node.serve(device, false);
    return device;
  }

  @Test
  void aRingThatStartsBeforeAnyFeaturesIsRefused() {
    try (TestFrontEnd frontEnd = connect(served())) {
      frontEnd.send(new SetMemTable(List.of(frontEnd.region())), guest.file.fd());
      frontEnd.ring(0, 0);
      assertThat(frontEnd.gone()).isTrue();
    }
  }

  @Test
  void anIndirectTableThatWasNotNegotiatedBreaksTheRing() {
    VhostNetDevice device = served();
    try (TestFrontEnd frontEnd = connect(device)) {
      frontEnd.likeQemu(ANY & ~Feature.INDIRECT_DESC.mask());
      guest.post(8, 2048);
      guest.queue(1).addReadable(TestGuest.GUEST, 64, 0);
      int head = Memory.getShort(guest.at(TestGuest.available(1) + 4)) & 0xffff;
      Memory.putShort(guest.at(TestGuest.descriptor(1) + head * 16 + 12), (short) 4);
      guest.queue(1).publish();
      frontEnd.kicks[1].signal();
      VhostUserSessionTest.until(
          "broken",
          () -> VhostUserSessionTest.count(device, "ring_fault_indirect_not_negotiated") == 1);
      // The status shows it until the reset.
      VhostUserSessionTest.until(
          "needs reset", () -> (frontEnd.number(new GetStatus()) & DeviceStatus.NEEDS_RESET) != 0);
      frontEnd.send(new SetStatus(0xf));
      assertThat(frontEnd.number(new GetStatus())).isEqualTo(0xf | DeviceStatus.NEEDS_RESET);
      frontEnd.send(new SetStatus(0));
      assertThat(frontEnd.number(new GetStatus())).isZero();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aDriverThatKicksOnlyWhenAskedIsServedOnEveryQueue(boolean eventIdx) {
    VhostNetDevice device = served();
    long features = eventIdx ? ANY : ANY & ~Feature.EVENT_IDX.mask();
    try (TestGuest asked =
            new TestGuest(braid.kernel.MemFd.createUnsealed("asked", TestGuest.BYTES), eventIdx);
        TestFrontEnd frontEnd = new TestFrontEnd(node.socket(device), asked)) {
      frontEnd.likeUserModeLinux(features);
      VhostUserSessionTest.until("up", () -> node.worker.call(() -> device.pair(0).link().up()));
      for (int i = 0; i < 50; i++) {
        asked.post(1, 2048);
        kickIfAsked(asked, frontEnd, 0);
        asked.transmit(new byte[60]);
        kickIfAsked(asked, frontEnd, 1);
        VhostUserSessionTest.until("echo", () -> !asked.received().isEmpty());
        VhostUserSessionTest.until("used", () -> asked.transmitted() > 0);
        asked.command(1, 0);
        kickIfAsked(asked, frontEnd, 2);
        VhostUserSessionTest.until("answered", () -> asked.queue(2).poll() == 1);
      }
    }
  }

  /// As the specification wants a driver to (VIRTIO 2.7.10).
  private static void kickIfAsked(TestGuest of, TestFrontEnd frontEnd, int index) {
    if (of.queue(index).kickNeeded()) {
      frontEnd.kicks[index].signal();
    }
  }

  @Test
  void theConfigurationSaysWhatIsSo() {
    try (TestFrontEnd frontEnd = connect(served())) {
      frontEnd.likeUserModeLinux(ANY);
      byte[] config =
          ((VhostUserReply.Config) frontEnd.send(new GetConfig(0, NetConfig.BYTES, 0)))
              .bytes()
              .toArray();
      assertThat(config).startsWith(2, 0, 0, 0, 0, 7);
      assertThat((config[10] & 0xff) | (config[11] & 0xff) << 8).isEqualTo(1500);
    }
  }

  /// Gives the guest a frame of `bytes` from the network.
  private static void give(
      TestNode node, VhostNetDevice device, FramePool pool, int bytes, int... tags) {
    node.worker.run(() -> {
      Frame frame = pool.take();
      frame.plainHeader();
      frame.headLength(bytes);
      for (int i = 0; i <= tags.length; i++) {
        int type = i < tags.length ? tags[i] : 0x0800;
        Memory.putShort(frame.head() + 12 + 4L * i, Short.reverseBytes((short) type));
      }
      device.pair(0).send(new Frame[] {frame}, 1);
      device.pair(0).flush();
    });
  }

  private static FramePool pool() {
    int bytes = 12 + 9100;
    return new FramePool(Arena.ofAuto().allocate(FramePool.bytesFor(8, bytes), 64), bytes, 0);
  }

  private int arrived() {
    int[] count = new int[1];
    VhostUserSessionTest.until(
        "a frame",
        () -> {
          List<TestGuest.Received> got = guest.received();
          if (!got.isEmpty()) {
            count[0] = got.getFirst().frame().length;
          }
          return !got.isEmpty();
        });
    return count[0];
  }

  @Test
  void aGuestThatNegotiatedItsMtuGetsNoLargerFrame() {
    VhostNetDevice device = node.port("guest");
    node.serve(device, false);
    FramePool pool = pool();
    try (TestFrontEnd frontEnd = connect(device)) {
      frontEnd.likeQemu(ANY);
      guest.post(64, 2048);
      give(node, device, pool, 1514);
      assertThat(arrived()).isEqualTo(1514);
      give(node, device, pool, 1515);
      assertThat(VhostUserSessionTest.count(device, "tx_drop_exceeds_mtu")).isEqualTo(1);
      // Tags are no part of the packet.
      give(node, device, pool, 1518, 0x8100);
      assertThat(arrived()).isEqualTo(1518);
      give(node, device, pool, 1522, 0x88a8, 0x8100);
      assertThat(arrived()).isEqualTo(1522);
      give(node, device, pool, 1519, 0x8100);
      assertThat(VhostUserSessionTest.count(device, "tx_drop_exceeds_mtu")).isEqualTo(2);
    }
  }

  @Test
  void aGuestThatDidNotNegotiateItGetsWhatFits() {
    VhostNetDevice device = node.port("guest");
    node.serve(device, false);
    try (TestFrontEnd frontEnd = connect(device)) {
      frontEnd.likeQemu(ANY & ~Feature.MTU.mask());
      guest.post(64, 2048);
      give(node, device, pool(), 4000);
      assertThat(arrived()).isEqualTo(4000);
    }
  }

  @Test
  void theMtuThatTheFrontEndSetsIsKept() {
    VhostNetDevice device = node.port("guest");
    node.serve(device, false);
    try (TestFrontEnd frontEnd = connect(device)) {
      frontEnd.likeUserModeLinux(ANY);
      guest.post(64, 2048);
      long protocol = frontEnd.number(new GetProtocolFeatures());
      frontEnd.send(new SetProtocolFeatures(protocol & ~ProtocolFeature.STATUS.mask()));
      frontEnd.send(new NetSetMtu(1000));
      byte[] config =
          ((VhostUserReply.Config) frontEnd.send(new GetConfig(0, NetConfig.BYTES, 0)))
              .bytes()
              .toArray();
      assertThat((config[10] & 0xff) | (config[11] & 0xff) << 8).isEqualTo(1000);
      give(node, device, pool(), 1014);
      assertThat(arrived()).isEqualTo(1014);
      give(node, device, pool(), 1015);
      assertThat(VhostUserSessionTest.count(device, "tx_drop_exceeds_mtu")).isEqualTo(1);
    }
  }

  @Test
  void onlyAGuestThatCanIsAskedToAnnounceItself() {
    VhostNetDevice device = node.loop("guest");
    VhostUserEndpoint server = node.serve(device, false);
    try (TestFrontEnd frontEnd = connect(device)) {
      frontEnd.likeUserModeLinux(ANY & ~Feature.GUEST_ANNOUNCE.mask());
      server.announce();
      // The next notification is for the link, not for an announcement.
      server.link(new LinkState(true, 77));
      assertThat(frontEnd.fromBackEnd()).isInstanceOf(BackendMessage.ConfigChange.class);
      byte[] config =
          ((VhostUserReply.Config) frontEnd.send(new GetConfig(0, 12, 0))).bytes().toArray();
      assertThat(config[NetConfig.STATUS]).isEqualTo((byte) NetConfig.LINK_UP);
    }
  }

  /// As QEMU does after a migration, for a guest without GUEST_ANNOUNCE, while nothing moves.
  @Test
  void aGuestIsAnnouncedWhenTheFrontEndAsksForIt() {
    try (TestFrontEnd frontEnd = connect(served())) {
      frontEnd.likeQemu(ANY);
      guest.post(8, 2048);
      frontEnd.send(new SendRarp(0x5254_00ab_cdefL));
      List<TestGuest.Received> got = new ArrayList<>();
      VhostUserSessionTest.until(
          "its announcement, echoed",
          () -> {
            got.addAll(guest.received());
            return !got.isEmpty();
          });
      assertThat(HexFormat.of().formatHex(got.getFirst().frame(), 0, 42))
          .isEqualTo(
              "ffffffffffff" // to all
                  + "525400abcdef"
                  + "8035"
                  + "0001080006040003" // who has, RFC 903
                  + "525400abcdef00000000"
                  + "525400abcdef00000000");
    }
  }

  @Test
  void aRingIsEnabledAsNegotiated() {
    VhostNetDevice device = served();
    try (TestFrontEnd frontEnd = connect(device)) {
      long offered = guest.accepted(frontEnd.number(new GetFeatures()));
      frontEnd.send(new SetFeatures(offered & ANY));
      frontEnd.send(new SetMemTable(List.of(frontEnd.region())), guest.file.fd());
      frontEnd.ring(0, 0);
      frontEnd.ring(1, 0);
      frontEnd.number(new GetFeatures());
      assertThat(node.worker.call(() -> device.started(0) && device.started(1))).isTrue();
      assertThat(node.worker.call(() -> device.pair(0).link().up())).isFalse();
      frontEnd.send(new SetFeatures(offered & ANY & ~Feature.PROTOCOL_FEATURES.mask()));
      frontEnd.number(new GetFeatures());
      assertThat(node.worker.call(() -> device.pair(0).link().up())).isTrue();
    }
  }

  @Test
  void theNumberOfQueuesIsTold() {
    try (TestFrontEnd frontEnd = connect(served())) {
      frontEnd.number(new GetFeatures());
      frontEnd.send(new SetProtocolFeatures(ProtocolFeature.MQ.mask()));
      assertThat(frontEnd.number(new GetQueueNum())).as("queues, not pairs").isEqualTo(2);
    }
  }

  @Test
  void anAnswerIsGivenToWhomItWasPromised() {
    try (TestFrontEnd frontEnd = connect(served())) {
      // Not negotiated: NEED_REPLY is not looked at, and the next answer is that of the request
      // that has one.
      frontEnd.raw(braid.virtio.vhostuser.VhostUserCodec.encode(new SetOwner(), true), List.of());
      long offered = frontEnd.number(new GetFeatures());
      assertThat(Feature.PROTOCOL_FEATURES.in(offered)).isTrue();
      frontEnd.send(new SetProtocolFeatures(ProtocolFeature.REPLY_ACK.mask()));
      frontEnd.needReply();
      assertThat(frontEnd.tell(new SetOwner())).isEqualTo(VhostUserReply.ack(true));
    }
  }

  @Test
  void aResetStopsAllRingsAndKeepsTheMemory() {
    VhostNetDevice device = served();
    try (TestFrontEnd frontEnd = connect(device)) {
      frontEnd.likeQemu(ANY);
      frontEnd.send(new ResetDevice());
      assertThat(frontEnd.number(new GetStatus())).isZero();
      assertThat(node.worker.call(() -> device.started(0) || device.started(1))).isFalse();
      guest.restart(0);
      guest.restart(1);
      for (int i = 0; i < 2; i++) {
        frontEnd.ring(i, 0);
        frontEnd.send(new SetVringEnable(i, true));
      }
      frontEnd.send(new SetStatus(0xf));
      guest.post(1, 2048);
      guest.transmit(new byte[60]);
      frontEnd.kicks[1].signal();
      VhostUserSessionTest.until("echo", () -> !guest.received().isEmpty());
    }
  }

  @Test
  void noBufferIsTouchedBeforeDriverOk() {
    VhostNetDevice device = served();
    try (TestFrontEnd frontEnd = connect(device)) {
      frontEnd.likeQemu(ANY);
      frontEnd.send(new SetStatus(DeviceStatus.FEATURES_OK.bits()));
      guest.post(8, 2048);
      for (int i = 0; i < 3; i++) {
        guest.transmit(new byte[60]);
        frontEnd.kicks[1].signal();
        frontEnd.kicks[0].signal();
        frontEnd.number(new GetStatus());
        node.worker.call(() -> true);
        assertThat(Memory.getShort(guest.at(TestGuest.used(1) + 2))).isZero();
        assertThat(Memory.getShort(guest.at(TestGuest.used(0) + 2))).isZero();
      }
      frontEnd.send(new SetStatus(DeviceStatus.DRIVER_OK.bits()));
      VhostUserSessionTest.until(
          "used", () -> Memory.getShort(guest.at(TestGuest.used(1) + 2)) == 3);
      VhostUserSessionTest.until(
          "echoed", () -> Memory.getShort(guest.at(TestGuest.used(0) + 2)) == 3);
    }
  }

  /// QEMU serves the feature itself, and shows it to its guest only if the back-end offers it.
  @Test
  void aFrontEndWithAControlQueueOfItsOwnIsStillOfferedAnnouncements() {
    try (TestFrontEnd frontEnd = connect(served())) {
      frontEnd.likeQemu(ANY);
      assertThat(Feature.GUEST_ANNOUNCE.in(frontEnd.number(new GetFeatures()))).isTrue();
    }
  }
}
