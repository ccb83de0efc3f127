package braid.vm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import braid.vm.wiring.Machine;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The packaged `packet: auto` on a host whose management port gets the better default route.
@Tag("real")
@Tag("extended")
class SecondDefaultRouteTest {
  @ParameterizedTest
  @ValueSource(strings = {"eth0", "vmbr0"})
  void theNicStaysOnItsLanThroughAReloadTakeoversAndARestart(String routed) {
    try (Testbed testbed = Testbed.open(Path.of("target", "logs", "second-route-" + routed))) {
      Machine host = new Machine(testbed, "alpha");
      Lan lan = Lan.create(testbed, "lan");
      lan.attach("to-alpha", host.network(), "eth0");
      Lan.create(testbed, "management").attach("to-alpha", host.network(), "eth2");
      if (routed.equals("vmbr0")) {
        host.shell("ip link add vmbr0 up type bridge; ip link set eth0 master vmbr0");
      }
      host.network().address(routed, "10.77.0.11/24");
      host.network().address("eth2", "10.79.0.11/24");
      host.run("ip route add default via 10.77.0.1 metric 200");
      host.install(BraidProgram.source("packaging/debian/braid.yaml"));
      host.startNode();
      host.awaitNode();

      host.run("ip route add default via 10.79.0.1 metric 100");
      host.run("braid reload");
      assertThat(nics(host)).containsAnyOf(":eth0", "brd-lan").doesNotContain("eth2");
      host.upgradeNode();
      assertThat(nics(host)).containsAnyOf(":eth0", "brd-lan").doesNotContain("eth2");

      lan.unplug("to-alpha");
      await().until(() -> host.run("ip link show eth0").contains("NO-CARRIER"));
      host.run("ip route del default via 10.77.0.1");
      host.upgradeNode();
      assertThat(nics(host)).containsAnyOf(":eth0", "brd-lan").doesNotContain("eth2");

      lan.plug("to-alpha");
      host.run("braid reload");
      host.stopNode();
      host.startNode();
      host.awaitNode();
      assertThat(nics(host)).containsAnyOf(":eth0", "brd-lan").doesNotContain("eth2");

      host.run("ip link delete " + routed);
      await()
          .untilAsserted(() ->
              assertThat(host.shell("braid status || true")).contains("has chosen " + routed));
      assertThat(nics(host)).doesNotContain("eth2");
    }
  }

  /// The packet sockets and the TAPs of the node.
  private static String nics(Machine host) {
    return host.shell("ss --packet --all; ip -brief link show type tun");
  }
}
