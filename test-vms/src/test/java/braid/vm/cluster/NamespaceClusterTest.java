package braid.vm.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import braid.vm.GuestFiles;
import braid.vm.cluster.ClusterFault.Kind;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The test cluster with namespaces.
@Tag("real")
@Tag("long")
@Tag("clusters")
class NamespaceClusterTest extends ClusterContract {
  @Override
  ClusterWiring wiring() {
    return ClusterWiring.NAMESPACES;
  }

  @Test
  void aHostHasItsRoutesAndAddressesAgainAfterALossOfPower() {
    ClusterHost gamma = cluster.host("gamma");
    gamma.check(
        "ip route add 192.0.2.0/24 via 10.78.0.11; ip address add fd00::3/64 dev eth0 nodad");
    String list = "(ip route; ip -6 route show fd00::/64) | sed 's/ linkdown//'";
    String before = gamma.check(list);
    assertThat(before).contains("default via", "192.0.2.0/24", "fd00::/64");

    gamma.powerOff().close();

    assertThat(gamma.check(list)).isEqualTo(before);
    gamma.pingUntilAnswered(cluster.gateway());
  }

  @Test
  void whatCannotRebootSaysSo() {
    assertThat(guest.run("reboot").output()).contains("only a QEMU guest");
    // These two share this machine's kernel, so only a file that is known to be ours is run.
    String ours = GuestFiles.here().noPower().resolve("reboot").toString();
    for (Computer computer : List.of(alpha, cluster.gateway())) {
      assertThat(computer.check("command -v reboot")).isEqualTo(ours);
      assertThat(computer.run(ours).status()).isEqualTo(1);
    }
  }

  @Test
  void aSilentClusterLinkLeavesTheWayThroughTheLan() {
    ClusterHost beta = cluster.host("beta");
    try (ClusterFault _ = beta.inject(Kind.CLUSTER_LINK_SILENT)) {
      assertThat(beta.run("ping", "-c", "1", "-W", "1", "10.78.0.11").status()).isNotZero();
      beta.pingUntilAnswered(alpha);
      try (ClusterFault _ = beta.pullCable()) {
        cluster.await("no NIC of beta", () -> alpha.usableNics().equals(List.of("alpha", "gamma")));
      }
    }
  }
}
