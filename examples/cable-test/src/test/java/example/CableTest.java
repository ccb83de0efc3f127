package example;

import static org.assertj.core.api.Assertions.assertThat;

import braid.vm.cluster.ClusterFault;
import braid.vm.cluster.ClusterGuest;
import braid.vm.cluster.ClusterHost;
import braid.vm.cluster.TestCluster;
import org.junit.jupiter.api.Test;

/// Boots a Linux guest on a cluster of three hosts, and pulls the cable of the guest's host.
class CableTest {
  @Test
  void theGuestReachesTheGatewayWithoutItsHostsCable() {
    try (TestCluster cluster = TestCluster.start()) {
      ClusterHost alpha = cluster.host("alpha");
      alpha.braid("bond set all mode=balance-alb");
      ClusterGuest guest = alpha.bootGuest();

      try (ClusterFault _ = alpha.pullCable()) {
        guest.pingUntilAnswered(cluster.gateway());
        cluster.await("alpha's NIC to be given up", () -> !alpha.usableNics().contains("alpha"));
        assertThat(alpha.usableNics()).containsExactly("beta", "gamma");
      }
      cluster.awaitAllNics();
    }
  }
}
