package example;

import static org.assertj.core.api.Assertions.assertThat;

import braid.vm.cluster.ClusterFault;
import braid.vm.cluster.ClusterGuest;
import braid.vm.cluster.ClusterHost;
import braid.vm.cluster.LanClient;
import braid.vm.cluster.OutageMeter;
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
      LanClient pc = cluster.addClient();
      guest.check("until ping -c 1 -W 1 pc1; do sleep 1; done");
      assertThat(guest.run("uname", "-s").output()).isEqualTo("Linux");

      try (OutageMeter outage = guest.measureOutage(pc);
          ClusterFault _ = alpha.pullCable()) {
        cluster.await("alpha's NIC to be given up", () -> !alpha.usableNics().contains("alpha"));
        guest.pingUntilAnswered(cluster.gateway());
        assertThat(alpha.usableNics()).containsExactly("beta", "gamma");
        System.out.println("longest outage in ms: " + outage.stop().toMillis());

        cluster.limitPorts(2);
        double megabits = guest.measureRate(pc, 4, 3); // four flows for three seconds
        assertThat(megabits).isPositive();
      }
      cluster.awaitAllNics();
    }
  }
}
