package braid.kernel.net;

import static org.assertj.core.api.Assertions.assertThat;

import braid.kernel.Fd;
import braid.kernel.filter.BridgeBypass;
import braid.kernel.filter.RedirectObstacles;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What [RedirectObstacles] finds on a NIC and on its TAP.
@Tag("real")
class RedirectObstacleTest {
  private final Namespace space = new Namespace("obstacle");
  private final List<Fd> programs = new ArrayList<>();

  @BeforeEach
  void addInterfaces() {
    space.exec("ip link add eth0 type veth peer name tap");
  }

  @AfterEach
  void end() {
    programs.forEach(Fd::close);
    space.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"eth0", "tap"})
  void anXdpProgramAndQdiscsAreNamed(String name) {
    String found =
        inside(netlink -> {
          try (XdpProgram _ = XdpProgram.attach(netlink.requireLink(name), 1)) {
            return obstacle(netlink);
          }
        });
    assertThat(found).startsWith(name + " has an XDP program");
    assertThat(obstacle()).isEmpty();
    space.exec("tc qdisc add dev " + name + " ingress");
    assertThat(obstacle()).startsWith(name + " has an 'ingress' qdisc");
    space.exec("tc qdisc add dev " + name + " root pfifo");
    assertThat(obstacle()).startsWith(name + " has a configured root qdisc");
  }

  @Test
  void aTcxProgramIsNamedUnlessBothPathsRunIt() {
    attachTcx("eth0", TcxProgram.INGRESS);
    assertThat(obstacle()).isEmpty();
    attachTcx("tap", TcxProgram.EGRESS);
    assertThat(obstacle()).startsWith("tap has a tcx program at its egress");
    attachTcx("tap", TcxProgram.INGRESS);
    assertThat(obstacle()).startsWith("tap has a tcx program at its ingress");
    attachTcx("eth0", TcxProgram.EGRESS);
    assertThat(obstacle()).startsWith("eth0 has a tcx program at its egress");
  }

  @Test
  void aTcxProgramAtTheUplinkRulesTheBypassOut() {
    assertThat(bypassObstacle()).isEmpty();
    attachTcx("eth0", TcxProgram.INGRESS);
    assertThat(bypassObstacle()).startsWith("eth0 has a tcx program");
  }

  private String bypassObstacle() {
    return inside(netlink ->
        new BridgeBypass(netlink, netlink.requireLink("tap"), netlink.requireLink("eth0"))
            .obstacle());
  }

  private void attachTcx(String name, int hook) {
    programs.add(TcxProgram.attach(space.name(), name, hook));
  }

  private String obstacle() {
    return inside(netlink -> obstacle(netlink));
  }

  private static String obstacle(Netlink netlink) {
    return RedirectObstacles.find(netlink, netlink.requireLink("eth0"), netlink.requireLink("tap"));
  }

  private <T> T inside(Function<Netlink, T> action) {
    return space
        .run(() -> {
          try (Netlink netlink = new Netlink()) {
            return action.apply(netlink);
          }
        })
        .join();
  }
}
