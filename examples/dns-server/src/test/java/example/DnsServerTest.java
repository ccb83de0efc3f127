package example;

import static org.assertj.core.api.Assertions.assertThat;

import braid.guest.ssi.SsiStack;
import braid.kernel.uring.IoUring;
import braid.port.Clock;
import braid.port.Worker;
import braid.ssi.ip.IpConfig;
import braid.vm.cluster.ClusterHost;
import braid.vm.cluster.ClusterWiring;
import braid.vm.cluster.LanClient;
import braid.vm.cluster.TestCluster;
import org.junit.jupiter.api.Test;

/// Runs the server on a cluster of three hosts, and pulls the cable of its own.
class DnsServerTest {
  @Test
  void itAnswersOverBothVersionsWithoutItsHostsCable() {
    // A client that is a namespace has this machine's dig.
    try (TestCluster cluster = TestCluster.builder().wiring(ClusterWiring.NAMESPACES).start();
        Worker worker = new Worker("dns", Clock.SYSTEM, IoUring.withFallback(256), 0).start();
        SsiStack ssi = SsiStack.builder().sockets(cluster.host("alpha").addGuest("app")).open(worker)) {
      DnsServer.serve(worker, ssi, IpConfig.of("10.77.0.50/24", "fd77::50/64"));
      LanClient pc = cluster.addClient();
      pc.enableIpv6();
      assertAnswers(pc);

      ClusterHost alpha = cluster.host("alpha");
      alpha.pullCable();
      cluster.await("another NIC", () -> ssi.nics().toString().matches(".*alpha/lan down.* active.*"));
      assertAnswers(pc);
    }
  }

  private static void assertAnswers(LanClient pc) {
    assertThat(pc.check("dig +short @10.77.0.50 app.test AAAA")).endsWith("fd77::50");
    assertThat(pc.check("dig +short @fd77::50 app.test A")).endsWith("10.77.0.50");
    assertThat(pc.check("dig @10.77.0.50 other.test")).contains("status: REFUSED");
  }
}
