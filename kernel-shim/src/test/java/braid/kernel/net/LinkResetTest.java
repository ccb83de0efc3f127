package braid.kernel.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import braid.kernel.LinuxException;
import braid.kernel.link.NicBacklog;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The reset of an interface that has addresses and routes. `vlan-bridges.sh` tries VLAN devices.
@Tag("real")
@Timeout(60)
class LinkResetTest {
  private Namespace space;
  private Netlink netlink;

  @BeforeEach
  void makeInterface() throws Exception {
    space = new Namespace("brd-reset");
    space.exec("sysctl -q -w net.ipv6.conf.all.disable_ipv6=0 net.ipv6.conf.default.accept_dad=0");
    Stream.of(
            "link add e0 up type veth peer name p0",
            "link set p0 up",
            "address add 10.9.0.5/24 dev e0",
            "address add fd09::5/64 dev e0",
            "route add default via 10.9.0.1 metric 7",
            "route add 10.65.0.0/16 dev e0",
            "route add 10.66.0.0/16 via 10.65.0.1 src 10.9.0.5 table 100",
            "route add 10.67.0.0/16 nexthop via 10.9.0.1 nexthop via 10.9.0.2",
            "-6 route add default via fd09::1")
        .forEach(this::ip);
    space.awaitUp("e0", "p0");
    netlink = space.run(Netlink::new).get(30, TimeUnit.SECONDS);
  }

  @AfterEach
  void removeAll() {
    netlink.close();
    space.close();
  }

  private String ip(String command) {
    return space.exec("ip " + command);
  }

  private List<String> state() {
    return Stream.of("-brief address show e0", "-4 route show table all", "-6 route show table all")
        .flatMap(what -> ip(what).lines().sorted())
        .toList();
  }

  private void reset() throws Exception {
    LinkReset reset =
        space
            .run(() -> LinkReset.begin(netlink, netlink.requireLink("e0")))
            .get(30, TimeUnit.SECONDS);
    await().ignoreException(LinuxException.class).untilAsserted(reset::finish);
  }

  @Test
  void addressesAndRoutesAreAsBefore() throws Exception {
    await().until(() -> ip("-6 route show table local").split("local fe80", -1).length == 3);
    List<String> before = state();

    reset();

    await().untilAsserted(() -> assertThat(state()).isEqualTo(before));
  }

  @Test
  void routesAreRestoredWhileTheNicHasNoCarrier() throws Exception {
    ip("link set p0 down");
    await().until(() -> ip("route").contains("linkdown"));
    String before = ip("-4 route show table all");

    reset();

    assertThat(ip("-4 route show table all")).isEqualTo(before);
    assertThat(ip("-6 route")).contains("default via fd09::1");
  }

  @Test
  void anInterfaceThatIsGoneOrWasNeverUpHasAnEmptyQueue() {
    ip("link add e1 type veth peer name p1");

    assertThat(QdiscCounts.of(netlink, Set.of(netlink.requireLink("e1").index(), 999_999)))
        .isEqualTo(new QdiscCounts(0, 0));
  }

  @Test
  void neighboursThatAreNotLearnedAreAsBefore() throws Exception {
    Stream.of(
            "10.9.0.1 lladdr 02:00:00:00:00:01",
            "fd09::1 lladdr 02:00:00:00:00:02 router",
            "10.9.0.3 lladdr 02:00:00:00:00:03 nud noarp",
            "10.9.0.4 lladdr 02:00:00:00:00:04 nud stale extern_learn",
            "proxy 10.9.0.9",
            "proxy fd09::9")
        .forEach(entry -> ip("neighbour add " + entry + " dev e0"));
    Supplier<List<String>> entries =
        () ->
            (ip("neighbour show nud all") + "\n" + ip("neighbour show proxy"))
                .lines()
                .filter(line -> line.matches("(10.9.0.|fd09::)[1349] .*"))
                .sorted()
                .toList();
    List<String> before = entries.get();
    reset();
    assertThat(entries.get()).hasSize(6).isEqualTo(before);
  }

  @Test
  void nexthopObjectsOnItOrAboveItAreFound() {
    ip("link add m0 link e0 up type macvlan");
    space.awaitUp("m0");
    for (String link : List.of("p0", "e0", "m0")) {
      ip("nexthop add id 1 dev " + link);
      assertThat(LinkReset.losesNexthops(netlink, netlink.requireLink("e0")))
          .as(link)
          .isEqualTo(!link.equals("p0"));
      ip("nexthop delete id 1");
    }
  }

  @Test
  void theFramesThatItHeldAreFreed() throws Exception {
    space.exec("tc qdisc add dev e0 root tbf rate 8bit burst 2000 limit 100000");
    ip("neighbour add 10.9.0.1 lladdr 02:00:00:00:00:01 dev e0");
    try (DatagramSocket socket = space.run(DatagramSocket::new).get(30, TimeUnit.SECONDS)) {
      socket.send(new DatagramPacket(new byte[5000], 5000, InetAddress.ofLiteral("10.9.0.1"), 9));
    }
    assertThat(NicBacklog.of(netlink, netlink.requireLink("e0")).holdsFrames()).isTrue();

    reset();

    assertThat(NicBacklog.of(netlink, netlink.requireLink("e0")).holdsFrames()).isFalse();
  }
}
