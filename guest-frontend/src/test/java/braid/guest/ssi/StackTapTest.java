package braid.guest.ssi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import braid.host.NetDevice;
import braid.kernel.net.Namespace;
import braid.port.LinkState;
import braid.ssi.ip.IpConfig;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The state of a stack's TAP. `BondedGuestTest` carries a download through one.
@Tag("real")
class StackTapTest extends StackFixture {
  private final Namespace linux = new Namespace("stack-tap");

  @AfterEach
  void removeNamespace() {
    linux.close();
  }

  /// The stack's own thread follows the TAP, so it has to start in the namespace too.
  private void openWithTap(EchoBackend backend) {
    linux.exec("sysctl -qw net.ipv6.conf.default.disable_ipv6=0");
    linux
        .run(() -> {
          stack = over(backend).open(worker);
          stack.tap("ssi0", "10.77.0.50/24", "fd77::50/64");
          new DatagramSocket(new InetSocketAddress("fd77::50", 7)).close();
          return null;
        })
        .join();
  }

  private void awaitLink(String text) {
    await().untilAsserted(() -> assertThat(linux.exec("ip link show ssi0")).contains(text));
  }

  @Test
  void itHasTheStacksAddressMtuAndCarrierAndGoesWithTheStack() {
    EchoBackend jumbo = new EchoBackend(folder.resolve("a"), NetDevice.of(MAC, 9000), false, null);
    backends.add(jumbo);
    openWithTap(jumbo);

    awaitLink("LOWER_UP");
    assertThat(linux.exec("ip address show ssi0"))
        .contains("02:00:00:00:00:01", "mtu 9000", "10.77.0.50/24");
    jumbo.link(LinkState.DOWN);
    awaitLink("NO-CARRIER");
    jumbo.link(LinkState.UP);
    awaitLink("LOWER_UP");
    stack.addSocket(backend("b", false, null).socket);
    awaitLink("mtu 1500");
    assertThat(stack.problems()).noneMatch(it -> it.contains("pool"));
    assertThatIllegalStateException().isThrownBy(() -> stack.host(IpConfig.of("10.77.0.50/24")));

    stack.close();
    assertThat(linux.exec("ip link show")).doesNotContain("ssi0");
  }

  @Test
  void aDeletedTapIsAProblem() {
    openWithTap(backend("a", false, null));

    linux.exec("ip link delete ssi0");

    await().until(() -> stack.problems().contains("the TAP was deleted. Open the stack again"));
  }

  @Test
  void theWorkersEndTakesTheCarrier() {
    openWithTap(backend("a", false, null));
    awaitLink("LOWER_UP");

    worker.close();

    awaitLink("NO-CARRIER");
    stack.close();
    assertThat(linux.exec("ip link show")).doesNotContain("ssi0");
  }

  @Test
  void aRefusedTapLeavesTheStackAsItWas() {
    EchoBackend backend = backend("a", false, null);
    open(over(backend));

    assertThatIllegalArgumentException().isThrownBy(() -> stack.tap("x".repeat(16)));
    assertThatIllegalArgumentException().isThrownBy(() -> stack.tap("ssi0", "10.77.0.50"));

    awaitTrafficThrough(backend);
  }
}
