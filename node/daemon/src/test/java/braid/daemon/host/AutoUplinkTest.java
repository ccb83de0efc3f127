package braid.daemon.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import braid.daemon.config.BridgeSpec;
import braid.daemon.config.Field;
import braid.daemon.config.NicSpec;
import braid.daemon.config.NodeConfig;
import braid.kernel.net.Link;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// What `packet: auto` resolves to, as routes and interfaces change.
class AutoUplinkTest {
  private static final int BRIDGE = 2;

  private final NicSpec lan = NicSpec.option("lan=packet:auto");
  private final List<NicSpec> nics = new ArrayList<>(List.of(lan));
  private final Map<Integer, Link> links = new TreeMap<>();

  /// Interfaces of the default routes, the best first.
  private List<String> routes = List.of();

  private final AutoUplink auto =
      new AutoUplink(usable -> routes.stream().filter(usable).findFirst());

  private void link(int index, String name, String kind, int master, boolean carrier) {
    links.put(index, new Link(index, name, 1, index, 9000, master, kind, carrier));
  }

  private NicSpec resolve(String... defaultRoutes) {
    routes = List.of(defaultRoutes);
    NodeConfig config =
        new NodeConfig("a", nics, List.of(), List.of(), null, null, null, null, null, 1, 0);
    return auto.resolve(lan, config, List.copyOf(links.values()), "here");
  }

  @Test
  void itFollowsTheRouteAndStaysWithoutOne() {
    link(3, "eth0", "", 0, true);
    link(4, "eth1", "", 0, true);
    assertThatThrownBy(this::resolve).hasMessageContaining("default route, and there is none");
    assertThat(resolve("eth0").interfaceName()).isEqualTo("eth0");
    assertThat(resolve().interfaceName()).isEqualTo("eth0");
    assertThat(resolve("eth1").interfaceName()).isEqualTo("eth1");
    links.remove(4);
    assertThat(resolve("eth0").interfaceName()).isEqualTo("eth0");
  }

  @Test
  void noGuestsPortStandsInForTheNicThatAProtectedBridgeLacksFromTheStart() {
    link(BRIDGE, "vmbr0", "bridge", 0, true);
    link(3, "enp5s0", "", 0, false);
    link(4, "ct100", "veth", BRIDGE, true);
    routes = List.of("vmbr0");
    NodeConfig config =
        new NodeConfig("a", nics, List.of(), List.of(), null, null, null, null, null, 1, 0)
            .withBridge(
                "vmbr0", BridgeSpec.read("vmbr0", Field.ofTexts("bridge", "here", Map.of())));

    assertThat(auto.resolve(lan, config, List.copyOf(links.values()), "here").uplink()).isNull();
  }

  @Test
  void itDoesNotFollowTheHostToItsBackupRouteUnlessTheFileIsReadAgain() {
    link(3, "eth0", "", 0, true);
    link(4, "wlan0", "", 0, true);
    assertThat(resolve("eth0", "wlan0").interfaceName()).isEqualTo("eth0");
    link(3, "eth0", "", 0, false);
    assertThat(resolve("wlan0").interfaceName()).isEqualTo("eth0");
    link(3, "eth0", "", 0, true);
    assertThat(resolve("wlan0").interfaceName()).as("before DHCP is done").isEqualTo("eth0");
    auto.prefer("wlan0");
    assertThat(resolve("wlan0").interfaceName()).isEqualTo("wlan0");
  }

  @Test
  void tunnelsAndInterfacesOfOtherNicsArePassedOver() {
    links.put(9, new Link(9, "wg0", 1, 0, 1420, 0, "wireguard", true));
    link(3, "eth0", "", 0, true);
    link(4, "eth1", "", 0, true);
    nics.add(NicSpec.option("second=packet:eth1"));
    assertThatThrownBy(() -> resolve("wg0")).hasMessageContaining("wg0, which is not an Ethernet");
    assertThatThrownBy(() -> resolve("eth1")).hasMessageContaining("eth1, which nic second uses");
    assertThat(resolve("wg0", "eth1", "eth0").interfaceName()).isEqualTo("eth0");
  }

  @Test
  void aBridgeGetsATapWithItsMtuAndTheCarrierOfAPhysicalPort() {
    link(BRIDGE, "vmbr0", "bridge", 0, true);
    link(3, "tap100i0", "tun", BRIDGE, true);
    assertThat(resolve("vmbr0").uplink()).isNull();
    link(4, "veth101i0", "veth", BRIDGE, true);
    link(5, "eth0", "", BRIDGE, false);
    assertThat(resolve("vmbr0"))
        .extracting(NicSpec::kind, NicSpec::made, NicSpec::bridge, NicSpec::watched, NicSpec::mtu)
        .containsExactly(NicSpec.Kind.TAP, "brd-lan", "vmbr0", "eth0", 9000);
    link(6, "eth1", "", BRIDGE, true);
    assertThat(resolve("vmbr0").watched()).isEqualTo("eth1");
  }

  @Test
  void noContainerStandsInForAnUplinkThatHasVanished() {
    link(BRIDGE, "vmbr0", "bridge", 0, true);
    link(3, "eth0", "", BRIDGE, true);
    link(4, "web", "veth", BRIDGE, true);
    assertThat(resolve("vmbr0").uplink()).isEqualTo("eth0");

    links.remove(3);

    assertThat(resolve("vmbr0").uplink()).isNull();
  }

  @Test
  void aBetterRouteMovesItOnlyWhenItsOwnIsGone() {
    link(3, "eth0", "", 0, true);
    link(4, "eth1", "", 0, true);
    assertThat(resolve("eth0").interfaceName()).isEqualTo("eth0");
    assertThat(resolve("eth1", "eth0").interfaceName()).isEqualTo("eth0");
    auto.prefer("eth1");
    assertThat(resolve("eth1", "eth0").interfaceName()).as("after a reload").isEqualTo("eth0");
    link(3, "eth0", "", 0, false);
    assertThat(resolve("eth1", "eth0").interfaceName()).isEqualTo("eth0");
    link(3, "eth0", "", 0, true);
    assertThat(resolve("eth1", "eth0").interfaceName()).isEqualTo("eth0");

    assertThat(resolve("eth1").interfaceName()).isEqualTo("eth1");
  }
}
