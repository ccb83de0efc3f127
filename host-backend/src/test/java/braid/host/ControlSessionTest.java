package braid.host;

import static org.assertj.core.api.Assertions.assertThat;

import braid.port.Counter;
import braid.port.Memory;
import braid.virtio.Feature;
import braid.virtio.vhostuser.FrontendMessage.*;
import braid.virtio.vhostuser.ProtocolFeature;
import braid.virtio.vhostuser.VhostUserReply;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The control queue over a real session: what the front-end sees of it, and when it begins anew.
@Timeout(60)
class ControlSessionTest implements OnWorkers {
  private static final long ANY = -1L & ~Feature.ACCESS_PLATFORM.mask();
  private static final String OWN = "020000000007";
  private static final String OTHER = "020000000008";

  private final TestNode node = TestNode.withWorkers(workers());
  private final TestGuest guest = new TestGuest();
  private final VhostNetDevice device = node.loop("guest");

  @AfterEach
  void close() {
    node.close();
    guest.close();
  }

  private TestFrontEnd connect() {
    node.serve(device, false);
    return new TestFrontEnd(node.socket(device), guest);
  }

  private int command(TestFrontEnd frontEnd, String hex) {
    int ack = guest.command(HexFormat.of().parseHex(hex), 1);
    frontEnd.kicks[2].signal();
    VhostUserSessionTest.until("the command is done", () -> guest.queue(2).poll() == 1);
    return Memory.getByte(guest.at(ack));
  }

  private static String address(TestFrontEnd frontEnd) {
    return HexFormat.of()
        .formatHex(
            ((VhostUserReply.Config) frontEnd.send(new GetConfig(0, 6, 0))).bytes().toArray());
  }

  /// The guest's frames come back to it: those to `address` alone, if the filter is at work.
  private boolean echoes(TestFrontEnd frontEnd, String address) {
    guest.post(1, 2048);
    byte[] frame = new byte[60];
    System.arraycopy(HexFormat.of().parseHex(address), 0, frame, 0, 6);
    long before = deliveredOrRefused();
    guest.transmit(frame);
    frontEnd.kicks[1].signal();
    VhostUserSessionTest.until("sent", () -> guest.transmitted() > 0);
    VhostUserSessionTest.until("back", () -> deliveredOrRefused() > before);
    return node.worker.call(() -> !guest.received().isEmpty());
  }

  private long deliveredOrRefused() {
    return device.pair(0).counters().all().stream()
        .filter(counter -> counter.name().matches("tx_frames|filtered_.*"))
        .mapToLong(Counter::get)
        .sum();
  }

  @Test
  void theAddressThatTheGuestTakesIsInItsConfigurationUntilTheReset() {
    try (TestFrontEnd frontEnd = connect()) {
      frontEnd.likeUserModeLinux(ANY);
      assertThat(address(frontEnd)).isEqualTo(OWN);
      assertThat(command(frontEnd, "0101" + OTHER)).isZero();
      assertThat(address(frontEnd)).isEqualTo(OTHER);
      // Without STATUS the next driver's features are all that shows of a reset.
      frontEnd.send(new SetFeatures(guest.accepted(frontEnd.number(new GetFeatures())) & ANY));
      assertThat(address(frontEnd)).isEqualTo(OWN);
    }
  }

  @Test
  void aResetByTheStatusForgetsWhatWasSet() {
    try (TestFrontEnd frontEnd = connect()) {
      frontEnd.likeUserModeLinux(ANY);
      assertThat(command(frontEnd, "000000")).isZero();
      assertThat(echoes(frontEnd, OTHER)).isFalse();
      assertThat(echoes(frontEnd, OWN)).isTrue();
      long protocol = ProtocolFeature.of(ProtocolFeature.STATUS, ProtocolFeature.CONFIG);
      frontEnd.send(new SetProtocolFeatures(protocol | ProtocolFeature.REPLY_ACK.mask()));
      frontEnd.send(new SetStatus(0));
      for (int i = 0; i < 3; i++) {
        guest.restart(i);
        frontEnd.ring(i, 0);
      }
      frontEnd.send(new SetStatus(0xf));
      assertThat(echoes(frontEnd, OTHER)).isTrue();
    }
  }

  @Test
  void aFrontEndThatKeepsTheControlQueueMayPassOnWhatBelongsToIt() {
    try (TestFrontEnd frontEnd = connect()) {
      long offered = guest.accepted(frontEnd.number(new GetFeatures()));
      assertThat(Feature.CTRL_RX.in(offered) && Feature.CTRL_VLAN.in(offered)).isTrue();
      long own = Feature.CTRL_VQ.mask() | Feature.PROTOCOL_FEATURES.mask();
      frontEnd.send(new SetFeatures(offered & ANY & ~own));
      frontEnd.send(new SetMemTable(List.of(frontEnd.region())), guest.file.fd());
      frontEnd.ring(0, 0);
      frontEnd.ring(1, 0);
      frontEnd.number(new GetFeatures());
      assertThat(echoes(frontEnd, OTHER)).isTrue();
    }
  }
}
