package braid.vm.demo;

import static org.assertj.core.api.Assertions.assertThat;

import braid.vm.FaultAssertions;
import braid.vm.cluster.ClusterWiring;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/// The main job, end to end: a guest with our driver on the NICs of three default hosts.
@Tag("real")
class SsiDemoTest {
  @Test
  void theGuestPoolsThreeNicsAndKeepsItsConnectionsThroughEachFault() {
    assertPasses(SsiDemo.Extent.SHORT, ClusterWiring.NAMESPACES);
  }

  @Test
  @Tag("long")
  void withOneDeviceTheHostDecides() {
    assertPasses(SsiDemo.Extent.ONE_DEVICE, ClusterWiring.NAMESPACES);
  }

  static void assertPasses(SsiDemo.Extent extent, ClusterWiring wiring) {
    Path logs = Path.of("target", "logs", "ssi-demo-" + wiring + (extent.perNic() ? "" : "-one"));
    JsonNode result = new SsiDemo(System.out, extent, wiring).run(logs);

    if (extent.perNic()) {
      assertThat(result.requiredAt("/pooling/least_share").doubleValue())
          .isGreaterThanOrEqualTo(0.1);
    }
    assertThat(result.required("nics_listed").booleanValue()).isTrue();
    assertThat(result.requiredAt("/tcp/sha256_equal").booleanValue()).isTrue();
    assertThat(result.requiredAt("/tcp/bytes").longValue()).isGreaterThan(2_000_000);
    assertThat(result.required("ok").booleanValue()).isTrue();
    assertThat(result.required("faults").valueStream())
        .allMatch(fault -> fault.has("detection_ms") && fault.has("outage_ms"))
        .map(fault -> fault.required("name").stringValue())
        .containsExactlyInAnyOrder(
            "no fault (floor)",
            "carrier off",
            "fail-back from carrier off",
            "silent blackhole",
            "fail-back from silent blackhole",
            "kill -9",
            "fail-back from kill -9");
    FaultAssertions.assertTrafficRecovers(result.required("faults"));
  }
}
