package braid.vm.demo;

import braid.vm.cluster.ClusterWiring;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The default demo without any privilege, with the checks of [SsiDemoTest]. Where that test
/// cannot run, `./dev test` runs this one.
@Tag("real")
@Tag("extended")
@Tag("sockets")
class SocketDemoTest {
  @Test
  void theGuestPoolsThreeNicsAndKeepsItsConnectionsThroughEachFault() {
    SsiDemoTest.assertPasses(SsiDemo.Extent.SHORT, ClusterWiring.SOCKETS);
  }

  @Test
  @Tag("long")
  void withOneDeviceTheHostDecides() {
    SsiDemoTest.assertPasses(SsiDemo.Extent.ONE_DEVICE, ClusterWiring.SOCKETS);
  }
}
