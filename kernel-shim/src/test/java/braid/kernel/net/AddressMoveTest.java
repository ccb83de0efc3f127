package braid.kernel.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Addresses and routes of an interface go to another and come back as they were.
@Tag("real")
@Timeout(60)
class AddressMoveTest {
  private Namespace space;

  @BeforeEach
  void makeInterfaces() {
    space = new Namespace("brd-am");
    space.exec("sysctl -q -w net.ipv6.conf.all.disable_ipv6=0 net.ipv6.conf.default.accept_dad=0");
    ip("link add e0 type veth peer name p0");
    ip("link add e1 type veth peer name p1");
    for (String name : List.of("e0", "p0", "e1", "p1")) {
      ip("link set " + name + " up");
    }
    ip("address add 10.9.0.5/24 dev e0");
    ip("address add 10.9.0.6/24 dev e0 label e0:7");
    ip("address add 10.9.9.1/32 dev e0 noprefixroute");
    ip("address add 10.8.0.5/24 dev e0 valid_lft 5000 preferred_lft 4000");
    ip("address add fd09::5/64 dev e0 nodad");
    ip("address add 10.7.0.1/24 dev p1");
    ip("route add default via 10.9.0.1 metric 7");
    ip("route add 10.66.0.0/16 via 10.9.0.1 src 10.9.0.6 table 100");
    ip("route add 10.67.0.0/16 nexthop via 10.9.0.1 nexthop via 10.7.0.9");
    ip("-6 route add default via fd09::1 expires 600");
  }

  @AfterEach
  void removeAll() {
    space.close();
  }

  private String ip(String command) {
    return space.exec("ip " + command);
  }

  /// Without lifetimes, and without the order of routes to different places.
  private List<String> state() {
    return Stream.of("address", "-4 route show table all", "-6 route show table all")
        .flatMap(what -> ip(what).replaceAll("[0-9]+sec", "SECONDS").lines().sorted())
        .toList();
  }

  private List<IpAddress> move(String from, String to) throws Exception {
    return space
        .run(() -> {
          try (Netlink netlink = new Netlink()) {
            return AddressMove.move(netlink, netlink.requireLink(from), netlink.requireLink(to));
          }
        })
        .get(30, TimeUnit.SECONDS);
  }

  @Test
  void allIsThereAndComesBackAsItWas() throws Exception {
    List<String> before = state();
    assertThat(move("e0", "e1"))
        .extracting(IpAddress::toString)
        .containsExactly("10.9.0.5/24", "10.9.9.1/32", "10.8.0.5/24", "10.9.0.6/24", "fd09::5/64");
    assertThat(ip("address show dev e0")).doesNotContain("10.", "fd09").contains("fe80");
    assertThat(ip("address show dev e1"))
        .contains("10.9.0.6/24", "e0:7", "noprefixroute", "fd09::5/64")
        .containsPattern("valid_lft [0-9]+sec preferred_lft [0-9]+sec");
    assertThat(ip("-4 route show table all"))
        .contains(
            "default via 10.9.0.1 dev e1 metric 7",
            "10.66.0.0/16 via 10.9.0.1 dev e1 table 100 src 10.9.0.6",
            "nexthop via 10.9.0.1 dev e1",
            "nexthop via 10.7.0.9 dev p1")
        .doesNotContain("dev e0");
    assertThat(ip("-6 route")).containsPattern("default via fd09::1 dev e1 .*expires [0-9]+sec");
    assertThat(move("e0", "e1")).as("again").isEmpty();
    move("e1", "e0");
    assertThat(state()).isEqualTo(before);
  }
}
