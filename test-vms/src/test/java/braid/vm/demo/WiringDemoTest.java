package braid.vm.demo;

import static org.assertj.core.api.Assertions.assertThat;

import braid.vm.FaultAssertions;
import braid.vm.wiring.Topology;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import tools.jackson.databind.JsonNode;

/// With default settings a guest keeps its connections wherever the wiring leaves a path.
@Tag("real")
@Tag("extended")
class WiringDemoTest {
  @Test
  void aLanAndAClusterSwitch() {
    survives(Topology.CLUSTER_SWITCH);
  }

  @Tag("long")
  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "CLUSTER_SWITCH")
  @Tag("clusters")
  void otherWirings(Topology topology) {
    survives(topology);
  }

  private static void survives(Topology topology) {
    JsonNode result =
        new WiringDemo(System.out)
            .run(Path.of("target", "logs", "wiring"), List.of(topology))
            .required("wirings")
            .required(0);
    assertThat(result.path("error").stringValue("")).isEmpty();
    assertThat(result.has("cut_off")).isEqualTo(!topology.hasSecondLink());
    FaultAssertions.assertTrafficRecovers(result.required("faults"));
  }
}
