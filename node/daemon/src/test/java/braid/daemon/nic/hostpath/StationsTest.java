package braid.daemon.nic.hostpath;

import static org.assertj.core.api.Assertions.assertThat;

import braid.kernel.net.PacketSocket;
import org.junit.jupiter.api.Test;

class StationsTest {
  private final Stations stations = new Stations();

  @Test
  void oneThatWasHeardOnTheLanGoesUnlessItSendsHereAgain() {
    for (int mac = 1; mac <= 3; mac++) {
      assertThat(stations.add(mac)).isTrue();
    }
    assertThat(stations.add(1)).isFalse();
    stations.heardOnLan(1);
    stations.heardOnLan(2);
    stations.sent(2);
    stations.sweep();
    assertThat(stations.toArray()).containsExactly(2, 3);
  }

  @Test
  void theOldestMakesRoom() {
    for (int mac = 0; mac <= PacketSocket.STATIONS_MAX; mac++) {
      stations.add(mac);
    }
    assertThat(stations.toArray())
        .hasSize(PacketSocket.STATIONS_MAX)
        .startsWith(1)
        .endsWith(PacketSocket.STATIONS_MAX);
  }
}
