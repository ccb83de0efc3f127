package braid.daemon.host.path;

import static org.assertj.core.api.Assertions.assertThat;

import braid.control.NodeView.SingleFailure;
import braid.fabric.FabricPath;
import braid.fabric.FabricPath.Use;
import java.net.InetSocketAddress;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Which single failure would cut a bond off.
class SingleFailuresTest {
  private final SingleFailures bond =
      new SingleFailures(
          new FakeHost()
              .nic("eth0")
              .vlan("eth0.7", "eth0")
              .nic("eth1")
              .bond("bond0")
              .port("eth2", "", "bond0")
              .port("eth3", "", "bond0")
              .build());

  private static FabricPath.Status by(String link, Use use) {
    InetSocketAddress at = new InetSocketAddress("10.0.0.2", 7440);
    return new FabricPath.Status(new FabricPath(at, link + " eth0", 0), use, "");
  }

  @Test
  void theOnlyLinkIsNamedAlsoWhenAnotherPathHasFailed() {
    bond.local("eth0.7");
    assertThat(bond.found())
        .extracting(SingleFailure::text)
        .containsExactly("all members use eth0");
    bond.remote("gamma", List.of(by("eth1", Use.FAILED), by("eth0", Use.ACTIVE)));
    bond.remote("beta", List.of(by("eth0", Use.ACTIVE)));
    assertThat(bond.found())
        .containsExactly(new SingleFailure("link", "eth0", "all paths to beta and gamma use eth0"));
    assertThat(bond.none()).isFalse();
  }

  @Test
  void aStandbyOnASecondLinkIsEnough() {
    bond.local("eth0").remote("beta", List.of(by("eth0", Use.ACTIVE), by("eth1", Use.STANDBY)));
    assertThat(bond.none()).isTrue();
  }

  @Test
  void withoutItsOwnNicABondNeedsTheLinkAndTheOnlyOtherNode() {
    bond.remote("beta", List.of(by("eth1", Use.ACTIVE)));
    assertThat(bond.found()).extracting(SingleFailure::name).containsExactly("eth1", "beta");
  }

  @Test
  void aKernelBondOfTwoCablesIsNoSingleFailure() {
    assertThat(bond.local("bond0").none()).isTrue();
  }

  @Test
  void nothingIsPromisedWithoutMembersOrAboutUnknownLinks() {
    assertThat(bond.none()).isFalse();
    bond.remote("beta", List.of(by("?", Use.ACTIVE))).remote("gamma", List.of(by("?", Use.ACTIVE)));
    assertThat(bond.found()).isEmpty();
    assertThat(bond.none()).isFalse();
  }
}
