package braid.kernel.net;

import static org.assertj.core.api.Assertions.assertThat;

import braid.kernel.filter.LeasedRedirect;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// What on a NIC rules out a [LeasedRedirect].
@Tag("real")
class RedirectObstacleTest {
  @Test
  void anXdpProgramAndAnIngressQdiscAreNamed() {
    try (Namespace space = new Namespace("obstacle")) {
      space.exec("ip link add eth0 type veth peer name far");
      assertThat(
              space
                  .run(
                      () -> {
                        try (Netlink netlink = new Netlink();
                            XdpProgram _ = XdpProgram.attach(netlink.requireLink("eth0"), 1)) {
                          return obstacle();
                        }
                      })
                  .join())
          .contains("XDP program");
      assertThat(space.run(RedirectObstacleTest::obstacle).join()).isEmpty();
      space.exec("tc qdisc add dev eth0 ingress");
      assertThat(space.run(RedirectObstacleTest::obstacle).join()).contains("'ingress' qdisc");
    }
  }

  private static String obstacle() {
    try (Netlink netlink = new Netlink()) {
      return LeasedRedirect.obstacle(netlink, netlink.requireLink("eth0"));
    }
  }
}
