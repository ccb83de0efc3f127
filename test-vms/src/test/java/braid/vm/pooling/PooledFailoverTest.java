package braid.vm.pooling;

import static braid.vm.pooling.PoolingRig.POOLED;
import static org.assertj.core.api.Assertions.assertThat;

import braid.vm.wiring.Topology;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The quick start's pooling on a default cluster: a busy guest borrows, outlasts the loss of its
/// own host's cable, and gives everything back.
@Tag("real")
class PooledFailoverTest {
  private static final String GUEST = "10.77.0.101";

  @Test
  void clientsWithAliasesOutlastAFailoverAndReturnToTheGuestsOwnAddress() {
    try (PoolingRig rig = new PoolingRig("pooled-failover")) {
      PoolingRig.setMode(rig.cluster.alpha(), POOLED);
      rig.serve(rig.tapGuest(101));
      assertThat(rig.reaching(GUEST)).hasSize(3);
      assertThat(rig.cached(GUEST)).containsOnly(PoolingRig.mac(101));

      rig.load(GUEST, PoolingRig.mac(101), POOLED);
      assertThat(rig.cluster.lender()).isEqualTo("alpha");
      rig.cluster.lan().unplug(Topology.port(rig.cluster.alpha()));
      assertThat(rig.reaching(GUEST)).hasSize(3);
      assertThat(rig.cluster.lender()).isIn("beta", "gamma");
      assertThat(rig.cluster.alpha().run("braid bond show")).contains("used first", "it is down");

      rig.endLoad();
      rig.cluster.await(
          "the guest's own address at all clients",
          () -> rig.cached(GUEST).stream().allMatch(PoolingRig.mac(101)::equals));
    }
  }
}
