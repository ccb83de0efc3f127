package braid.host;

import static org.assertj.core.api.Assertions.assertThat;

import braid.virtio.Feature;
import braid.virtio.net.NetHeader;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// A device without receive offloads gives finished segments to a guest that has negotiated more.
@Timeout(60)
class ReceiveOffloadsTest {
  @Test
  void theSettingOutlastsTheNegotiationAndChangesWhileTheGuestRuns() {
    try (TestGuest guest = new TestGuest();
        TestNode node = new TestNode()) {
      VhostNetDevice device = node.loop("router");
      node.worker.run(() -> device.receiveOffloads(false));
      node.serve(device, false);
      try (TestFrontEnd frontEnd = new TestFrontEnd(node.socket(device), guest)) {
        guest.post(16, 4096);
        frontEnd.likeQemu(~Feature.ACCESS_PLATFORM.mask());
        assertThat(echo(frontEnd, 3))
            .allMatch(
                got -> got.frame().length == 1054 && got.header()[0] == 0 && got.header()[1] == 0);
        node.worker.run(() -> device.receiveOffloads(true));
        assertThat(echo(frontEnd, 1)).allMatch(got -> got.frame().length == 3054);
      }
    }
  }

  private static List<TestGuest.Received> echo(TestFrontEnd frontEnd, int expected) {
    ByteBuffer header = ByteBuffer.allocate(NetHeader.BYTES).order(ByteOrder.LITTLE_ENDIAN);
    header
        .putLong(NetHeader.first(1, NetHeader.GSO_TCPV4, 54, 1000, 34))
        .putInt(NetHeader.last(16, 0));
    frontEnd.guest.transmit(header.array(), OffloadTest.tcp(false, 0, 0, 3000, 0x10, 1));
    frontEnd.kicks[1].signal();
    List<TestGuest.Received> all = new ArrayList<>();
    VhostUserSessionTest.until(
        expected + " frames",
        () -> all.addAll(frontEnd.guest.received()) && all.size() == expected);
    return all;
  }
}
