package braid.kernel.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("real")
class RouteQueriesTest {
  private static final int ETH0 = 10;
  private static final int ETH1 = 11;

  private final Namespace space = new Namespace("brd-routes");

  @BeforeEach
  void connect() {
    space.exec("sysctl -q -w net.ipv6.conf.all.disable_ipv6=0");
    space.exec("ip link add eth0 index " + ETH0 + " type veth peer name eth1 index " + ETH1);
    space.exec("ip link set eth0 up");
    space.exec("ip link set eth1 up");
    space.awaitUp("eth0", "eth1");
  }

  @AfterEach
  void remove() {
    space.close();
  }

  private List<String> defaults() {
    return space.run(RouteQueries::ipv6DefaultLinks).join().stream().map(Link::name).toList();
  }

  @Test
  void ipv6DefaultRoutesAreFoundInTheOrderOfTheirMetrics() {
    space.exec("ip route add fd01::/48 dev eth0");
    space.exec("ip -6 route add unreachable default metric 4000");
    assertThat(defaults()).isEmpty();
    space.exec("ip route add default via fe80::1 dev eth0 metric 600");
    assertThat(defaults()).containsExactly("eth0");
    space.exec("ip route add default via fe80::1 dev eth1 metric 100");
    assertThat(defaults()).containsExactly("eth1", "eth0");
  }

  @Test
  void moreSpecificRoutesOfAVpnOrAFirewallDoNotHideTheDefaultRoute() {
    space.exec("ip route add default via fe80::1 dev eth0");
    space.exec("ip route add 8000::/1 dev eth1");
    space.exec("ip route add blackhole e000::/4");
    assertThat(defaults()).containsExactly("eth0");
  }

  @Test
  void eachInterfaceOfAMultipathDefaultRouteCounts() {
    space.exec("ip -6 route add default nexthop via fe80::1 dev eth0 nexthop via fe80::2 dev eth1");
    assertThat(defaults()).containsExactly("eth0", "eth1");
  }

  @Test
  void aLongTableIsNotReadToItsEndAndHidesNoOtherInterfacesRoutes(@TempDir Path folder)
      throws IOException {
    Path batch =
        Files.write(
            folder.resolve("routes"),
            IntStream.range(0, 5000)
                .mapToObj(i -> "route add 11.0.%d.%d dev eth0".formatted(i / 256, i % 256))
                .toList());
    space.exec("ip -batch " + batch);
    space.exec("ip route add 12.0.0.0/8 dev eth0");
    space.exec("ip route add 13.0.0.0/16 via 10.0.0.1 dev eth1 onlink");

    assertThat(space.run(() -> RouteQueries.through(ETH0)).join())
        .containsExactly(new IpRoute(ETH0, 32, false));
    assertThat(space.run(() -> RouteQueries.through(ETH1)).join())
        .containsExactly(new IpRoute(ETH1, 16, true));
  }
}
