package braid.cli;

import static org.assertj.core.api.Assertions.assertThat;

import braid.daemon.config.NicSpec.Kind;
import braid.daemon.host.UplinkWays.Uplink;
import braid.daemon.host.UplinkWays.Way;
import braid.daemon.host.path.HostNetwork;
import braid.kernel.net.IpAddress;
import braid.kernel.net.Link;
import braid.port.Checkout;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Which interfaces `braid doctor` proposes, and for what.
class DoctorInterfacesTest {
  private static final Link VMBR0 = link(10, "vmbr0", "bridge", 0);
  private static final Link BRIDGED = link(2, "eth0", "", 10);
  private static final Link SECOND = link(3, "eth1", "", 0);
  private static final List<IpAddress> ADDRESSES =
      List.of(address(10, "10.77.0.11"), address(3, "10.78.0.11"));

  private static Link link(int index, String name, String kind, int master) {
    return new Link(index, name, 1, 1, 1500, master, kind, true);
  }

  private static IpAddress address(int link, String text) {
    return new IpAddress(link, InetAddress.ofLiteral(text), 24);
  }

  /// Only an interface without a master can be a NIC by itself.
  private static DoctorInterfaces host(List<Integer> defaultRoutes, Link... links) {
    List<Uplink> uplinks =
        Stream.of(links)
            .filter(link -> !link.kind().equals("bridge"))
            .map(link -> {
              String problem = link.master() == 0 ? "" : "it has a master";
              Way way = new Way(Kind.PACKET, "a2=packet:" + link.name(), problem);
              return new Uplink(link.name(), true, List.of(way));
            })
            .toList();
    return new DoctorInterfaces(
        new HostNetwork(List.of(links), ADDRESSES, defaultRoutes, _ -> Optional.empty()),
        uplinks,
        _ -> 10_000);
  }

  @Test
  void aHostWithABridgeAClusterLinkAndContainers() throws IOException {
    DoctorInterfaces host =
        host(
            List.of(10),
            BRIDGED,
            SECOND,
            VMBR0,
            link(4, "eth2", "", 0),
            link(11, "veth100i0", "veth", 10),
            link(12, "docker0", "bridge", 0),
            link(13, "veth3f2a", "veth", 12),
            link(14, "cali77", "veth", 0));
    assertThat(host.brief())
        .containsPattern("eth0 .* braid protect vmbr0")
        .containsPattern("eth1 .* as the link to the other hosts")
        .containsPattern("eth2 .* if it leads to the LAN: --nic a2=packet:eth2")
        .doesNotContain("packet:eth1", "veth", "cali", "master");
    assertThat(Files.readString(Checkout.file("docs", "operating.md"))).contains(host.brief());
    assertThat(host.wide()).contains("packet:eth1", "veth100i0", "it has a master");
    assertThat(host.json().findValuesAsString("role"))
        .containsExactly("lan", "cluster", "unknown", "internal", "internal", "internal");
  }

  @Test
  void aHostWhoseOnlyInterfaceIsInABridgeCanRunANode() {
    assertThat(host(List.of(10), BRIDGED, VMBR0).anyUsable()).isTrue();
  }

  @Test
  void withoutADefaultRouteAnyInterfaceMayLeadToTheLan() {
    assertThat(host(List.of(), SECOND).brief()).contains("if it leads to the LAN: --nic");
  }

  @Test
  void theDefaultRouteMayBeOnAVlanOfTheInterface() {
    Link vlan = new Link(5, "eth1.10", 1, 1, 1500, 0, "vlan", true, 3, List.of());
    assertThat(host(List.of(5), SECOND, vlan).brief()).containsPattern("eth1 .*route +--nic");
  }

  @Test
  void aKernelBondStandsForItsPorts() {
    DoctorInterfaces host =
        host(List.of(20), link(2, "eth0", "", 20), link(20, "bond0", "bond", 0));
    assertThat(host.brief()).contains("packet:bond0").doesNotContain("eth0");
  }

  @Test
  void ifNothingCanBeUsedTheReasonsAreShown() {
    DoctorInterfaces host = host(List.of(), link(2, "eth0", "", 99));
    assertThat(host.anyUsable()).isFalse();
    assertThat(host.brief()).contains("it has a master");
  }
}
