package braid.vm.demo;

import static org.assertj.core.api.Assertions.assertThat;

import braid.vm.FaultAssertions;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/// The main job, end to end: a guest with our driver on the NICs of three default hosts.
@Tag("real")
class SsiDemoTest {
  @Test
  void theGuestListsThreeNicsAndKeepsItsConnectionsThroughEachFault() {
    JsonNode result =
        new SsiDemo(System.out, SsiDemo.Extent.SHORT).run(Path.of("target", "logs", "ssi-demo"));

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
