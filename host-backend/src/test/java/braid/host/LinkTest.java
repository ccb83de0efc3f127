package braid.host;

import static org.assertj.core.api.Assertions.assertThat;

import braid.host.session.VhostUserEndpoint;
import braid.kernel.socket.UnixListener;
import braid.kernel.socket.UnixSocket;
import braid.port.LinkState;
import braid.port.Memory;
import braid.virtio.Feature;
import braid.virtio.Features;
import braid.virtio.ProtocolException;
import braid.virtio.net.NetConfig;
import braid.virtio.vhostuser.BackendMessage;
import braid.virtio.vhostuser.FrontendMessage.*;
import braid.virtio.vhostuser.ProtocolFeature;
import braid.virtio.vhostuser.VhostUserReply;
import java.nio.file.Files;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// How a guest learns of the uplink's carrier.
@Timeout(60)
class LinkTest implements OnWorkers {
  private static final long ANY = -1L & ~(1L << 33);

  private final TestNode node = TestNode.withWorkers(workers());
  private final TestGuest guest = new TestGuest();

  @AfterEach
  void close() {
    node.close();
    guest.close();
  }

  private static int status(TestFrontEnd frontEnd) {
    return ((VhostUserReply.Config) frontEnd.send(new GetConfig(0, 12, 0)))
        .bytes()
        .toArray()[NetConfig.STATUS];
  }

  @Test
  void aFrontEndThatTakesConfigIsToldAndStaysConnected() {
    VhostNetDevice device = node.loop("uml");
    VhostUserEndpoint server = node.serve(device, false);
    try (TestFrontEnd frontEnd = new TestFrontEnd(node.socket(device), guest)) {
      frontEnd.likeUserModeLinux(ANY);
      server.link(LinkState.DOWN);
      assertThat(frontEnd.fromBackEnd()).isInstanceOf(BackendMessage.ConfigChange.class);
      assertThat(status(frontEnd)).isZero();
      server.link(LinkState.UP);
      assertThat(frontEnd.fromBackEnd()).isInstanceOf(BackendMessage.ConfigChange.class);
      assertThat(status(frontEnd)).isEqualTo(NetConfig.LINK_UP);
    }
  }

  @Test
  void aChangeAfterTheFirstReadIsReportedWhenTheFeaturesAreSet() {
    VhostNetDevice device = node.loop("early");
    VhostUserEndpoint server = node.serve(device, false);
    server.link(LinkState.DOWN);
    try (TestFrontEnd frontEnd = new TestFrontEnd(node.socket(device), guest)) {
      frontEnd.send(
          new SetProtocolFeatures(
              ProtocolFeature.of(ProtocolFeature.BACKEND_REQ, ProtocolFeature.CONFIG)));
      frontEnd.send(new SetBackendReqFd(), frontEnd.channel.get(1).fd());
      assertThat(status(frontEnd)).isZero();
      server.link(LinkState.UP);

      frontEnd.send(new SetFeatures(Features.of(Feature.VERSION_1, Feature.STATUS)));

      assertThat(frontEnd.fromBackEnd()).isInstanceOf(BackendMessage.ConfigChange.class);
      assertThat(status(frontEnd)).isEqualTo(NetConfig.LINK_UP);
    }
  }

  @Test
  void aFrontEndThatTakesConfigIsToldTheSpeedOfTheLink() {
    VhostNetDevice device = node.loop("speed");
    VhostUserEndpoint server = node.serve(device, false);
    try (TestFrontEnd frontEnd = new TestFrontEnd(node.socket(device), guest)) {
      frontEnd.likeUserModeLinux(ANY);
      assertThat(config(frontEnd).speed()).isEqualTo(NetConfig.UNKNOWN_SPEED);
      server.link(new LinkState(true, 3_000));
      assertThat(frontEnd.fromBackEnd()).isInstanceOf(BackendMessage.ConfigChange.class);
      assertThat(config(frontEnd))
          .returns(3_000, NetConfig::speed)
          .returns(NetConfig.FULL_DUPLEX, NetConfig::duplex)
          .returns(true, NetConfig::linkUp);
      server.link(LinkState.DOWN);
      assertThat(frontEnd.fromBackEnd()).isInstanceOf(BackendMessage.ConfigChange.class);
      assertThat(config(frontEnd))
          .returns(NetConfig.UNKNOWN_SPEED, NetConfig::speed)
          .returns(false, NetConfig::linkUp);
    }
  }

  private static NetConfig config(TestFrontEnd frontEnd) {
    byte[] bytes =
        ((VhostUserReply.Config) frontEnd.send(new GetConfig(0, NetConfig.BYTES, 0)))
            .bytes()
            .toArray();
    try {
      return NetConfig.parse(bytes, NetDevice.FEATURES);
    } catch (ProtocolException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void aGuestAnnouncesItselfWhenAskedAndAcknowledgesThroughTheControlQueue() {
    VhostNetDevice device = node.loop("announce");
    VhostUserEndpoint server = node.serve(device, false);
    try (TestFrontEnd frontEnd = new TestFrontEnd(node.socket(device), guest)) {
      frontEnd.likeUserModeLinux(ANY);
      server.announce();
      assertThat(frontEnd.fromBackEnd()).isInstanceOf(BackendMessage.ConfigChange.class);
      assertThat(status(frontEnd)).isEqualTo(NetConfig.LINK_UP | NetConfig.ANNOUNCE);
      assertThat(command(frontEnd, 3, 0)).isZero();
      assertThat(status(frontEnd)).isEqualTo(NetConfig.LINK_UP);
      assertThat(command(frontEnd, 1, 0)).isEqualTo(1);
      assertThat(command(frontEnd, 3, 1)).isEqualTo(1);
    }
  }

  private int command(TestFrontEnd frontEnd, int kind, int command) {
    int ack = guest.command(kind, command);
    frontEnd.kicks[2].signal();
    VhostUserSessionTest.until("the command is done", () -> guest.queue(2).poll() == 1);
    return Memory.getByte(guest.at(ack));
  }

  @Test
  void otherFrontEndsAreHungUpAndNobodyListensUntilTheLinkIsBack() {
    VhostNetDevice device = node.loop("qemu");
    VhostUserEndpoint server = node.serve(device, false);
    try (TestFrontEnd frontEnd = new TestFrontEnd(node.socket(device), guest)) {
      frontEnd.likeQemu(ANY);
      server.link(LinkState.DOWN);
      assertThat(frontEnd.gone()).isTrue();
    }
    VhostUserSessionTest.until("nobody listens", () -> !Files.exists(node.socket(device)));
    server.link(LinkState.UP);
    VhostUserSessionTest.until("listens", () -> Files.exists(node.socket(device)));
    guest.restart(0);
    guest.restart(1);
    try (TestFrontEnd frontEnd = new TestFrontEnd(node.socket(device), guest)) {
      frontEnd.likeQemu(ANY);
    }
  }

  @Test
  void aGuestThatHearsOfTheLinkOtherwiseIsNotHungUp() {
    VhostNetDevice device = node.loop("ccm");
    VhostUserEndpoint server = node.serve(device, false);
    node.hangUp = false;
    try (TestFrontEnd frontEnd = new TestFrontEnd(node.socket(device), guest)) {
      frontEnd.likeQemu(ANY);
      server.link(LinkState.DOWN);
      assertThat(frontEnd.number(new GetFeatures())).isNotZero();
    }
    assertThat(Files.exists(node.socket(device))).isTrue();
  }

  @Test
  void asAClientItConnectsWheneverSomebodyListens() {
    VhostNetDevice device = node.loop("client");
    for (int i = 0; i < 3; i++) {
      try (UnixListener listener = UnixListener.listen(node.socket(device))) {
        if (i == 0) {
          node.serve(device, true);
        }
        try (UnixSocket socket = listener.accept()) {
          assertThat(socket).isNotNull();
          TestFrontEnd frontEnd = new TestFrontEnd(socket, guest);
          frontEnd.likeQemu(ANY);
          VhostUserSessionTest.until(
              "up", () -> node.worker.call(() -> device.pair(0).link().up()));
          guest.restart(0);
          guest.restart(1);
        }
      }
    }
  }

  /// QEMU does not start its guest before it has had a session.
  @Test
  void aMachineCanBootWhileTheLinkIsDown() {
    VhostNetDevice device = node.loop("boot");
    VhostUserEndpoint server = node.serve(device, false);
    server.link(LinkState.DOWN);
    try (TestFrontEnd frontEnd = new TestFrontEnd(node.socket(device), guest)) {
      frontEnd.likeQemu(ANY);
      server.link(LinkState.UP);
      assertThat(frontEnd.number(new GetFeatures())).isNotZero();
      server.link(LinkState.DOWN);
      assertThat(frontEnd.gone()).isTrue();
    }
  }

  @Test
  @Tag("real")
  void theSocketIsBackWhenTheFrontEndThatWasHungUpHasEnded() throws Exception {
    VhostNetDevice device = node.loop("restart");
    VhostUserEndpoint server = node.serve(device, false);
    String connect =
        "socket S, AF_UNIX, SOCK_STREAM, 0; connect S, pack_sockaddr_un $ARGV[0] or die; <STDIN>";
    Process vmm =
        new ProcessBuilder("perl", "-MSocket", "-e", connect, node.socket(device).toString())
            .start();
    try {
      VhostUserSessionTest.until("connected", server::connected);
      server.link(LinkState.DOWN);
      assertThat(node.socket(device)).doesNotExist();
    } finally {
      vmm.destroy();
      vmm.waitFor();
    }
    VhostUserSessionTest.until("listens", () -> Files.exists(node.socket(device)));
  }
}
