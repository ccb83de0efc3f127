package braid.daemon.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import braid.daemon.config.BridgeSpec;
import braid.daemon.config.Field;
import braid.daemon.config.NicSpec;
import braid.daemon.config.NodeConfig;
import braid.kernel.net.IpAddress;
import braid.kernel.net.Link;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What `packet: auto` resolves to, as routes and interfaces change.
class AutoUplinkTest {
  private static final int BRIDGE = 2;

  private final NicSpec lan = NicSpec.option("lan=packet:auto");
  private final List<NicSpec> nics = new ArrayList<>(List.of(lan));
  private final Map<Integer, Link> links = new TreeMap<>();

  /// Interfaces of the default routes, the best first.
  private List<String> routes = List.of();

  private boolean metricZero;
  private long now;
  private final List<IpAddress> addresses = new ArrayList<>();
  private AutoUplink auto = fresh();

  @TempDir Path folder;

  private AutoUplink fresh() {
    return new AutoUplink(
        usable -> routes.stream().filter(usable).findFirst(), _ -> metricZero, () -> now);
  }

  private void restart() {
    auto = fresh();
    auto.starting(Optional.empty(), () -> addresses);
  }

  private void card(int index, String name, long permanentMac) {
    links.put(
        index, new Link(index, name, 1, index, 1500, 0, "", true, 0, List.of(), permanentMac));
  }

  private void lease(int index) {
    addresses.add(new IpAddress(index, InetAddress.ofLiteral("10.0." + index + ".2"), 24));
  }

  private void pass(int seconds) {
    now += Duration.ofSeconds(seconds).toNanos();
  }

  private NodeConfig config() {
    return new NodeConfig(
        "a",
        nics,
        List.of(),
        List.of(),
        null,
        null,
        null,
        null,
        null,
        1,
        0,
        List.of(),
        folder.resolve("state.json"),
        null);
  }

  private void link(int index, String name, String kind, int master, boolean carrier) {
    links.put(index, new Link(index, name, 1, index, 9000, master, kind, carrier));
  }

  private NicSpec resolve(String... defaultRoutes) {
    routes = List.of(defaultRoutes);
    NicSpec found = auto.resolve(lan, config(), List.copyOf(links.values()), "here");
    auto.save(lan, config());
    return found;
  }

  @Test
  void aChoiceThatCouldNotBeWrittenIsWrittenLater() throws IOException {
    card(2, "eth0", 0);
    card(3, "eth1", 0);
    Path inTheWay = Files.createFile(UplinkChoice.file(config(), lan).resolveSibling(""));
    resolve("eth0");
    assertThat(auto.unsaved()).isTrue();

    Files.delete(inTheWay);
    resolve("eth0");
    assertThat(auto.unsaved()).isFalse();

    restart();
    assertThat(resolve("eth1", "eth0").interfaceName()).isEqualTo("eth0");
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
  void noRouteMovesItEvenAfterARestartUntilItIsForgotten() {
    link(3, "eth0", "", 0, true);
    link(4, "eth1", "", 0, true);
    assertThatThrownBy(this::resolve).hasMessageContaining("default route, and there is none");
    assertThat(resolve("eth0").interfaceName()).isEqualTo("eth0");

    assertThat(resolve("eth1", "eth0").interfaceName()).isEqualTo("eth0");
    assertThat(resolve("eth1").interfaceName()).isEqualTo("eth0");
    restart();
    assertThat(resolve("eth1").interfaceName()).isEqualTo("eth0");
    restart();
    assertThat(resolve().interfaceName()).isEqualTo("eth0");

    AutoUplink.forget(lan, config());
    assertThat(folder).isEmptyDirectory();
    auto = fresh();
    assertThat(resolve("eth1").interfaceName()).isEqualTo("eth1");
  }

  @Test
  void itWaitsForItsCardWhateverHasItsNameAndFindsItUnderAnother() {
    card(3, "eth0", 0xa0);
    card(4, "eth1", 0xa1);
    assertThat(resolve("eth0", "eth1").interfaceName()).isEqualTo("eth0");

    links.remove(3);
    card(4, "eth0", 0xa1);
    restart();
    assertThatThrownBy(() -> resolve("eth0"))
        .hasMessageContaining("has chosen eth0 (00:00:00:00:00:a0), which is absent");

    card(5, "eth1", 0xa0);
    assertThat(resolve("eth0").interfaceName()).isEqualTo("eth1");
  }

  @Test
  void anInterfaceWithoutAPermanentAddressIsFoundByItsNameWhenItHasDrawnAnother() {
    link(3, "eth0", "veth", 0, true);
    resolve("eth0");

    links.clear();
    link(7, "eth0", "veth", 0, true);
    restart();

    assertThat(resolve().interfaceName()).isEqualTo("eth0");
  }

  @Test
  void itGoesWithItsPortIntoABridgeAndBackButToNoOtherInterface() {
    link(3, "eth0", "", 0, true);
    link(4, "eth1", "", 0, true);
    resolve("eth0", "eth1");

    link(BRIDGE, "vmbr0", "bridge", 0, true);
    link(5, "bond0", "bond", BRIDGE, true);
    link(3, "eth0", "", 5, true);
    assertThatThrownBy(() -> resolve("eth1")).hasMessageContaining("eth0, which is a port of");
    assertThat(resolve("eth1", "vmbr0").bridge()).isEqualTo("vmbr0");

    links.remove(BRIDGE);
    links.remove(5);
    link(3, "eth0", "", 0, true);
    restart();
    assertThatThrownBy(() -> resolve("eth1")).hasMessageContaining("vmbr0, which is absent");
    assertThat(resolve("eth1", "eth0").interfaceName()).isEqualTo("eth0");
  }

  @Test
  void aFirstStartWaitsForALateLeaseAndForItsRoute() {
    link(3, "eth0", "", 0, true);
    link(4, "eth1", "", 0, true);
    restart();
    pass(100);
    lease(4);
    assertThatThrownBy(() -> resolve("eth1")).hasMessageContaining("eth0 may still get a better");
    pass(35);
    assertThatThrownBy(() -> resolve("eth1")).hasMessageContaining("has not chosen yet");
    lease(3);
    assertThatThrownBy(() -> resolve("eth1")).hasMessageContaining("has not chosen yet");
    assertThat(folder).isEmptyDirectory();

    pass(2);

    assertThat(resolve("eth0", "eth1").interfaceName()).isEqualTo("eth0");
  }

  @ParameterizedTest
  @CsvSource({"true, 45", "false, 10"})
  void aPortThatGetsNoLeaseDelaysOnlyTheFirstStart(boolean carrier, int seconds) {
    link(3, "eth0", "", 0, true);
    link(4, "eth1", "", 0, carrier);
    restart();
    assertThatThrownBy(() -> resolve("eth0")).hasMessageContaining("has not chosen yet");

    pass(seconds);

    assertThat(resolve("eth0").interfaceName()).isEqualTo("eth0");
    restart();
    assertThat(resolve("eth0").interfaceName()).isEqualTo("eth0");
  }

  @Test
  void aRouteThatNoneCanBeatIsTakenAtOnce() {
    link(3, "eth0", "", 0, true);
    link(4, "eth1", "", 0, true);
    metricZero = true;
    restart();

    assertThat(resolve("eth0").interfaceName()).isEqualTo("eth0");
  }

  @Test
  void aTakeoverKeepsAndSavesTheInterfaceOfTheOldNode() {
    link(3, "eth0", "", 0, true);
    link(4, "eth1", "", 0, true);
    resolve("eth0");

    auto = fresh();
    auto.starting(Optional.of("eth1"), () -> addresses);

    assertThat(resolve("eth0").interfaceName()).isEqualTo("eth1");
    restart();
    assertThat(resolve("eth0").interfaceName()).isEqualTo("eth1");
  }

  @Test
  void aDamagedFileIsNoReasonToChooseAgain() throws IOException {
    link(3, "eth0", "", 0, true);
    resolve("eth0");
    Path file = Files.writeString(folder.resolve("state.json.auto/lan"), "eth");
    restart();

    assertThatThrownBy(() -> resolve("eth0")).hasMessageContainingAll(file.toString(), "damaged");
    assertThat(file).hasContent("eth");
  }
}
