package braid.kernel.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import braid.kernel.Fd;
import braid.kernel.bpf.Ebpf;
import braid.kernel.filter.BridgeBypass;
import braid.kernel.filter.RedirectObstacles;
import braid.kernel.jextract.Sys;
import braid.kernel.sys.Linux;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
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
  // linux/bpf.h
  private static final int PROG_ATTACH = 8;
  private static final int CLASSIFIER = 3;
  static final int TCX_INGRESS = 46;
  private static final int TCX_EGRESS = 47;
  private static final long[] RETURN_ZERO = {0xb7, 0x95};

  private final Namespace space = new Namespace("obstacle");

  @BeforeEach
  void addInterfaces() {
    space.exec("ip link add eth0 type veth peer name tap");
  }

  @AfterEach
  void end() {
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
    int result = attachTcx("eth0", TCX_INGRESS);
    assumeTrue(result != -Sys.EINVAL(), "tcx needs Linux 6.6");
    assertThat(result).isZero();
    assertThat(obstacle()).isEmpty();
    assertThat(attachTcx("tap", TCX_EGRESS)).isZero();
    assertThat(obstacle()).startsWith("tap has a tcx program at its egress");
    assertThat(attachTcx("tap", TCX_INGRESS)).isZero();
    assertThat(obstacle()).startsWith("tap has a tcx program at its ingress");
    assertThat(attachTcx("eth0", TCX_EGRESS)).isZero();
    assertThat(obstacle()).startsWith("eth0 has a tcx program at its egress");
  }

  @Test
  void aTcxProgramAtTheUplinkRulesTheBypassOut() {
    assertThat(bypassObstacle()).isEmpty();
    int result = attachTcx("eth0", TCX_INGRESS);
    assumeTrue(result != -Sys.EINVAL(), "tcx needs Linux 6.6");
    assertThat(bypassObstacle()).startsWith("eth0 has a tcx program");
  }

  private String bypassObstacle() {
    return inside(netlink ->
        new BridgeBypass(netlink, netlink.requireLink("tap"), netlink.requireLink("eth0"))
            .obstacle());
  }

  private int attachTcx(String name, int hook) {
    return inside(netlink -> attachTcx(netlink.requireLink(name).index(), hook));
  }

  static int attachTcx(int index, int hook) {
    try (Arena arena = Arena.ofConfined();
        Fd program = Ebpf.load(CLASSIFIER, RETURN_ZERO, "load a program")) {
      MemorySegment request =
          arena.allocateFrom(ValueLayout.JAVA_INT, index, program.number(), hook);
      return Linux.bpf(PROG_ATTACH, request.address(), (int) request.byteSize());
    }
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
