package braid.kernel.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("real")
class StationFilterTest {
  /// The kernel checks every jump of a program before it takes it.
  @Test
  void theKernelTakesAFullTableAndGivesItBack() {
    int[] all = IntStream.range(0, PacketSocket.STATIONS_MAX).map(i -> ~i).toArray();
    try (Namespace space = new Namespace("brd-sf");
        PacketSocket socket = space.run(StationFilterTest::onLoopback).join()) {
      assertThat(socket.stations()).isEmpty();
      socket.receiveFromHost(1, all);
      socket.receiveFromHost(2, all);
      assertThat(socket.stations()).isEqualTo(all);
      socket.receiveHostUnicast(false);
      assertThat(socket.stations()).isEmpty();
    }
  }

  private static PacketSocket onLoopback() {
    try (Netlink netlink = new Netlink()) {
      return PacketSocket.open(netlink.requireLink("lo"));
    }
  }
}
