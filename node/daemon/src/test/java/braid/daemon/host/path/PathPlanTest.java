package braid.daemon.host.path;

import static org.assertj.core.api.Assertions.assertThat;

import braid.directory.Endpoint;
import braid.directory.NodeAddress;
import braid.fabric.FabricPath;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// The paths from a host whose NIC is eth0 to the NIC eth0 of a node at 10.0.0.2.
class PathPlanTest {
  private static final InetSocketAddress MAIN = new InetSocketAddress("10.0.0.2", 7440);
  private static final NodeAddress LAN = far("10.0.0.2", "eth0", 1500);

  private final FakeHost host = new FakeHost().nic("eth0", "10.0.0.1").defaultRoute("eth0");

  private final Map<String, Integer> speeds = new HashMap<>();
  private List<String> excluded = List.of();
  private Set<InetAddress> corosync = Set.of();

  private static NodeAddress fast(String address, String link, int speedMbps) {
    return new NodeAddress(new Endpoint(address, 7440), link, 1500, link.equals("eth0"), speedMbps);
  }

  private static NodeAddress far(String address, String link, int mtu) {
    return new NodeAddress(new Endpoint(address, 7440), link, mtu, link.equals("eth0"), 0);
  }

  private List<FabricPath> paths(List<NodeAddress> published) {
    HostNetwork network = host.build();
    LinkPolicy policy =
        LinkPolicy.of(network, excluded, corosync, link -> speeds.getOrDefault(link, 0));
    return PathPlan.to(MAIN, published, network, Set.of("eth0"), policy);
  }

  private List<String> order(NodeAddress... published) {
    return paths(List.of(published)).stream()
        .map(path -> HostNetwork.text(path.address().getAddress()))
        .toList();
  }

  @Test
  void aClusterNetworkComesBeforeTheLentNic() {
    host.nic("eth1", "10.1.0.1", "fd01::1");
    assertThat(order(LAN, far("10.1.0.2", "eth1", 1500), far("fd01::2", "eth1", 1500)))
        .containsExactly("10.1.0.2", "fd01::2", "10.0.0.2");
  }

  @Test
  void thePathWhoseSlowerEndIsFasterComesFirst() {
    host.nic("eth1", "10.1.0.1").nic("eth2", "10.2.0.1").nic("eth3", "10.3.0.1");
    speeds.putAll(Map.of("eth0", 100_000, "eth1", 1000, "eth2", 25_000, "eth3", 10_000));
    assertThat(
            order(
                fast("10.0.0.2", "eth0", 100_000),
                fast("10.1.0.2", "eth1", 40_000),
                fast("10.2.0.2", "eth2", 2500),
                far("10.3.0.2", "eth3", 1500)))
        .containsExactly("10.3.0.2", "10.2.0.2", "10.1.0.2", "10.0.0.2");
  }

  @Test
  void aKernelBondIsAsFastAsOneOfItsPorts() {
    host.bond("bond0").port("eth1", "", "bond0").port("eth2", "", "bond0");
    host.vlan("bond0.7", "bond0", "10.1.0.1").nic("eth3", "10.3.0.1");
    speeds.putAll(Map.of("bond0", 2000, "eth1", 1000, "eth2", 1000, "eth3", 1500));
    assertThat(order(far("10.1.0.2", "bond0", 1500), far("10.3.0.2", "eth3", 1500)))
        .startsWith("10.3.0.2");
  }

  @Test
  void ofTwoEqualPathsCorosyncKeepsItsOwn() {
    host.nic("eth1", "10.1.0.1").nic("eth2", "10.2.0.1");
    corosync = Set.of(InetAddress.ofLiteral("10.1.0.1"), InetAddress.ofLiteral("10.1.0.2"));
    assertThat(order(LAN, far("10.1.0.2", "eth1", 1500), far("10.2.0.2", "eth2", 1500)))
        .containsExactly("10.2.0.2", "10.1.0.2", "10.0.0.2");
  }

  @Test
  void anExcludedInterfaceTakesWhatIsStackedOnItAlong() {
    host.nic("eth1", "10.1.0.1").vlan("eth1.7", "eth1", "10.7.0.1");
    NodeAddress[] all = {LAN, far("10.1.0.2", "eth1", 1500), far("10.7.0.2", "eth1", 1500)};
    excluded = List.of("eth1.7");
    assertThat(order(all)).containsExactly("10.1.0.2", "10.0.0.2");
    excluded = List.of("eth1");
    assertThat(order(all)).containsExactly("10.0.0.2");
    excluded = List.of("eth0", "eth1");
    assertThat(paths(List.of(all)))
        .extracting(FabricPath::rank)
        .containsExactly(FabricPath.EXCLUDED);
  }

  @Test
  void inATriangleOnlyTheCableToThatNodeIsTried() {
    host.nic("eth1", "10.1.2.1").nic("eth2", "10.1.3.1");
    assertThat(order(LAN, far("10.1.2.2", "eth1", 1500), far("10.2.3.2", "eth2", 1500)))
        .containsExactly("10.1.2.2", "10.0.0.2");
  }

  @Test
  void anAddressThatThisHostHasTooIsPassedOver() {
    host.nic("usb0", "169.0.0.1");
    assertThat(order(LAN, far("169.0.0.1", "usb0", 1500))).containsExactly("10.0.0.2");
  }

  @Test
  void aSmallMtuAtEitherEndRanksLast() {
    host.tunnel("wg0", 1420, "10.8.0.1").nic("eth1", "10.1.0.1");
    assertThat(order(far("10.8.0.2", "wg0", 1500), far("10.1.0.2", "eth1", 1280), LAN))
        .containsExactly("10.0.0.2", "10.8.0.2", "10.1.0.2");
  }

  @Test
  void aReleasedNodeGetsOnePathAndAnAbsentMainAddressRanksLast() {
    host.nic("eth1", "10.1.0.1");
    assertThat(order()).containsExactly("10.0.0.2");
    assertThat(order(far("10.1.0.2", "eth1", 1280))).containsExactly("10.1.0.2", "10.0.0.2");
  }

  @Test
  void vlansAndBridgesCountAsTheInterfaceBelowThem() {
    host.vlan("eth0.7", "eth0", "10.7.0.1").bridge("br1", "10.1.0.1");
    host.port("eth1", "", "br1").port("tap0", "tun", "br1");
    assertThat(paths(List.of(LAN, far("10.7.0.2", "eth0", 1500), far("10.1.0.2", "eth1", 1500))))
        .extracting(FabricPath::links)
        .containsExactly("eth1 eth1", "eth0 eth0", "eth0 eth0");
    assertThat(host.build().physical("tap0")).isEqualTo("eth1");
  }

  @Test
  void aLinkWithManyAddressesDoesNotCrowdOutAnother() {
    host.nic("eth1", "10.1.0.1");
    List<NodeAddress> published = new ArrayList<>(List.of(LAN));
    for (int i = 2; i < NodeAddress.MAX; i++) {
      published.add(far("10.1.0." + i, "eth1", 1500));
    }
    assertThat(paths(published)).hasSize(FabricPath.MAX).last().returns(MAIN, FabricPath::address);
  }
}
