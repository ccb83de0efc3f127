package braid.daemon.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import braid.kernel.net.Link;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BridgeLinksTest {
  private static Link link(int index, String name, int master, String kind) {
    return new Link(index, name, 1, index, 1500, master, kind, true);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "vlan", "bond"})
  void theStationsBehindANewUplinkAreNotAnnounced(String kind) {
    Link bridge = link(2, "vmbr0", 0, "bridge");
    Link standby = link(4, "standby", 2, "tun");
    BridgeLinks before = new BridgeLinks(bridge, link(3, "gone", 2, ""), standby);
    List<Link> now =
        List.of(
            bridge,
            standby,
            link(5, "veth0", 2, "veth"),
            link(6, "tap0", 2, "tun"),
            link(7, "next", 2, kind));
    assertThat(before.stationPorts(now)).containsExactlyInAnyOrder(5, 6);
  }
}
