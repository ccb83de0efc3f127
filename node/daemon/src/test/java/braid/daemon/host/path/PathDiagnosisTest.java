package braid.daemon.host.path;

import static org.assertj.core.api.Assertions.assertThat;

import braid.control.health.Finding;
import braid.control.health.Level;
import braid.directory.Endpoint;
import braid.directory.NodeAddress;
import java.util.List;
import org.junit.jupiter.api.Test;

/// What `braid doctor` says about paths. Nothing answers at addresses that end in 9, and the way to
/// those that end in 8 is narrow.
class PathDiagnosisTest {
  private final PathDiagnosis checks =
      new PathDiagnosis(
          new FakeHost()
              .nic("eth0", "203.0.113.1")
              .nic("eth1", "10.1.0.1")
              .bridge("docker0", "172.17.0.1")
              .defaultRoute("eth0")
              .build(),
          at -> !at.getHostString().endsWith("9"));

  private static Finding measure(String subject, String host) {
    return Finding.of(subject, host.endsWith("8") ? Level.WARNING : Level.OK, "narrow");
  }

  private String path(String address, int mtu) {
    NodeAddress far = new NodeAddress(new Endpoint(address, 7440), "eth1", mtu, false, 0);
    Finding found = checks.path("beta", far, false, PathDiagnosisTest::measure);
    assertThat(found.subject()).isEqualTo("beta path " + address);
    return found.level() + " " + found.text();
  }

  @Test
  void eachPathThatIsPassedOverIsNamedWithItsReason() {
    assertThat(path("10.1.0.2", 1500)).isEqualTo("OK answers by eth1");
    assertThat(path("10.1.0.9", 1500)).startsWith("WARNING").contains("by eth1", "one way only");
    assertThat(path("10.1.0.2", 1280)).startsWith("WARNING").endsWith("its MTU is 1280");
    assertThat(path("10.1.0.8", 1500)).isEqualTo("WARNING narrow");
    assertThat(path("172.17.0.1", 1500)).endsWith("this host has the same address");
    assertThat(path("10.2.3.2", 1500))
        .isEqualTo("OK passed over: no link of this host leads there");
  }

  @Test
  void ownAddressesThatAutoLeavesOutAreNamed() {
    assertThat(checks.leftOut(List.of("auto"), "203.0.113.1"))
        .containsExactly(
            Finding.good(
                "address 172.17.0.1", "passed over: a container or NAT bridge, on docker0"));
    assertThat(checks.leftOut(List.of(), "10.1.0.1")).isEmpty();
  }
}
