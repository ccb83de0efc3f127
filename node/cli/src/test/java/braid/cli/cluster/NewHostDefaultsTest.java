package braid.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import braid.daemon.config.NicSpec;
import braid.daemon.host.UplinkWays.Uplink;
import braid.daemon.host.UplinkWays.Way;
import braid.daemon.host.path.HostNetwork;
import braid.kernel.net.IpAddress;
import braid.kernel.net.Link;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The address and the NIC that `cluster init` and `join` choose.
class NewHostDefaultsTest {
  private static final List<String> AUTO = List.of("auto");
  private static final List<Link> LINKS =
      List.of(link(1, "mgmt0", ""), link(2, "eth0", ""), link(3, "docker0", "bridge"));
  private static final List<Uplink> UPLINKS =
      Stream.of("mgmt0", "eth0")
          .map(name -> new Uplink(name, true, List.of(new Way(NicSpec.Kind.PACKET, "", ""))))
          .toList();

  private static Link link(int index, String name, String kind) {
    return new Link(index, name, 0, 0, 1500, 0, kind, true);
  }

  private static InetAddress ip(String text) {
    return InetAddress.ofLiteral(text);
  }

  private static HostNetwork host(String mgmt0, String eth0, Integer... defaultLinks) {
    List<IpAddress> addresses =
        List.of(
            new IpAddress(1, ip(mgmt0), 24),
            new IpAddress(2, ip(eth0), 24),
            new IpAddress(3, ip("172.17.0.1"), 16));
    return new HostNetwork(LINKS, addresses, List.of(defaultLinks), _ -> Optional.empty());
  }

  @Test
  void theNicIsThatOfTheDefaultRouteOrElseOfTheAddress() {
    assertThat(DefaultNic.of(host("10.1.0.1", "10.0.0.1", 2), UPLINKS, ip("10.1.0.1")))
        .isEqualTo(new DefaultNic("a0=packet:eth0", ""));
    assertThat(DefaultNic.of(host("10.1.0.1", "10.0.0.1", 3), UPLINKS, null).option())
        .isEqualTo("a0=packet:auto");
    HostNetwork unrouted = host("10.1.0.1", "10.0.0.1");
    assertThat(DefaultNic.of(unrouted, UPLINKS, ip("10.0.0.1")).option())
        .isEqualTo("a0=packet:eth0");
    DefaultNic guessed = DefaultNic.of(unrouted, UPLINKS, null);
    assertThat(guessed.option()).isEqualTo("a0=packet:mgmt0");
    assertThat(guessed.doubt()).contains("which of mgmt0, eth0 leads to the LAN");
  }

  @Test
  void theMainAddressIsOnTheLanAndTheOthersAreNamed() {
    OwnAddress own = new OwnAddress(host("10.1.0.1", "10.0.0.1", 2), AUTO);
    assertThat(own.first()).isEqualTo(ip("10.0.0.1"));
    assertThat(own.describe(own.first()))
        .containsExactly(
            "and at 10.1.0.1 (mgmt0)",
            "not at 172.17.0.1 (docker0, a container or NAT bridge)   (--also-listen)");
  }

  @Test
  void withoutADefaultRouteTheBridgeOfTheAddressIsJoined() {
    HostNetwork host =
        new HostNetwork(
            List.of(link(1, "mgmt0", ""), link(2, "vmbr0", "bridge")),
            List.of(new IpAddress(2, ip("10.0.0.1"), 24)),
            List.of(),
            _ -> Optional.empty());
    assertThat(NicSpec.option(DefaultNic.of(host, UPLINKS, ip("10.0.0.1")).option()).bridge())
        .isEqualTo("vmbr0");
  }

  @Test
  void aTokenUsesAnotherAddressOnlyIfTheHostHasLostItsMainOne() {
    HostNetwork host = host("10.1.0.1", "10.0.0.7", 2);
    assertThat(new OwnAddress(host, AUTO).present(ip("10.1.0.1"))).isEqualTo(ip("10.1.0.1"));
    assertThat(new OwnAddress(host, AUTO).present(ip("10.0.0.1"))).isEqualTo(ip("10.0.0.7"));
    assertThat(new OwnAddress(host, List.of()).present(ip("10.0.0.1"))).isEqualTo(ip("10.0.0.1"));
  }

  @Test
  void aPublicAddressIsTakenOnlyWhenNamed() {
    HostNetwork host = host("10.1.0.1", "203.0.113.7", 2);
    OwnAddress own = new OwnAddress(host, AUTO);
    assertThat(own.first()).isEqualTo(ip("10.1.0.1"));
    assertThat(String.join("\n", own.describe(own.first())))
        .contains("not at 203.0.113.7 (eth0, a public address)", "a host needs a second link");
    assertThatThrownBy(() -> own.towards(ip("203.0.113.7")))
        .hasMessageContaining("Give --address 203.0.113.7");
    assertThatThrownBy(new OwnAddress(host("198.51.100.1", "203.0.113.7", 2), AUTO)::first)
        .hasMessageContaining("listens when told to: 198.51.100.1 (mgmt0, a public address)");
    OwnAddress told = new OwnAddress(host, List.of("auto", "eth0"));
    assertThat(told.towards(ip("203.0.113.7"))).isEqualTo(ip("203.0.113.7"));
  }
}
