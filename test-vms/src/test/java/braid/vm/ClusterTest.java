package braid.vm;

import static org.assertj.core.api.Assertions.assertThat;

import braid.vm.demo.ClusterDemo;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// The cluster, end to end, in short: three nodes' NICs as one NIC of an unmodified guest, and each
/// kind of fault once. How fast and how long is the demo's business, not the test's.
@Tag("real")
@Tag("long")
@Tag("clusters")
class ClusterTest {
  @Test
  void aGuestsOneNicUsesThreeNodesNicsAndOutlivesEachFault() {
    ObjectNode result =
        new ClusterDemo(System.out, ClusterDemo.Extent.SHORT)
            .run(Path.of("target", "logs", "cluster"));

    assertThat(result.required("ok").booleanValue()).isTrue();
    assertThat(result.path("tcp").path("sha256_equal").booleanValue(false)).isTrue();
    assertThat(figure(result, "16 flows over 3, least uplink's share"))
        .as("part of the guest's bytes that each of three uplinks carried at least")
        .isGreaterThan(0.1);
    assertThat(Path.of(result.required("chart").stringValue()))
        .content()
        .contains("alpha's NIC", "beta's NIC", "gamma's NIC", "alpha's cable is pulled");
    List<JsonNode> faults = result.path("faults").valueStream().toList();
    assertThat(faults.stream().map(fault -> fault.path("name").stringValue("")))
        .containsExactly(
            "no fault (floor)",
            "carrier off a0",
            "carrier back a0",
            "silence behind a0",
            "silence ends a0",
            "kill -9 of node b",
            "node b joins again",
            "fabric cut a-c",
            "fabric a-c repaired",
            "directory's majority lost (kill b, c)",
            "b and c join again",
            "drain of b/b0",
            "removal of b/b0");
    FaultAssertions.assertTrafficRecovers(result.path("faults"));
    assertThat(faults)
        .allSatisfy(fault -> {
          assertThat(fault.path("sent").longValue(0)).isPositive();
          assertThat(fault.path("lost").longValue(-1))
              .isLessThan(fault.path("sent").longValue(0) / 2);
        });
  }

  private static double figure(ObjectNode result, String name) {
    return result
        .path("throughput")
        .valueStream()
        .filter(figure -> figure.path("name").stringValue("").equals(name))
        .findFirst()
        .orElseThrow()
        .path("value")
        .doubleValue(0);
  }
}
