package braid.daemon.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import braid.kernel.net.BridgePorts;
import braid.kernel.net.Namespace;
import braid.kernel.net.Netlink;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The standby port of a real bridge, as `ip` shows it.
@Tag("real")
class StandbySettingsTest {
  private Namespace host;
  private Netlink netlink;
  private BridgeLinks links;
  private StandbySettings settings;

  @BeforeEach
  void start() {
    host = new Namespace("standby");
    host.exec("ip link add vmbr0 up type bridge");
    for (String port : List.of("eth0", "standby")) {
      host.exec("ip link add " + port + " up master vmbr0 type veth peer name far-" + port);
    }
    netlink = host.run(Netlink::new).join();
    links =
        new BridgeLinks(
            netlink.requireLink("vmbr0"),
            netlink.requireLink("eth0"),
            netlink.requireLink("standby"));
    settings = new StandbySettings(new BridgePorts(netlink));
    settings.read(links);
  }

  @AfterEach
  void stop() {
    netlink.close();
    host.close();
  }

  private String standby(boolean active) {
    settings.apply(links, active);
    return host.exec("ip -details link show standby");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "isolated on",
        "locked on",
        "learning off",
        "hairpin on",
        "flood off",
        "mcast_flood off",
        "bcast_flood off",
        "mcast_router 0",
        "proxy_arp on",
        "proxy_arp_wifi on",
        "fastleave on",
        "mcast_to_unicast on",
        "neigh_suppress on",
        "group_fwd_mask 0x4000"
      })
  void itTakesASettingOfTheUplinkAndKeepsItWhenThatIsGone(String setting) {
    assertThat(standby(true)).doesNotContain(" " + setting);

    host.exec("ip link set eth0 type bridge_slave " + setting);

    assertThat(settings.read(links)).isTrue();
    assertThat(standby(true)).contains(" " + setting);
    host.exec("ip link delete eth0");
    assertThat(settings.read(links)).isFalse();
    assertThat(standby(true)).contains(" " + setting);
  }

  @Test
  void itIsFloodedOnlyWhileItIsActive() {
    assertThat(standby(true))
        .contains(" flood on", "mcast_flood on", "bcast_flood on", "mcast_router 2");
    assertThat(standby(false))
        .contains(" flood off", "mcast_flood off", "bcast_flood off", "mcast_router 0");

    host.exec("ip link set eth0 type bridge_slave mcast_flood off");
    settings.read(links);

    assertThat(standby(true)).contains("mcast_router 1");
  }
}
